using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>Handles a query that has met a lock. The transaction may have committed, so the aggregate's state may be out of date.</summary>
internal static class LockedQuery
{
    /// <summary>Replaces the request's message. A query that accepts any staleness ignores the lock, and all others wait for it.</summary>
    public static void Rewrite(RoutedRequest request, ReadConsistency byDefault)
    {
        var (message, isLocal) = request.Message switch
        {
            SmrQuery query => (query.Message, query.Consistency == ReadConsistency.Local),
            SmrBoundedQuery query => (query.Message, query.Bound is { Index: 0, Age: null }),
            var bare => (bare, byDefault == ReadConsistency.Local),
        };
        var (id, inner) = (AggregateMessage)message;
        var wantsVersion = message is AggregateMessage { Call: not null };
        request.IsQueryAfterLock = !isLocal;
        request.Message = isLocal
            ? new SmrQuery(new QueryDespiteLock(id, inner) { WantsVersion = wantsVersion }, ReadConsistency.Local)
            : ProxyApi.Idempotent(new QueryAfterLock(id, inner) { WantsVersion = wantsVersion });
    }
}
