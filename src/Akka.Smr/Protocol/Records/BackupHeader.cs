using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// What stands first in a backup: a mark, its own length, the last index with its times, and what the snapshot is. Behind it come the snapshot's
/// bytes, the entries of the log up to the last index as <see cref="EntryCodec"/> writes them, and a SHA-256 of everything before. All numbers are
/// little-endian.
/// </summary>
/// <param name="Snapshot">The state from which the others follow; without bytes it is that of a group's founding.</param>
/// <param name="Last">The last index that can be restored.</param>
/// <param name="ClusterTimeTicks">Cluster time as of then.</param>
/// <param name="UtcTicks">When the backup was made, by the wall clock.</param>
internal sealed record BackupHeader(SnapshotMeta Snapshot, LogIndex Last, long ClusterTimeTicks, long UtcTicks)
{
    /// <summary>The most bytes that a header may have.</summary>
    public const int MostBytes = 1 << 20;

    // Leaves room for the log of the restored group, which starts above the backup's.
    private const long MaxIndex = long.MaxValue / 2;

    private const int FixedBytes = 8 + sizeof(int) + (3 * sizeof(long));

    // The last letter is the format's version.
    private static ReadOnlySpan<byte> Mark => "SMRBACK1"u8;

    public byte[] Encode()
    {
        var snapshot = Snapshot.ToProto().ToByteArray();
        var bytes = new byte[FixedBytes + snapshot.Length];
        Mark.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), bytes.Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), Last.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), ClusterTimeTicks);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(28), UtcTicks);
        snapshot.CopyTo(bytes, FixedBytes);
        return bytes;
    }

    /// <summary>Reads what stands first in some bytes. Throws <see cref="InvalidDataException"/> for anything else.</summary>
    public static BackupHeader Read(ReadOnlyMemory<byte> source, out int length)
    {
        var bytes = source.Span;
        length = bytes.Length < FixedBytes || !bytes.StartsWith(Mark) ? 0 : BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]);
        if (length < FixedBytes || length > bytes.Length)
            throw new InvalidDataException("It is no backup of a group, or of a newer version of Akka.Smr, or it ends too early.");
        var snapshot = ReadSnapshot(source[FixedBytes..length]);
        var last = BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]);
        if (last < snapshot.Id.Index.Value)
            throw new InvalidDataException("The backup ends before it begins: it is damaged.");
        if (last > MaxIndex)
            throw new InvalidDataException($"The backup is damaged: its last index is {last}, and the limit is {MaxIndex}.");
        return new BackupHeader(snapshot, new LogIndex(last), BinaryPrimitives.ReadInt64LittleEndian(bytes[20..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[28..]));
    }

    /// <summary>Reads the header of a file. What is wrong with the file is an <see cref="IOException"/> or <see cref="InvalidDataException"/>.</summary>
    public static BackupHeader ReadFile(string path)
    {
        using var file = File.OpenRead(path);
        var bytes = new byte[Math.Min(MostBytes, file.Length)];
        file.ReadExactly(bytes);
        return Read(bytes, out _);
    }

    private static SnapshotMeta ReadSnapshot(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return Serialization.Proto.Snapshot.Parser.Read(bytes).ToCore();
        }
        catch (SerializationException malformed)
        {
            throw new InvalidDataException($"The backup's header is damaged, or a newer version wrote it. {malformed.Message}", malformed);
        }
    }
}
