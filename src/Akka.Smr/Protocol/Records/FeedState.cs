using System.Collections.Immutable;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The replicated state of a feed: the published events and the positions of the subscriptions. It is immutable, so the state machine can
/// pass it to the actor that serves readers and continue. For full chunks it holds only the metadata.
/// </summary>
internal sealed record FeedState
{
    /// <summary>The feed of a group that has published nothing.</summary>
    public static FeedState Empty { get; } = new();

    /// <summary>The chunks that are full and have not been trimmed, in order, without a gap in their numbers.</summary>
    public ImmutableList<FeedChunk> Closed { get; init; } = [];

    public OpenChunk Open { get; init; } = new(1, 1, 0, 0, default);

    /// <summary>The named subscriptions, each with the last sequence number that it has passed.</summary>
    public ImmutableSortedDictionary<string, long> Subscriptions { get; init; } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The ranges of sequence numbers that restores have skipped, in order.</summary>
    public ImmutableList<RestoreIndexGap> Gaps { get; init; } = [];

    /// <summary>The total size of the full chunks, in bytes.</summary>
    public long ClosedBytes { get; init; }

    /// <summary>The sequence number of the oldest retained event, or of the next event if there is none.</summary>
    public long First => Closed.IsEmpty ? Open.First : Closed[0].First;

    /// <summary>The sequence number of the last event, or the end of a gap after it; zero if none was published.</summary>
    public long Last => Open.First + Open.Count - 1;

    /// <summary>The sequence number of the last event; zero if none was published.</summary>
    public long LastPublished => Enumerable.Reverse(Gaps).Aggregate(Last, static (last, gap) => last == gap.UpTo ? gap.After : last);

    /// <summary>True if no event was trimmed, although a restore made the first sequence number greater than one.</summary>
    public bool StartsAfterGap => First > 1 && First == NextAfter(0);

    /// <summary>True if no event was ever published and there are no subscriptions.</summary>
    public bool IsUntouched => Last == 0 && Subscriptions.IsEmpty;

    /// <summary>Returns the state with one more event. If the event does not fit in the open chunk, that chunk is closed first.</summary>
    public FeedState Add(ReadOnlySpan<byte> payload, long utcTicks, long nowTicks, List<FilledChunk> closed)
    {
        if (Open.HasRoomFor(payload))
            return this with { Open = Open.Add(payload, utcTicks, nowTicks) };
        var full = Open.Close();
        closed.Add(full);
        var next = WithClosed(full.Chunk);
        return next with { Open = next.Open.Add(payload, utcTicks, nowTicks) };
    }

    /// <summary>Returns the state after the open chunk was closed as this chunk.</summary>
    public FeedState WithClosed(FeedChunk chunk) => this with
    {
        Closed = Closed.Add(chunk),
        ClosedBytes = ClosedBytes + chunk.Length,
        Open = new OpenChunk(Open.Number + 1, Last + 1, 0, 0, default),
    };

    /// <summary>Returns the state with a later form of a full chunk. It ignores one that lacks an erasure, or that is trimmed.</summary>
    public FeedState WithErased(FeedChunk later) =>
        ChunkAt(later.Number) is { } own && own.First == later.First && own.Erased != later.Erased && (own.Erased & ~later.Erased).IsZero
            ? this with
            {
                Closed = Closed.SetItem((int)(own.Number - Closed[0].Number), later),
                ClosedBytes = ClosedBytes - own.Length + later.Length,
            }
            : this;

    /// <summary>Returns the state without the full chunks that end at or before this sequence number.</summary>
    public FeedState Trim(long upTo)
    {
        var (count, bytes) = (0, 0L);
        while (count < Closed.Count && Closed[count].Last <= upTo)
            bytes += Closed[count++].Length;
        return count == 0 ? this : this with { Closed = Closed.RemoveRange(0, count), ClosedBytes = ClosedBytes - bytes };
    }

    /// <summary>
    /// Returns the feed of a group that is restored from a backup. No store has the full chunks, and readers may have seen events that are
    /// not in the backup. So the feed restarts empty, with sequence numbers far above any that the old group can have issued. Readers with
    /// an earlier position are told that their events are gone.
    /// </summary>
    public FeedState ResetAfterRestore() => IsUntouched
        ? this
        : this with
        {
            Closed = [],
            ClosedBytes = 0,
            Open = new OpenChunk(Open.Number + 1, RestoreIndexGap.StartIndexAfter(Last) + 1, 0, 0, default)
        };

