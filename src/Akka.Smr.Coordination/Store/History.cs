using System.Collections.Immutable;

namespace Akka.Smr.Coordination.Store;

/// <summary>The changes of each revision, from the oldest retained revision to the latest. Immutable.</summary>
internal sealed class History
{
    /// <summary>The number of revisions in a chunk. Appending a revision copies at most this many references.</summary>
    private const int ChunkRevisions = 32;

    // The approximate memory overhead of an event, its array and its tree nodes, excluding its key and value.
    public const int EventBytes = 300;

    /// <summary>The interval, in revisions, between checkpoints of the key tree.</summary>
    private const int CheckpointInterval = 1024;

    private readonly ImmutableList<ImmutableArray<Protos.Event[]>> _chunks;
    private readonly ImmutableArray<Protos.Event[]> _newest;
    private readonly long _begin;

    // The key tree at each retained revision that is a multiple of the checkpoint interval.
    private readonly ImmutableList<KeyTree> _checkpoints;

    private History(
        long begin, long first, ImmutableList<ImmutableArray<Protos.Event[]>> chunks, ImmutableArray<Protos.Event[]> newest,
        ImmutableList<KeyTree> checkpoints, long bytes) =>
        (_begin, First, _chunks, _newest, _checkpoints, Bytes) = (begin, first, chunks, newest, checkpoints, bytes);

    /// <summary>The oldest retained revision, or the next revision if the history is empty.</summary>
    public long First { get; }

    /// <summary>The last revision.</summary>
    public long Last => _begin + ((long)_chunks.Count * ChunkRevisions) + _newest.Length - 1;

    /// <summary>The approximate memory usage in bytes.</summary>
    public long Bytes { get; }

    /// <summary>The changes of a retained revision, in the order in which they were applied.</summary>
    public ReadOnlySpan<Protos.Event> this[long revision]
    {
        get
        {
            var (chunk, at) = int.DivRem((int)(revision - _begin), ChunkRevisions);
            return chunk < _chunks.Count ? _chunks[chunk][at] : _newest[at];
        }
    }

    /// <summary>Creates an empty history that starts at the given revision.</summary>
    public static History From(long revision) => new(revision, revision, [], [], [], 0);

    /// <summary>Appends the next revision.</summary>
    /// <param name="changes">The changes of the revision.</param>
    /// <param name="keys">The keys after the revision.</param>
    public History Add(Protos.Event[] changes, KeyTree keys)
    {
        var bytes = Bytes + SizeOf(changes);
        var newest = _newest.Add(changes);
        var checkpoints = (Last + 1) % CheckpointInterval == 0 ? _checkpoints.Add(keys) : _checkpoints;
        return newest.Length < ChunkRevisions
            ? new History(_begin, First, _chunks, newest, checkpoints, bytes)
            : new History(_begin, First, _chunks.Add(newest), [], checkpoints, bytes);
    }

    /// <summary>Appends more changes to the last revision.</summary>
    /// <param name="changes">The additional changes.</param>
    /// <param name="keys">The keys after these changes.</param>
    public History AddToLast(Protos.Event[] changes, KeyTree keys)
    {
        var checkpoints = Last % CheckpointInterval == 0 ? _checkpoints.SetItem(_checkpoints.Count - 1, keys) : _checkpoints;
        var bytes = Bytes + SizeOf(changes);
        Protos.Event[] all = [.. this[Last], .. changes];
        return _newest.IsEmpty
            ? new History(
                _begin,
                First,
                _chunks.SetItem(_chunks.Count - 1, _chunks[^1].SetItem(ChunkRevisions - 1, all)),
                _newest,
                checkpoints,
                bytes)
            : new History(_begin, First, _chunks, _newest.SetItem(_newest.Length - 1, all), checkpoints, bytes);
    }

    /// <summary>Drops the revisions before the given one, which must be at most the one after the last.</summary>
    public History DropBefore(long revision)
    {
        if (revision <= First)
            return this;
        var bytes = Bytes;
        for (var dropped = First; dropped < revision; dropped++)
            bytes -= SizeOf(this[dropped]);
        var (chunks, at) = int.DivRem((int)(revision - _begin), ChunkRevisions);
        var begin = _begin + ((long)chunks * ChunkRevisions);
        var checkpoints = _checkpoints.RemoveRange(0, CheckpointsBefore(revision));
        if (chunks == _chunks.Count)
            return new History(begin, revision, [], ClearFirst(_newest, at), checkpoints, bytes);
        var rest = chunks == 0 ? _chunks : _chunks.RemoveRange(0, chunks);
        return new History(begin, revision, at == 0 ? rest : rest.SetItem(0, ClearFirst(rest[0], at)), _newest, checkpoints, bytes);
    }

    /// <summary>
    /// Returns the first revision, not before the given one, from which the remaining history fits in the given bytes. Returns the last
    /// revision if there is none.
    /// </summary>
    public long FirstWithin(long first, long bytes)
    {
        var rest = Bytes;
        for (var revision = First; revision < Last; revision++)
        {
            if (revision >= first && rest <= bytes)
                return revision;
            rest -= SizeOf(this[revision]);
        }

        return Last;
    }

    /// <summary>
    /// Returns the first checkpoint at or after a revision; null if there is none, in which case the caller uses the current keys.
    /// </summary>
    public (long Revision, KeyTree Keys)? CheckpointFrom(long revision)
    {
        var at = CheckpointsBefore(revision);
        return at < _checkpoints.Count ? ((FirstCheckpoint + at) * CheckpointInterval, _checkpoints[at]) : null;
    }

    private long FirstCheckpoint => (First + CheckpointInterval - 1) / CheckpointInterval;

    private int CheckpointsBefore(long revision) =>
        (int)Math.Min(_checkpoints.Count, Math.Max(0, ((revision + CheckpointInterval - 1) / CheckpointInterval) - FirstCheckpoint));

    // Keeps empty slots for the dropped revisions, so that a revision's offset in the chunk stays valid.
    private static ImmutableArray<Protos.Event[]> ClearFirst(ImmutableArray<Protos.Event[]> chunk, int count) =>
        [.. Enumerable.Repeat(Array.Empty<Protos.Event>(), count), .. chunk.AsSpan()[count..]];

    private static long SizeOf(ReadOnlySpan<Protos.Event> changes)
    {
        var bytes = 0L;
        foreach (var change in changes)
            bytes += EventBytes + change.Kv.Key.Length + change.Kv.Value.Length;
        return bytes;
    }
}
