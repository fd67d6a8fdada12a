using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// Runs transactions whose replies may exceed one message. The store omits the entries that do not fit, and this class reads them from
/// the revisions before and after the transaction. That is exact because a transaction changes each key at most once.
/// </summary>
internal static class TransactionPages
{
    /// <summary>Applies a transaction once, and returns its complete reply.</summary>
    public static async Task<TxnResponse> Execute(
        StoreClient store, TxnRequest request, Func<TxnRequest, Task<TxnResponse>> execute, PageQuery queryPage)
    {
        var response = await execute(WithLimits(store, request)).ConfigureAwait(false);
        try
        {
            await Complete(store, request, response, queryPage).ConfigureAwait(false);
            return response;
        }
        catch (Exception failure) when (failure is StoreRefusedException or SmrRejectedException or SmrUnknownOutcomeException)
        {
            // A refusal or a timeout would invite the caller to apply the transaction again.
            throw new SmrUnknownOutcomeException(
                UnknownReason.UnreadableReply,
                $"The transaction was applied at revision {response.Header.Revision} (succeeded = {response.Succeeded}), "
                + $"but the rest of its reply could not be read. Do not repeat it. {failure.Message}");
        }
    }

    /// <summary>Runs a read-only transaction, and returns its complete reply.</summary>
    /// <param name="store">The store.</param>
    /// <param name="request">The transaction.</param>
    /// <param name="queryFirst">Sends the query that decides the revision.</param>
    /// <param name="queryPage">Queries a page of the omitted entries, linearizably.</param>
    public static async Task<TxnResponse> Query(
        StoreClient store, TxnRequest request, Func<ReadTxn, Task<TxnResponse>> queryFirst, PageQuery queryPage)
    {
        while (true)
        {
            var response = await queryFirst(new ReadTxn { Txn = WithLimits(store, request) }).ConfigureAwait(false);
            try
            {
                await Complete(store, request, response, queryPage).ConfigureAwait(false);
                return response;
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
            {
                // Start again at the current revision. If the request names the compacted revision, the first query fails.
            }
        }
    }

    private static TxnRequest WithLimits(StoreClient store, TxnRequest request)
    {
        var limited = new TxnRequest(request)
        {
            Limits = new ReplyLimits { InlineBytes = store.MaxEntryBytes, TotalBytes = store.TransactionReplyBytes },
        };

        // Version 1 of the state machine ignores the limits, but honours max_bytes.
        var spans = Spans(limited).ToList();
        foreach (var span in spans)
            span.MaxBytes = Math.Max(1, store.MaxReplyBytes / spans.Count);
        return limited;
    }

    private static IEnumerable<RangeRequest> Spans(TxnRequest request) => request.Success.Concat(request.Failure).SelectMany(
        static operation => operation switch
        {
            { RequestTxn: { } inner } => Spans(inner),
            { RequestRange: { RangeEnd.IsEmpty: false } span } => [span],
            _ => [],
        });

    /// <summary>The operations that ran, in order, with nested transactions flattened.</summary>
    private static IEnumerable<Step> Steps(TxnRequest request, TxnResponse response) =>
        (response.Succeeded ? request.Success : request.Failure).Zip(response.Responses).SelectMany(
            static pair => pair.First.RequestTxn is { } inner
                ? Steps(inner, pair.Second.ResponseTxn)
                : [new Step(pair.First, pair.Second)]);

    private static async Task Complete(StoreClient store, TxnRequest request, TxnResponse response, PageQuery queryPage)
    {
        var steps = Steps(request, response).ToList();
        var after = response.Header.Revision;
        var before = steps.Exists(static step => step.Written is not null) ? after - 1 : after;
        var bytes = 0L;
        for (var index = 0; index < steps.Count; index++)
        {
            if (!steps[index].IsIncomplete)
                continue;

            // Only version 1 of the state machine lets a reply exceed the limit.
            if (bytes > store.TransactionReplyBytes)
            {
                throw new StoreRefusedException(
                    StoreError.TooExpensive,
                    $"The transaction returns at least {bytes} bytes, and the limit is {store.TransactionReplyBytes} "
                    + "(akka.smr.coordination.max-transaction-reply-bytes). Read large ranges in separate requests.");
            }

            var completion = new Completion(store, before, after, steps[..index], steps[index..], queryPage);
            bytes += (await completion.Run().ConfigureAwait(false)).Sum(static entry => (long)entry.CalculateSize());
        }
    }

    private sealed record Step(RequestOp Request, ResponseOp Response)
    {
        /// <summary>The keys that the operation changed; null if it changed none.</summary>
        public KeyBounds? Written =>
            Request.RequestPut is { } put ? KeyBounds.One(put.Key)
                : Request.RequestDeleteRange is { } deletion && Response.ResponseDeleteRange.Deleted > 0
                    ? KeyBounds.Of(deletion.Key, deletion.RangeEnd)
                    : null;

        public bool IsIncomplete =>
            Request.RequestRange is { } range ? RangePages.IsCut(range, Response.ResponseRange)
                : Request.RequestDeleteRange is { } deletion
                    ? deletion.PrevKv && Response.ResponseDeleteRange.PrevKvs.Count < Response.ResponseDeleteRange.Deleted
                    : Response.ResponsePut.PrevKvOmitted;
    }

    /// <summary>Reads the omitted entries of one operation, which is the first of the remaining ones.</summary>
    private sealed class Completion(
        StoreClient store, long before, long after, List<Step> earlier, List<Step> remaining, PageQuery queryPage)
    {
        /// <summary>Completes the operation's response, and returns its entries.</summary>
        public async Task<RepeatedField<KeyValue>> Run()
        {
            var step = remaining[0];
            if (step.Request.RequestRange is { } range)
            {
                await Read(range, step.Response.ResponseRange).ConfigureAwait(false);
                return step.Response.ResponseRange.Kvs;
            }

            var span = step.Written!.Value.ToMessage();
            var previous = new RangeResponse();
            await Read(new RangeRequest { Key = span.Key, RangeEnd = span.RangeEnd }, previous).ConfigureAwait(false);
            if (step.Response.ResponsePut is { } put)
                (put.PrevKv, put.PrevKvOmitted) = (previous.Kvs[0], false);
            else
                step.Response.ResponseDeleteRange.PrevKvs.AddRange(previous.Kvs);
            return previous.Kvs;
        }

        private static List<KeyBounds> WritesIn(KeyBounds bounds, List<Step> steps) =>
            [.. steps.Select(static step => step.Written).OfType<KeyBounds>().Where(written => written.Intersects(bounds))];

        private async Task Read(RangeRequest range, RangeResponse response)
        {
            var bounds = KeyBounds.Of(range.Key, range.RangeEnd);
            var written = WritesIn(bounds, earlier);
            var revision = range.Revision > 0 ? range.Revision
                : written.Count == 0 ? before
                : WritesIn(bounds, remaining).Count == 0 ? after
                : 0;
            if (revision > 0)
            {
                var read = await RangePages.Read(store, new RangeRequest(range) { Revision = revision }, queryPage, queryPage)
                    .ConfigureAwait(false);
                response.Kvs.Clear();
                response.Kvs.AddRange(read.Kvs);
                response.More = read.More;
                return;
            }

            // The operation saw the new state of the keys written before it, and the old state of all others.
            var unchanged = await RangePages.ReadInKeyOrder(store, range, before, queryPage).ConfigureAwait(false);
            var changed = await RangePages.ReadInKeyOrder(store, range, after, queryPage).ConfigureAwait(false);
            var seen = unchanged.Where(entry => !IsWritten(entry)).Concat(changed.Where(IsWritten));
            RangePages.Replace(response, seen.OrderBy(static entry => entry.Key, Comparer<ByteString>.Create(KeyBounds.Compare)), range);

            bool IsWritten(KeyValue entry) => written.Exists(span => span.Contains(entry.Key));
        }
    }
}
