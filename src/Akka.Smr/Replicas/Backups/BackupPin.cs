using System.Buffers;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// The data of one backup, which a replica retains while the caller reads it. The entries are held in memory. The snapshot and the event
/// chunks are only protected from deletion.
/// </summary>
/// <param name="number">Identifies the pin in cursors. It is random, so a cursor from before a restart is not accepted.</param>
/// <param name="header">The backup's header.</param>
/// <param name="entries">The entries after the snapshot, up to the last index.</param>
/// <param name="chunks">The full chunks of the feed; empty for a backup without events.</param>
internal sealed class BackupPin(long number, BackupHeader header, Entry[] entries, IReadOnlyList<FeedChunk> chunks)
{
    public long Number => number;

    /// <summary>The caller's <see cref="ReadBackup.Id"/>.</summary>
    public required long Caller { get; init; }

    /// <summary>The replica's term when the data was pinned.</summary>
    public required Term PinnedIn { get; init; }

    /// <summary>See <see cref="BackupContents.LastEvent"/>.</summary>
    public required long LastEvent { get; init; }

    /// <summary>The receipts that follow the last entry; null until they are complete.</summary>
    public Entry[]? Receipts { get; set; }

    /// <summary>The number of the archive for which the data is read; null for a backup.</summary>
    public uint? Archive { get; init; }

    /// <inheritdoc cref="BackupPart.IsIncrement" />
    public bool IsIncrement { get; init; }

    /// <inheritdoc cref="BackupPart.ContradictsArchive" />
    public bool ContradictsArchive { get; init; }

    /// <inheritdoc cref="BackupPart.Ancestry" />
    public ReadOnlyMemory<byte> Ancestry { get; init; }

    public BackupHeader Header => header;

    public IReadOnlyList<FeedChunk> Chunks => chunks;

    public BackupPart FirstPart(string address) => Part(header.Encode(), new BackupCursor(number, BackupStage.Snapshot), address) with
    {
        IsIncrement = IsIncrement,
        ContradictsArchive = ContradictsArchive,
        Ancestry = Ancestry,
        Contents = new BackupContents(
            (entries is [.., var last] ? last.Term : header.Snapshot.Id.Term).Value,
            entries.Sum(static entry => (long)entry.Size),
            chunks.Sum(static chunk => (long)BackupChunk.SizeOf(chunk)),
            chunks is [var first, ..] ? first.Number : 0,
            chunks.Count,
            LastEvent),
        Receipts = Receipts is [_, ..] ? new BackupCursor(number, BackupStage.Receipts).Encode() : default(ReadOnlyMemory<byte>),
    };

    /// <summary>Returns true if the cursor points to data.</summary>
    public bool Has(BackupCursor cursor) => cursor.Stage switch
    {
        BackupStage.Snapshot => header.Snapshot.Length > 0,
        BackupStage.Log => cursor.Item < entries.Length,
        BackupStage.Tables => TableMarker.Is(header.Snapshot),
        BackupStage.Receipts => cursor.Item < Receipts?.Length,
        _ => cursor.Item < chunks.Count,
    };

    /// <summary>Returns as many entries or receipts as fit in a size, but at least one.</summary>
    public BackupPart LogPart(BackupCursor cursor, int maxBytes, string address)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var (items, next) = (cursor.Stage == BackupStage.Log ? entries : Receipts!, cursor.Item);
        for (; next < items.Length && (bytes.WrittenCount == 0 || bytes.WrittenCount + items[next].Size <= maxBytes); next++)
            bytes.Advance(EntryCodec.Write(items[next], bytes.GetSpan(items[next].Size)));
        return Part(bytes.WrittenMemory, cursor with { Item = next }, address);
    }

    /// <summary>Returns the rest of the chunk at the cursor, or as much of it as fits in a size.</summary>
    public BackupPart EventsPart(BackupCursor cursor, ReadOnlyMemory<byte> events, int maxBytes, string address)
    {
        var whole = BackupChunk.Encode(new FilledChunk(chunks[cursor.Item], events));
        var rest = whole.AsMemory(Math.Min(cursor.Offset, whole.Length));

        // A frame has room for the head. A second part would read the chunk's whole bundle from the store again.
        return rest.Length > maxBytes + BackupChunk.HeadBytes
            ? Part(rest[..maxBytes], cursor with { Offset = cursor.Offset + maxBytes }, address)
            : Part(rest, cursor with { Item = cursor.Item + 1, Offset = 0 }, address);
    }

    /// <summary>Builds a part whose cursor points to the first data at or after a position.</summary>
    public BackupPart Part(ReadOnlyMemory<byte> bytes, BackupCursor next, string address)
    {
        while (!Has(next) && next.Stage < BackupStage.Tables)
            next = new BackupCursor(number, next.Stage + 1);
        return new BackupPart(bytes, Has(next) ? next.Encode() : default(ReadOnlyMemory<byte>), address, header.Last.Value);
    }
}
