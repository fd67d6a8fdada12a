using System.Buffers.Binary;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The position of a client that reads a backup from a replica. It is returned with each part and sent back with the next request, so a
/// request can be repeated. Only the replica that issued a cursor reads it.
/// </summary>
/// <param name="Pin">The replica's number for the backup's pinned data.</param>
/// <param name="Stage">The kind of data that is read next.</param>
/// <param name="Item">The next snapshot piece, entry or chunk, counted from zero.</param>
/// <param name="Offset">The next byte of that chunk.</param>
internal sealed record BackupCursor(long Pin, BackupStage Stage, int Item = 0, int Offset = 0)
{
    private const int Bytes = sizeof(long) + 1 + (2 * sizeof(int));

    /// <summary>A special cursor that starts a backup of the replica's local data, even if that is stale.</summary>
    public static ReadOnlyMemory<byte> StartFromLocalState { get; } = new byte[] { 1 };

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Pin);
        bytes[8] = (byte)Stage;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(9), Item);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(13), Offset);
        return bytes;
    }

    /// <summary>Returns null for bytes that <see cref="Encode"/> did not write.</summary>
    public static BackupCursor? TryDecode(ReadOnlyMemory<byte> source)
    {
        var bytes = source.Span;
        if (bytes.Length != Bytes || bytes[8] > (byte)BackupStage.Receipts)
            return null;
        var (item, offset) = (BinaryPrimitives.ReadInt32LittleEndian(bytes[9..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[13..]));
        return item < 0 || offset < 0
            ? null
            : new BackupCursor(BinaryPrimitives.ReadInt64LittleEndian(bytes), (BackupStage)bytes[8], item, offset);
    }
}

/// <summary>The kinds of data in a backup, in the order in which a replica delivers them.</summary>
internal enum BackupStage : byte
{
    Snapshot = 0,
    Log = 1,
    Events = 2,
    Tables = 3,

    /// <summary>No other stage leads here, because a caller of version 1.1.0 would take these parts for tables.</summary>
    Receipts = 4,
}
