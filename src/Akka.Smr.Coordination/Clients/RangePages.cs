using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Order = Akka.Smr.Coordination.Protos.RangeRequest.Types.SortOrder;
using Target = Akka.Smr.Coordination.Protos.RangeRequest.Types.SortTarget;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Queries one page of a range.</summary>
internal delegate Task<RangeResponse> PageQuery(RangeRequest page);

/// <summary>Reads a range that does not fit in one reply, page by page.</summary>
internal static class RangePages
{
    /// <summary>Reads all pages and combines them into one response.</summary>
    /// <param name="store">The store.</param>
    /// <param name="request">The range.</param>
    /// <param name="queryFirst">Queries the first page, which decides the revision of all others.</param>
    /// <param name="queryNext">Queries each further page, linearizably.</param>
    public static async Task<RangeResponse> Read(StoreClient store, RangeRequest request, PageQuery queryFirst, PageQuery queryNext)
    {
        while (true)
        {
            var page = new RangeRequest(request) { MaxBytes = store.MaxReplyBytes, MaxEntryBytes = store.MaxEntryBytes };
            var all = await queryFirst(page).ConfigureAwait(false);
            if (!IsCut(request, all))
                return all;
            try
            {
                // Read the remaining pages at the same revision. Any replica that has reached that revision can serve them.
                page.Revision = request.Revision > 0 ? request.Revision : all.Header.Revision;

                // A replica sorts the whole span for each descending page, which pays only if a limit keeps the pages few.
                if (RangeReader.IsInOrder(request) || (request.SortTarget == Target.Key && request.Limit > 0))
                    await AppendPages(page, all, queryNext).ConfigureAwait(false);
                else
                    Replace(all, await ReadInKeyOrder(store, request, page.Revision, queryNext).ConfigureAwait(false), request);
                return all;
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted && request.Revision <= 0)
            {
                // The first page's revision was compacted during the read. Start again at the current revision.
            }
        }
    }

    /// <summary>Returns true if a response was truncated because of its size, as opposed to the request's limit.</summary>
    public static bool IsCut(RangeRequest request, RangeResponse response) =>
        response.More && (request.Limit <= 0 || response.Kvs.Count < request.Limit);

    /// <summary>Reads the entries of a request's span that pass its filters, in key order and regardless of its limit.</summary>
    public static async Task<IEnumerable<KeyValue>> ReadInKeyOrder(StoreClient store, RangeRequest request, long revision, PageQuery query)
    {
        var span = new RangeRequest(request)
        {
            Revision = revision,
            Limit = 0,
            SortOrder = Order.None,
            SortTarget = Target.Key,
            KeysOnly = request.KeysOnly && request.SortTarget != Target.Value,
        };
        return (await Read(store, span, query, query).ConfigureAwait(false)).Kvs;
    }

    /// <summary>Replaces the entries of a response with those that the request selects from a span in key order.</summary>
    public static void Replace(RangeResponse response, IEnumerable<KeyValue> span, RangeRequest request)
    {
        var selected = RangeReader.Select(span, new RangeRequest(request) { MaxBytes = 0 });
        response.Kvs.Clear();
        response.Kvs.AddRange(selected.Kvs);
        response.More = selected.More;
    }

    private static async Task AppendPages(RangeRequest request, RangeResponse all, PageQuery query)
    {
        while (IsCut(request, all))
        {
            var page = new RangeRequest(request) { Limit = request.Limit > 0 ? request.Limit - all.Kvs.Count : 0 };
            if (request.SortOrder == Order.Descend)
                page.RangeEnd = all.Kvs[^1].Key;
            else
                page.Key = ByteString.CopyFrom([.. all.Kvs[^1].Key.Span, 0]);
            var next = await query(page).ConfigureAwait(false);
            all.Kvs.AddRange(next.Kvs);
            all.More = next.More;
        }
    }
}
