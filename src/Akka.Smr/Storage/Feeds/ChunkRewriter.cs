using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// Removes the erased events of one chunk from every stored record that has a copy of it. A record is stored under another attempt before
/// it is deleted, so a crash loses no event.
/// </summary>
/// <param name="records">The stored records.</param>
/// <param name="feed">The feed that tells which events are erased.</param>
/// <param name="chunk">The chunk.</param>
/// <param name="hasBundles">False if each record of the store has one chunk.</param>
/// <param name="done">Gets the store's failure or null, and a chunk whose newest copy is corrupt or has other events.</param>
internal sealed class ChunkRewriter(
    ChunkRecords records, FeedState feed, FeedChunk chunk, bool hasBundles, Action<string?, FeedChunk?> done)
{
    // The first chunk of the earliest record that may have a copy. Replacements of its other chunks may be stored above a bundle.
    private readonly long _earliest = Math.Max(1, chunk.Number - (hasBundles ? ChunkBundle.MaxChunks - 1 : 0));

    // The record that hides those that are found later; null until one is found.
    private StoredChunks? _visible;

    public void Start()
    {
        _visible = null;
        Load(ChunkStore.LastNumberOf(chunk.Number));
    }

    private void Load(long upTo) => records.LoadRecord(upTo, (outcome, record) =>
    {
        if (outcome.IsCorrupt && upTo == ChunkStore.LastNumberOf(chunk.Number))
            done(null, chunk);
        else if (outcome.IsCorrupt)
            FindCorrupt(upTo);
        else if (outcome.Failure is not null)
            done(outcome.Failure, null);
        else if (record?.Find(chunk.Number) is { } events)
            Check(record, events);
        else if (record?.First >= _earliest)
            Load(record.Number - 1);
        else
            done(null, null);
    });

    /// <summary>
    /// Finds the first chunk of the corrupt record that loads at a sequence number. Unless that chunk has a newer copy, its replacement
    /// removes the record.
    /// </summary>
    private void FindCorrupt(long upTo)
    {
        var first = ChunkStore.ChunkOf(upTo);
        if (first < _earliest)
        {
            done(null, null);
            return;
        }

        var before = ChunkStore.LastNumberOf(first - 1);
        Probe(before, isCorrupt =>
        {
            if (isCorrupt)
                FindCorrupt(before);
            else if (upTo == ChunkStore.LastNumberOf(first) && feed.ChunkAt(first) is { } replaced)
                done(null, replaced);
            else
                DeleteCorrupt(before, upTo);
        });
    }

    /// <summary>Deletes a corrupt copy below the visible one. A store does not tell its number, so this bisects the range.</summary>
    private void DeleteCorrupt(long after, long upTo)
    {
        var middle = after + ((upTo - after) / 2);
        if (middle == after)
            records.DeleteRecord(upTo, OnChanged);
        else
            Probe(middle, isCorrupt => DeleteCorrupt(isCorrupt ? after : middle, isCorrupt ? middle : upTo));
    }

    private void Probe(long upTo, Action<bool> isCorrupt) => records.LoadRecord(upTo, (outcome, _) =>
    {
        if (outcome is { Failure: not null, IsCorrupt: false })
            done(outcome.Failure, null);
        else
            isCorrupt(outcome.IsCorrupt);
    });

    private void Check(StoredChunks record, ReadOnlyMemory<byte> events)
    {
        var current = chunk.CurrentFormOf(events);
        var isSuperseded = _visible is { } visible && visible.First == record.First && visible.Chunks.Count >= record.Chunks.Count;
        if (current?.Length == events.Length)
        {
            _visible ??= record;
            Load(record.Number - 1);
        }
        else if (isSuperseded)
        {
            records.DeleteRecord(record.Number, OnChanged);
        }
        else if (current is not null)
        {
            records.Replace(record, [.. record.Chunks.Select((bytes, at) => CurrentFormOf(record.First + at, bytes))], OnChanged);
        }
        else
        {
            done(null, chunk);
        }
    }

    private ReadOnlyMemory<byte> CurrentFormOf(long number, ReadOnlyMemory<byte> events) =>
        feed.ChunkAt(number)?.CurrentFormOf(events) ?? events;

    private void OnChanged(StoreOutcome outcome)
    {
        if (outcome.Failure is null)
            Start();
        else
            done(outcome.Failure, null);
    }
}

/// <summary>A stored record: one chunk, or a <see cref="ChunkBundle"/>.</summary>
/// <param name="Number">The record's sequence number.</param>
/// <param name="Chunks">The events of its consecutive chunks.</param>
internal sealed record StoredChunks(long Number, List<ReadOnlyMemory<byte>> Chunks)
{
    /// <summary>The number of its first chunk.</summary>
    public long First => ChunkStore.ChunkOf(Number);

    /// <summary>Returns the events of a chunk; null if the record does not have it.</summary>
    public ReadOnlyMemory<byte>? Find(long chunk) =>
        chunk >= First && chunk - First < Chunks.Count ? Chunks[(int)(chunk - First)] : default(ReadOnlyMemory<byte>?);
}
