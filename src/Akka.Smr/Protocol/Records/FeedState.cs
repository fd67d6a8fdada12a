using System.Collections.Immutable;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// What a group has told others, and how far they have come: a part of the replicated state. It is immutable, so that the state machine hands it
/// to whoever serves readers, and goes on. Of full chunks it has only the names.
/// </summary>
internal sealed record FeedState
{
    /// <summary>The feed of a group that has published nothing.</summary>
    public static FeedState Empty { get; } = new();

    /// <summary>The chunks that are full and have not been trimmed, in order, without a gap in their numbers.</summary>
    public ImmutableList<FeedChunk> Closed { get; init; } = [];

    public OpenChunk Open { get; init; } = new(1, 1, 0, 0, default);

    /// <summary>The named subscriptions, and up to where each has passed.</summary>
    public ImmutableSortedDictionary<string, long> Subscriptions { get; init; } = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The bytes of the full chunks together.</summary>
    public long ClosedBytes { get; init; }

    /// <summary>The sequence of the first event that is left, or of the next one.</summary>
    public long First => Closed.IsEmpty ? Open.First : Closed[0].First;

    /// <summary>The sequence of the last event; zero before there was one.</summary>
    public long Last => Open.First + Open.Count - 1;

    /// <summary>Whether nobody has ever used it.</summary>
    public bool IsUntouched => Last == 0 && Subscriptions.IsEmpty;

    /// <summary>The same with one event more. A chunk that is full by it is closed.</summary>
    public FeedState Add(ReadOnlySpan<byte> payload, long utcTicks, long nowTicks, List<FilledChunk> closed)
    {
        if (Open.HasRoomFor(payload.Length))
            return this with { Open = Open.Add(payload, utcTicks, nowTicks) };
        var full = Open.Close();
        closed.Add(full);
        return this with
        {
            Closed = Closed.Add(full.Chunk),
            ClosedBytes = ClosedBytes + full.Chunk.Length,
            Open = new OpenChunk(Open.Number + 1, Last + 1, 0, 0, default).Add(payload, utcTicks, nowTicks),
        };
    }

    /// <summary>The same without the full chunks whose events all lie up to here.</summary>
    public FeedState Trim(long upTo)
    {
        var (count, bytes) = (0, 0L);
        while (count < Closed.Count && Closed[count].Last <= upTo)
            bytes += Closed[count++].Length;
        return count == 0 ? this : this with { Closed = Closed.RemoveRange(0, count), ClosedBytes = ClosedBytes - bytes };
    }

    /// <summary>
    /// That of a group which is founded from a backup. No store has the full chunks, and readers may know events which never were in this group. So it
    /// begins empty, with sequences far above all that the old group can have given out; whoever stood before is told that events are gone.
    /// </summary>
    public FeedState BeginAnew() => IsUntouched
        ? this
        : this with { Closed = [], ClosedBytes = 0, Open = new OpenChunk(Open.Number + 1, RestoreIndexGap.BeginningBehind(Last) + 1, 0, 0, default) };

    /// <summary>The full chunk that has an event; null if none has.</summary>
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

    /// <summary>The full chunk of a number; null if there is none.</summary>
    public FeedChunk? ChunkAt(long number) =>
        Closed.IsEmpty || number < Closed[0].Number || number > Closed[^1].Number ? null : Closed[(int)(number - Closed[0].Number)];
}
