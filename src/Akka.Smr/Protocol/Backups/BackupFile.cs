using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The data of one group in a backup of either format. Each enumeration opens the file, needs bounded memory, and verifies what it returns.
/// All members throw <see cref="InvalidDataException"/> for invalid data and <see cref="IOException"/> for an unreadable file.
/// </summary>
internal sealed class BackupFile(BackupArchive archive, ManifestGroup group)
{
    private readonly BackupHeader _own = group.ReadHeader();

    /// <summary>The archived log that follows the file's own; null for none.</summary>
    public ArchivedLog? Continuation { get; init; }

    public BackupHeader Header => Continuation is { } log ? log.End.Header with { Snapshot = _own.Snapshot } : _own;

    /// <summary>The file's format version. Format 1 has no event chunks.</summary>
    public int Format => archive.Format;

    /// <summary>True if the group is a shard that was backed up with its region.</summary>
    public bool IsOfRegion => archive.Manifest.RegionOf(group.Name) is not null;

    /// <summary>The numbers of the first and the last of <see cref="EventChunks"/>; (0, -1) if there are none.</summary>
    public (long First, long Last) EventChunkNumbers => (group.FirstChunk, group.FirstChunk + group.Chunks - 1);

    /// <summary>Opens a group of the backup of a region or cluster, or the only group of any other backup, whatever its name.</summary>
    public static BackupFile Open(string path, string group) => BackupArchive.Open(path).Group(group);

    /// <summary>Returns the bytes of the snapshot, in pieces of any size up to <see cref="BackupBlock.MaxBytes"/>.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> SnapshotPieces() => group.Snapshot.Bytes == Header.Snapshot.Length
        ? archive.Blocks(group.Snapshot)
        : throw BackupBlock.Corrupt($"its snapshot has {group.Snapshot.Bytes} bytes instead of {Header.Snapshot.Length}");

    /// <summary>Returns the encoded pages of the tables; none unless the snapshot is a <see cref="TableMarker"/>.</summary>
    public IEnumerable<byte[]> TablePages()
    {
        if (!TableMarker.Is(Header.Snapshot))
            yield break;
        using var pages = archive.Read(group.Tables is { Bytes: > 0 } tables ? tables : throw BackupBlock.Corrupt("it lacks its tables"));
        while (pages.Remaining > 0)
            yield return pages.Read(BinaryPrimitives.ReadInt32LittleEndian(pages.Read(sizeof(int))));
    }

    /// <summary>Returns the log entries after the snapshot and after an index, up to the last index.</summary>
    public IEnumerable<Entry> Entries(long after = -1) =>
        (after < _own.Last.Value ? ReadLog(() => archive.Read(group.Log), _own.Snapshot.Id.Index, _own.Last) : [])
        .Concat(Continuation?.Entries(_own, after) ?? []).Where(entry => entry.Index.Value > after);

    /// <summary>Reads a section that must have exactly the entries after one index and up to another.</summary>
    public static IEnumerable<Entry> ReadLog(Func<SectionReader> open, LogIndex index, LogIndex last)
    {
        using var log = open();
        while (log.Remaining > 0)
        {
            index = index.Next;
            yield return ReadEntry(log) is { } entry && entry.Index == index && index <= last
                ? entry
                : throw new InvalidDataException(
                    $"Cannot read entry {index} of the backup. The backup may have been written by a newer version of Akka.Smr.");
        }

        if (index != last)
            throw BackupBlock.Corrupt($"its log ends at index {index} instead of {last}");
    }

    /// <summary>Returns the receipts that were logged after the last index. A restore compares them, but does not apply them.</summary>
    public IEnumerable<Entry> LaterReceipts() => (Continuation?.End ?? this).OwnReceipts();

    private IEnumerable<Entry> OwnReceipts()
    {
        if (group.Receipts is not { } section)
            yield break;
        using var receipts = archive.Read(section);
        while (receipts.Remaining > 0)
        {
            yield return ReadEntry(receipts) is { } entry && Receipt.In(entry) is not null
                ? entry
                : throw new InvalidDataException("Cannot read a receipt of the backup. A newer version of Akka.Smr may have written it.");
        }
    }

    /// <summary>
    /// Returns the full chunks that the feed retained when the backup was taken, in order. They may include chunks that
    /// <see cref="Entries"/> close, and lack chunks of the snapshot that those entries trim.
    /// </summary>
    public IEnumerable<FilledChunk> EventChunks()
    {
        using var events = archive.Read(group.Events);
        for (var number = group.FirstChunk; number <= EventChunkNumbers.Last; number++)
        {
            var filled = BackupChunk.Read(events);
            yield return filled.Chunk.Number == number ? filled : throw BackupBlock.Corrupt($"chunk {number} of its events is missing");
        }

        if (events.Remaining > 0)
            throw BackupBlock.Corrupt("it has more events than its manifest states");
    }

    private static Entry? ReadEntry(SectionReader section)
    {
        // The header of an entry ends with the length of its payload.
        var head = section.Read(EntryCodec.HeaderBytes);
        return EntryCodec.TryRead(section.Read(BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(^sizeof(int))), head), out _);
    }
}
