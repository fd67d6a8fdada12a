using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Runs one call of the KV service, whose reply may have any size. Each page of that reply needs a share of the memory.</summary>
internal sealed class KeyRequests(StoreClient store, CommandAdmission commands, ReplyShare reply, CancellationToken cancellationToken)
{
    /// <summary>The size up to which a range needs no share, and so never waits for other replies.</summary>
    private const int SmallBytes = 32 << 10;

    /// <summary>Reads any number of keys.</summary>
    public async Task<RangeResponse> Range(RangeRequest request)
    {
        var limit = Math.Min(SmallBytes, store.MaxReplyBytes);
        var small = await Read<RangeResponse>(new RangeRequest(request) { MaxBytes = limit, MaxEntryBytes = limit }, request.Serializable)
            .ConfigureAwait(false);
        return RangePages.IsCut(request, small) || small.Kvs is [{ OmittedBytes: > 0 }]
            ? await LargeRange(request).ConfigureAwait(false)
            : small;
    }

    /// <summary>Runs a transaction. One that is read-only and fits a message does not enter the log, and may be serializable.</summary>
    public Task<TxnResponse> Transact(TxnRequest request)
    {
        if (TransactionRules.IsReadOnly(request) && request.CalculateSize() <= store.MaxEntryBytes)
        {
            return TransactionPages.Query(
                store, request, read => Read<TxnResponse>(read, Requests.IsSerializable(request)), Queued(store.Pages(cancellationToken)));
        }

        // The reply of a write does not wait, because it would be lost if its revision were compacted meanwhile.
        return TransactionPages.Execute(
            store, request, limited => commands.Execute<TxnResponse>(limited, cancellationToken),
            async page => reply.Add(await store.Pages(cancellationToken)(page).ConfigureAwait(false)));
    }

    /// <summary>Puts a value, however large the previous one is.</summary>
    public Task<PutResponse> Put(PutRequest request) => request.PrevKv
        ? WithPrevious(new() { RequestPut = request }, request.Principal, static (done, header) =>
            new PutResponse { Header = header, PrevKv = done.ResponsePut.PrevKv })
        : commands.Execute<PutResponse>(request, cancellationToken);

    /// <summary>Deletes keys, however large their previous values are within the limit of a transaction.</summary>
    public Task<DeleteRangeResponse> Delete(DeleteRangeRequest request) => request.PrevKv
        ? WithPrevious(new() { RequestDeleteRange = request }, request.Principal, static (done, header) =>
            new DeleteRangeResponse(done.ResponseDeleteRange) { Header = header })
        : commands.Execute<DeleteRangeResponse>(request, cancellationToken);

    // Only a transaction can return more than one message.
    private async Task<T> WithPrevious<T>(RequestOp operation, Principal? principal, Func<ResponseOp, ResponseHeader, T> unwrap)
    {
        var done = await Transact(new TxnRequest { Principal = principal, Success = { operation } }).ConfigureAwait(false);
        return unwrap(done.Responses[0], done.Header);
    }

    private Task<RangeResponse> LargeRange(RangeRequest request) => RangePages.Read(
        store, request, Queued(page => Read<RangeResponse>(page, request.Serializable)), Queued(store.Pages(cancellationToken)));

    private PageQuery Queued(PageQuery query) => async page =>
    {
        await reply.Reserve(cancellationToken).ConfigureAwait(false);
        return reply.Add(await query(page).ConfigureAwait(false));
    };

    // An etcd member replies after it has applied a write, so clients expect a serializable read there to include that write.
    private Task<T> Read<T>(IMessage query, bool isSerializable)
        where T : class, IMessage => isSerializable
        ? store.GuardedMonotonic<T>(query, cancellationToken)
        : store.Query<T>(query, ReadConsistency.Linearizable, cancellationToken);
}
