using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Reads the changes after a revision: whole revisions, in order and without gaps. Reports if the next revision is compacted.
/// </summary>
internal static class HistoryReader
{
    private const int DefaultBytes = 1 << 20;

    /// <summary>The maximum number of revisions that one query scans. The reply states how far the scan got.</summary>
    private const int MostRevisions = 20_000;

    /// <summary>The encoding overhead of an event in a reply.</summary>
    private const int BytesAround = 8;

    /// <summary>
    /// Answers a query for changes. There is nothing new if the reply has no events, reports no compaction and reaches the current
    /// revision.
    /// </summary>
    public static Changes Read(StoreState state, ReadChanges request, in CommandContext now)
    {
        var after = Math.Max(0, request.AfterRevision);
        var answer = new Changes { Header = now.Header(state.Revision), UpToRevision = Math.Max(after, state.Revision) };
        if (!state.Caches.Recalls.IsEmpty)
            answer.Recalled.AddRange(CacheCommands.RecalledFrom(state, request.Session, now));

        var first = state.History.First - (request.Established ? state.Tail.Count : 0);
        if (after + 1 < Math.Min(first, state.Compacted))
        {
            answer.CompactRevision = state.Compacted;
            answer.UpToRevision = after;
            return answer;
        }

        KeyBounds[] spans = [.. request.Spans.Select(KeyBounds.Of)];
        var most = request.MaxBytes > 0 ? request.MaxBytes : DefaultBytes;
        var left = most;
        for (var revision = Math.Max(after + 1, first); revision <= state.Revision; revision++)
        {
            var begins = answer.Events.Count;
            var known = revision == after + 1 ? Math.Max(0, request.Skip) : 0;
            var skipped = 0;
            foreach (var change in ChangesOf(state, revision))
            {
                if (!IsIn(spans, change) || skipped++ < known)
                    continue;
                var told = Tell(change, withPrevious: request.WithPrevious && (request.Established || revision > state.Compacted), most);
                left -= told.CalculateSize() + BytesAround;
                if (left < 0 && answer.Events.Count > 0)
                    return Cut(answer, revision, begins, known);
                answer.Events.Add(told);
            }

            if (revision == after + MostRevisions)
                return Cut(answer, revision + 1, answer.Events.Count, known: 0);
        }

        return answer;
    }

    /// <summary>Ends the reply before a revision that does not fit, or within that revision if the reply has no earlier events.</summary>
    private static Changes Cut(Changes answer, long revision, int begins, int known)
    {
        answer.UpToRevision = revision - 1;
        if (begins == 0 && answer.Events.Count > 0)
            answer.Cut = known + answer.Events.Count;
        while (begins > 0 && answer.Events.Count > begins)
            answer.Events.RemoveAt(answer.Events.Count - 1);
        return answer;
    }

    private static ReadOnlySpan<Protos.Event> ChangesOf(StoreState state, long revision) =>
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
    private static Protos.Event Tell(Protos.Event change, bool withPrevious, int most) =>
        change.PrevKv is null || (withPrevious && change.CalculateSize() <= most) ? change : new Protos.Event { Type = change.Type, Kv = change.Kv };
}
