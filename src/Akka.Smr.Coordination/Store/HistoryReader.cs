using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>Tells what has changed after a revision: whole revisions in order, none left out, or that what is next is compacted.</summary>
internal static class HistoryReader
{
    private const int DefaultBytes = 1 << 20;

    /// <summary>So many revisions are gone through at one go; the answer then says how far it got.</summary>
    private const int MostRevisions = 20_000;

    /// <summary>What an event takes beside itself.</summary>
    private const int BytesAround = 8;

    /// <summary>Answers. With neither events nor a compacted revision, and everything told up to the present, there is nothing new.</summary>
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

    /// <summary>Ends the answer before a revision for which there is no room, or within it if there is nothing else to tell.</summary>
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

    // What was before the first revision that is left is compacted.
    private static Protos.Event Tell(Protos.Event change, bool withPrevious, int most) =>
        change.PrevKv is null || (withPrevious && change.CalculateSize() <= most) ? change : new Protos.Event { Type = change.Type, Kv = change.Kv };
}
