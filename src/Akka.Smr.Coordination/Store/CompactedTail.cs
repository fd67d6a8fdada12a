using System.Collections.Immutable;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The newest compacted revisions. Watches poll, so a compaction up to the present can overtake a watch that is only milliseconds
/// behind. Such a watch continues from here. Immutable.
/// </summary>
/// <remarks>
/// This is not replicated state: it is in neither snapshots nor digests, and only the query for changes may read it. A replica that
/// has just loaded a snapshot has an empty tail.
/// </remarks>
internal sealed class CompactedTail
{
    public const int MaxRevisions = 10_000;

    public const long MaxBytes = 8L << 20;

    private readonly ImmutableList<Protos.Event[]> _revisions;
    private readonly long _bytes;

    private CompactedTail(ImmutableList<Protos.Event[]> revisions, long bytes) => (_revisions, _bytes) = (revisions, bytes);

    public static CompactedTail Empty { get; } = new([], 0);

    /// <summary>The number of revisions. The last one is the revision before <see cref="History.First"/>.</summary>
    public int Count => _revisions.Count;

    /// <summary>The changes of a revision, counted from the end: 1 is the newest.</summary>
    public ReadOnlySpan<Protos.Event> FromEnd(int distance) => _revisions[Count - distance];

    /// <summary>Appends the revisions that a history is about to drop, and evicts the oldest to stay within the limits.</summary>
    /// <param name="history">The history before the compaction.</param>
    /// <param name="first">The first revision that stays in the history.</param>
    public CompactedTail Append(History history, long first)
    {
        var (revisions, bytes) = (_revisions.ToBuilder(), _bytes);

        // Older revisions would be evicted again, together with everything that the tail holds now.
        for (var revision = Math.Max(history.First, first - MaxRevisions); revision < first; revision++)
        {
            revisions.Add(history[revision].ToArray());
            bytes += SizeOf(revisions[^1]);
            while (bytes > MaxBytes || revisions.Count > MaxRevisions)
            {
                bytes -= SizeOf(revisions[0]);
                revisions.RemoveAt(0);
            }
        }

        return new CompactedTail(revisions.ToImmutable(), bytes);
    }

    // Previous values count, because nothing else may keep them in memory.
    private static long SizeOf(Protos.Event[] changes) =>
        changes.Sum(static change => History.EventBytes + WriteBatch.SizeOf(change.Kv) + WriteBatch.SizeOf(change.PrevKv));
}
