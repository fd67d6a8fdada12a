using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>The commands and queries that administer the store.</summary>
internal static class StoreCommands
{
    /// <summary>Sets the history limits and compacts any excess.</summary>
    public static (StoreState Next, object Reply) Limit(StoreState state, LimitHistory request, in CommandContext now)
    {
        if (request.MaxRevisions < 0 || request.MaxBytes < 0)
            return (state, new StoreError(StoreError.Invalid, "A history limit must not be negative."));
        var limits = new HistoryLimits(
            request.MaxRevisions > 0 ? request.MaxRevisions : state.Limits.Revisions,
            request.MaxBytes > 0 ? request.MaxBytes : state.Limits.Bytes);
        var next = (state with { Limits = limits }).Trim();
        return (next, Describe(next, now));
    }

    /// <summary>Reports the size of the store, or its users and roles.</summary>
    public static StoreStatus Status(StoreState state, GetStoreStatus request, in CommandContext now) => request.Access is { } query
        ? new StoreStatus { Header = now.Header(state.Revision), Access = AccessCommands.Read(state.Access, query) }
        : Describe(state, now);

    private static StoreStatus Describe(StoreState state, in CommandContext now) => new()
    {
        Header = now.Header(state.Revision),
        CompactRevision = state.Compacted,
        Keys = state.Keys.Count,
        KeyBytes = state.KeyBytes,
        Sessions = state.Sessions.Count,
        HistoryRevisions = state.Revision - state.History.First + 1,
        HistoryBytes = state.History.Bytes,
        MaxHistoryRevisions = state.Limits.Revisions,
        MaxHistoryBytes = state.Limits.Bytes,
    };
}
