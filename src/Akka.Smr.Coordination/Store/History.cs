using System.Collections.Immutable;

namespace Akka.Smr.Coordination.Store;

/// <summary>What each revision has changed, from the first that is kept to the last. It never changes: what is added or dropped gives another one.</summary>
internal sealed class History
{
    /// <summary>So many revisions lie together. A new one copies at most as many references.</summary>
    private const int ChunkRevisions = 32;

    // An event, its array and its places in trees take about so much beside its key and value.
    public const int EventBytes = 300;

    /// <summary>Of every so many revisions the keys are kept as they were.</summary>
    private const int LandmarkRevisions = 1024;

    private readonly ImmutableList<ImmutableArray<Protos.Event[]>> _chunks;
    private readonly ImmutableArray<Protos.Event[]> _newest;
    private readonly long _begin;

    // The keys as of each revision that can be divided by so many, from the first that is kept on.
    private readonly ImmutableList<KeyTree> _landmarks;

    private History(
        long begin, long first, ImmutableList<ImmutableArray<Protos.Event[]>> chunks, ImmutableArray<Protos.Event[]> newest, ImmutableList<KeyTree> landmarks, long bytes) =>
        (_begin, First, _chunks, _newest, _landmarks, Bytes) = (begin, first, chunks, newest, landmarks, bytes);

    /// <summary>The first revision that is kept, or will be if there is none.</summary>
    public long First { get; }

    /// <summary>The last revision.</summary>
    public long Last => _begin + ((long)_chunks.Count * ChunkRevisions) + _newest.Length - 1;

    /// <summary>About how much memory it takes.</summary>
    public long Bytes { get; }

    /// <summary>What a revision that is kept has changed, in the order in which it did.</summary>
    public ReadOnlySpan<Protos.Event> this[long revision]
    {
        get
        {
            var (chunk, at) = int.DivRem((int)(revision - _begin), ChunkRevisions);
            return chunk < _chunks.Count ? _chunks[chunk][at] : _newest[at];
        }
    }

    /// <summary>A history that begins with this revision.</summary>
    public static History From(long revision) => new(revision, revision, [], [], [], 0);

    /// <summary>With the next revision.</summary>
    /// <param name="changes">What it has changed.</param>
    /// <param name="keys">The keys after it.</param>
    public History Add(Protos.Event[] changes, KeyTree keys)
    {
        var bytes = Bytes + SizeOf(changes);
        var newest = _newest.Add(changes);
        var landmarks = (Last + 1) % LandmarkRevisions == 0 ? _landmarks.Add(keys) : _landmarks;
        return newest.Length < ChunkRevisions
            ? new History(_begin, First, _chunks, newest, landmarks, bytes)
            : new History(_begin, First, _chunks.Add(newest), [], landmarks, bytes);
    }

    /// <summary>With more that the last revision has changed.</summary>
    /// <param name="changes">They.</param>
    /// <param name="keys">The keys after them.</param>
    public History AddToLast(Protos.Event[] changes, KeyTree keys)
    {
        var landmarks = Last % LandmarkRevisions == 0 ? _landmarks.SetItem(_landmarks.Count - 1, keys) : _landmarks;
        var bytes = Bytes + SizeOf(changes);
        Protos.Event[] all = [.. this[Last], .. changes];
        return _newest.IsEmpty
            ? new History(_begin, First, _chunks.SetItem(_chunks.Count - 1, _chunks[^1].SetItem(ChunkRevisions - 1, all)), _newest, landmarks, bytes)
            : new History(_begin, First, _chunks, _newest.SetItem(_newest.Length - 1, all), landmarks, bytes);
    }

    /// <summary>Without what is older than a revision, which must be at most the one after the last.</summary>
    public History DropBefore(long revision)
    {
        if (revision <= First)
            return this;
        var bytes = Bytes;
        for (var dropped = First; dropped < revision; dropped++)
            bytes -= SizeOf(this[dropped]);
        var (chunks, at) = int.DivRem((int)(revision - _begin), ChunkRevisions);
        var begin = _begin + ((long)chunks * ChunkRevisions);
        var landmarks = _landmarks.RemoveRange(0, LandmarksBefore(revision));
        if (chunks == _chunks.Count)
            return new History(begin, revision, [], Forget(_newest, at), landmarks, bytes);
        var rest = chunks == 0 ? _chunks : _chunks.RemoveRange(0, chunks);
        return new History(begin, revision, at == 0 ? rest : rest.SetItem(0, Forget(rest[0], at)), _newest, landmarks, bytes);
    }

    /// <summary>The first revision, from a given one on, with which the rest has at most so many bytes; the last revision if none has.</summary>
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

    /// <summary>The next revision from a given one on of which the keys are kept as they were; null if that is the present.</summary>
    public (long Revision, KeyTree Keys)? LandmarkFrom(long revision)
    {
        var at = LandmarksBefore(revision);
        return at < _landmarks.Count ? ((FirstLandmark + at) * LandmarkRevisions, _landmarks[at]) : null;
    }

    private long FirstLandmark => (First + LandmarkRevisions - 1) / LandmarkRevisions;

    private int LandmarksBefore(long revision) =>
        (int)Math.Min(_landmarks.Count, Math.Max(0, ((revision + LandmarkRevisions - 1) / LandmarkRevisions) - FirstLandmark));

    // Their places stay, so that revisions can be counted off.
    private static ImmutableArray<Protos.Event[]> Forget(ImmutableArray<Protos.Event[]> chunk, int count) => [.. Enumerable.Repeat(Array.Empty<Protos.Event>(), count), .. chunk.AsSpan()[count..]];

    private static long SizeOf(ReadOnlySpan<Protos.Event> changes)
    {
        var bytes = 0L;
        foreach (var change in changes)
            bytes += EventBytes + change.Kv.Key.Length + change.Kv.Value.Length;
        return bytes;
    }
}
