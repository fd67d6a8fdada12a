using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Reads the changes after a revision: whole revisions, in order and without gaps. Reports if the next revision is compacted.
/// </summary>
internal static class HistoryReader
{
    private const int DefaultBytes = 1 << 20;

    /// <summary>The maximum number of revisions that one query scans. The reply states how far the scan got.</summary>
    private const int MaxRevisionsPerQuery = 20_000;

    /// <summary>The encoding overhead of an event in a reply.</summary>
    private const int EventOverheadBytes = 8;

    /// <summary>
    /// Answers a query for changes. There is nothing new if the reply has no events, reports no compaction and reaches the current
    /// revision.
    /// </summary>
    public static Changes Read(StoreState state, ReadChanges request, in CommandContext now)
    {
        var after = Math.Max(0, request.AfterRevision);
        var reply = new Changes
        {
            Header = now.Header(state.Revision),
            UpToRevision = Math.Max(after, state.Revision),
            AccessRevision = state.Access.Revision,
        };
        if (!state.Caches.Recalls.IsEmpty)
            reply.Recalled.AddRange(CacheCommands.RecalledFrom(state, request.Session, now));

        var first = state.History.First - (request.Established ? state.Tail.Count : 0);
        if (after + 1 < Math.Min(first, state.Compacted))
        {
            reply.CompactRevision = state.Compacted;
            reply.UpToRevision = after;
            return reply;
        }

        KeyBounds[] spans = [.. request.Spans.Select(KeyBounds.Of)];
        var maxBytes = request.MaxBytes > 0 ? request.MaxBytes : DefaultBytes;
        var left = maxBytes;
        for (var revision = Math.Max(after + 1, first); revision <= state.Revision; revision++)
        {
            var revisionStart = reply.Events.Count;
            var known = revision == after + 1 ? Math.Max(0, request.Skip) : 0;
            var skipped = 0;
            foreach (var change in ChangesOf(state, revision))
            {
                if (!IsIn(spans, change) || skipped++ < known)
                    continue;
                var returned = ForReply(
                    change, withPrevious: request.WithPrevious && (request.Established || revision > state.Compacted), maxBytes);
                left -= returned.CalculateSize() + EventOverheadBytes;
                if (left < 0 && reply.Events.Count > 0)
                    return Truncate(reply, revision, revisionStart, known);
                reply.Events.Add(returned);
            }

            if (revision == after + MaxRevisionsPerQuery)
                return Truncate(reply, revision + 1, reply.Events.Count, known: 0);
        }

        return reply;
    }

    /// <summary>Ends the reply before a revision that does not fit, or within that revision if the reply has no earlier events.</summary>
    private static Changes Truncate(Changes reply, long revision, int revisionStart, int known)
    {
        reply.UpToRevision = revision - 1;
        if (revisionStart == 0 && reply.Events.Count > 0)
            reply.Cut = known + reply.Events.Count;
        while (revisionStart > 0 && reply.Events.Count > revisionStart)
            reply.Events.RemoveAt(reply.Events.Count - 1);
        return reply;
    }

    /// <summary>The changes of a revision in the history or its compacted tail.</summary>
    public static ReadOnlySpan<Protos.Event> ChangesOf(StoreState state, long revision) =>
        revision >= state.History.First ? state.History[revision] : state.Tail.FromEnd((int)(state.History.First - revision));

    private static bool IsIn(KeyBounds[] spans, Protos.Event change)
    {
        foreach (var span in spans)
        {
            if (span.Contains(change.Kv.Key))
                return true;
        }

        return false;
    }

    // The previous values of the oldest retained revision are compacted.
    private static Protos.Event ForReply(Protos.Event change, bool withPrevious, int maxBytes) =>
        change.PrevKv is null || (withPrevious && change.CalculateSize() <= maxBytes)
            ? change
            : new Protos.Event { Type = change.Type, Kv = change.Kv };
}
