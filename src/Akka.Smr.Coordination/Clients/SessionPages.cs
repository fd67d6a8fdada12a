using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// Lists more sessions, or keys of a session, than fit one reply. Sessions have no history, so each page reflects its own moment: an item
/// that exists throughout the call is listed exactly once.
/// </summary>
internal static class SessionPages
{
    /// <summary>Lists all sessions, without their keys.</summary>
    public static async Task<Protos.Sessions> ReadAll(StoreClient store, CancellationToken cancellationToken)
    {
        var all = await Query(store, new GetSessions(), cancellationToken).ConfigureAwait(false);
        while (all.More)
        {
            var last = all.Sessions_[^1].Id;
            var page = await Query(store, new GetSessions { AfterId = last }, cancellationToken).ConfigureAwait(false);
            all.Sessions_.AddRange(page.Sessions_);
            all.More = page.More;
        }

        return all;
    }

    /// <summary>Reads one session. The list is empty if the session does not exist, or ends during the call.</summary>
    public static async Task<Protos.Sessions> ReadOne(StoreClient store, GetSessions query, CancellationToken cancellationToken)
    {
        var found = await Query(store, query, cancellationToken).ConfigureAwait(false);
        while (found.More)
        {
            var keys = found.Sessions_[0].Keys;
            var next = new GetSessions(query) { AfterKey = keys[^1] };
            var page = await Query(store, next, cancellationToken).ConfigureAwait(false);
            if (page.Sessions_.Count == 0)
                return page;
            keys.AddRange(page.Sessions_[0].Keys);
            found.More = page.More;
        }

        return found;
    }

    private static Task<Protos.Sessions> Query(StoreClient store, GetSessions query, CancellationToken cancellationToken)
    {
        query.MaxBytes = store.MaxReplyBytes;
        return store.Query<Protos.Sessions>(query, cancellationToken: cancellationToken);
    }
}
