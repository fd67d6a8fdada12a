using System.Security.Cryptography;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Records;

/// <summary>A complete, verified backup.</summary>
/// <param name="Header">The backup's header.</param>
/// <param name="State">The bytes of its snapshot.</param>
/// <param name="Entries">The log entries after the snapshot, up to the last index.</param>
internal sealed record Backup(BackupHeader Header, ReadOnlyMemory<byte> State, IReadOnlyList<Entry> Entries)
{
    /// <summary>The file from which the backup was loaded, which also holds its tables; null if it came through the log.</summary>
    public BackupFile? File { get; private init; }

    /// <summary>Loads a group's snapshot and entries into memory. Throws <see cref="InvalidDataException"/> if they are corrupt.</summary>
    public static Backup Load(BackupFile file)
    {
        using var state = new MemoryStream();
        foreach (var piece in file.SnapshotPieces())
            state.Write(piece.Span);
        return new Backup(file.Header, state.GetBuffer().AsMemory(0, (int)state.Length), [.. file.Entries()]) { File = file };
    }

    /// <summary>Reads a whole backup of format 1. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static Backup Read(ReadOnlyMemory<byte> bytes)
    {
        var header = BackupHeader.Read(bytes, out var at);
        var end = bytes.Length - SHA256.HashSizeInBytes;
        if (end - at < header.Snapshot.Length || !SHA256.HashData(bytes.Span[..end]).AsSpan().SequenceEqual(bytes.Span[end..]))
            throw new InvalidDataException("The backup is corrupt: it is truncated, or its checksum does not match.");

        var state = bytes.Slice(at, (int)header.Snapshot.Length);
        var entries = new List<Entry>();
        for (at += state.Length; at < end;)
        {
            var entry = EntryCodec.TryRead(bytes[at..end], out var consumed);
            if (entry is null || entry.Index.Value != header.Snapshot.Id.Index.Value + entries.Count + 1)
                throw new InvalidDataException(
                    $"Cannot read entry {header.Snapshot.Id.Index.Value + entries.Count + 1} of the backup. "
                    + $"The backup may have been written by a newer version of Akka.Smr.");
            entries.Add(entry);
            at += consumed;
        }

        return header.Snapshot.Id.Index.Value + entries.Count == header.Last.Value
            ? new Backup(header, state, entries)
            : throw new InvalidDataException("The backup ends too early.");
    }
}