    /// <summary>
    /// Returns the feed of a group that continues from a backup or from a survivor's log. Readers may have seen later events of the old
    /// group, so new events are numbered after a gap. A reader at or before the last event continues across the gap, and a reader whose
    /// position is in the gap gets an error.
    /// </summary>
    /// <param name="isAvailable">Returns true if a chunk's events exist. Any other chunk is trimmed, with all older ones.</param>
    /// <param name="utcMicroseconds">The time of the fork, from which the end of the gap is derived.</param>
    /// <param name="closed">The formerly open chunk, which must be stored; null if it was empty.</param>
    public FeedState ContinueAfterRestore(Func<FeedChunk, bool> isAvailable, long utcMicroseconds, out FilledChunk? closed)
    {
        var kept = Closed.FindLastIndex(chunk => !isAvailable(chunk)) is >= 0 and var lost ? Trim(Closed[lost].Last) : this;
        var gap = new RestoreIndexGap(Last, RestoreIndexGap.StartAfter(Last, utcMicroseconds));
        closed = Open.Count > 0 ? Open.Close() : null;
        if (closed is { Chunk: var full })
            kept = kept with { Closed = kept.Closed.Add(full), ClosedBytes = kept.ClosedBytes + full.Length };
        var open = new OpenChunk(Open.Number + (closed is null ? 0 : 1), gap.UpTo + 1, 0, 0, default);
        return kept with { Gaps = Gaps.Add(gap), Open = open };
    }

    /// <summary>Returns the sequence number that follows a position, skipping gaps that start there.</summary>
    public long NextAfter(long position) => 1 + (Gaps.IsEmpty ? position : Gaps.Aggregate(position, Skip));

    /// <summary>Returns the gap that contains a sequence number; null if there is none.</summary>
    public RestoreIndexGap? GapAt(long sequence) =>
        Gaps.IsEmpty ? null : Gaps.Where(gap => gap.Contains(sequence)).Select(static gap => (RestoreIndexGap?)gap).FirstOrDefault();

    /// <summary>Returns the number of events that were published after a position.</summary>
    public long CountAfter(long position) =>
        Last - position - (Gaps.IsEmpty ? 0 : Gaps.Sum(gap => Math.Max(0, gap.UpTo - Math.Max(gap.After, position))));

    /// <summary>Returns the full chunk that contains an event; null if there is none.</summary>
    public FeedChunk? ChunkOf(long sequence)
    {
        var (from, to) = (0, Closed.Count);
        while (from < to)
        {
            var middle = (from + to) / 2;
            if (Closed[middle].Last < sequence)
                from = middle + 1;
            else
                to = middle;
        }

        return from < Closed.Count && Closed[from].First <= sequence ? Closed[from] : null;
    }

    /// <summary>Returns the full chunk with this number; null if there is none.</summary>
    public FeedChunk? ChunkAt(long number) =>
        Closed.IsEmpty || number < Closed[0].Number || number > Closed[^1].Number ? null : Closed[(int)(number - Closed[0].Number)];

    /// <summary>Returns the metadata of a chunk from a backup; null if it is none of the full chunks.</summary>
    /// <param name="filled">The chunk.</param>
    /// <param name="mayHaveStubs">True for a shard. Its chunk may already lack the events that a later entry erases.</param>
    public FeedChunk? Identify(FilledChunk filled, bool mayHaveStubs)
    {
        var (found, events) = filled;
        if (ChunkAt(found.Number) is not { } own || found with { Length = own.Length, Digest = own.Digest, Erased = own.Erased } != own)
            return null;
        return own.CurrentFormOf(events) is not null ? own
            : mayHaveStubs && EventStubs.In(events) is var stubs && !(stubs & ~own.Erased).IsZero ? found with { Erased = stubs }
            : null;
    }

    private static long Skip(long position, RestoreIndexGap gap) => position == gap.After ? gap.UpTo : position;
}
