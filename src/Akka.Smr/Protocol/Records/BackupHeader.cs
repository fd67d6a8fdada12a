using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Shared;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The header of a backup: a magic number, the header's length, the last index with its timestamps, and the snapshot's metadata. In
/// format 1 it is followed by the snapshot's bytes, the log entries up to the last index in <see cref="EntryCodec"/> format, and a SHA-256
/// of all preceding bytes. Format 2 stores it in the manifest. All numbers are little-endian.
/// </summary>
/// <param name="Snapshot">The snapshot on which the entries build. If it has no bytes, it is the group's initial state.</param>
/// <param name="Last">The last index that can be restored.</param>
/// <param name="ClusterTimeTicks">The cluster time at the last index.</param>
/// <param name="UtcTicks">The wall-clock time at which the backup was made.</param>
internal sealed record BackupHeader(SnapshotMeta Snapshot, LogIndex Last, long ClusterTimeTicks, long UtcTicks)
{
    /// <summary>The maximum size of a header.</summary>
    public const int MaxBytes = 1 << 20;

    // Leaves room for the log of the restored group, which starts above the backup's.
    private const long MaxIndex = long.MaxValue / 2;

    private const int FixedBytes = 8 + sizeof(int) + (3 * sizeof(long));

    // The last character is the format version.
    private static ReadOnlySpan<byte> Magic => "SMRBACK1"u8;

    public byte[] Encode()
    {
        var snapshot = Snapshot.ToProto().ToByteArray();
        var bytes = new byte[FixedBytes + snapshot.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), bytes.Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), Last.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), ClusterTimeTicks);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(28), UtcTicks);
        snapshot.CopyTo(bytes, FixedBytes);
        return bytes;
    }

    /// <summary>
    /// Reads the header at the start of the bytes. Throws <see cref="InvalidDataException"/> if there is no valid header.
    /// </summary>
    public static BackupHeader Read(ReadOnlyMemory<byte> source, out int length)
    {
        var bytes = source.Span;
        length = bytes.Length < FixedBytes || !bytes.StartsWith(Magic) ? 0 : BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]);
        if (length < FixedBytes || length > bytes.Length)
            throw new InvalidDataException("The data is not a group backup, was written by a newer version of Akka.Smr, or is truncated.");
        var snapshot = ReadSnapshot(source[FixedBytes..length]);
        var last = BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]);
        if (last < snapshot.Id.Index.Value)
            throw new InvalidDataException("The backup is corrupt: its last index is lower than the index of its snapshot.");
        if (last > MaxIndex)
            throw new InvalidDataException($"The backup is corrupt: its last index is {last}, and the limit is {MaxIndex}.");
        return new BackupHeader(
            snapshot,
            new LogIndex(last),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[20..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[28..]));
    }

    /// <summary>Returns true if a file is empty or starts with the magic number of a backup, of any format version.</summary>
    public static bool IsEmptyOrBackup(string path)
    {
        using var file = PrivateFiles.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return IsEmptyOrBackup(file);
    }

    public static bool IsEmptyOrBackup(Stream file)
    {
        Span<byte> start = stackalloc byte[Magic.Length];
        var length = file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return length == 0 || start[..length].StartsWith(Magic[..^1]);
    }

    private static SnapshotMeta ReadSnapshot(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return Serialization.Proto.Snapshot.Parser.Read(bytes).ToCore();
        }
        catch (SerializationException malformed)
        {
            throw new InvalidDataException($"The backup's header is corrupt, or a newer version wrote it. {malformed.Message}", malformed);
        }
    }
}
