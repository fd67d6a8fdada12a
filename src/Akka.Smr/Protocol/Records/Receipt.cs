using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Records;

/// <summary>The kind of a receipt entry.</summary>
internal enum ReceiptKind : byte
{
    /// <summary>The leader's results for a range of entries. From here on, all commands get a receipt. The range may be empty.</summary>
    Results = 1,

    /// <summary>No more receipts follow, because the leader's settings disable them.</summary>
    End = 2,

    /// <summary>An operator has accepted the leader's changed results. The leader's state replaces that of every other member.</summary>
    Acceptance = 3,
}

/// <summary>
/// The payload of an <see cref="EntryKind.Receipt"/>: the kind (one byte), a number (int64), and one hash (uint32) for each entry of a
/// range, all little-endian. The hash is zero for an entry that ran no command.
/// </summary>
/// <param name="Kind">The kind of the receipt.</param>
/// <param name="Number">The first index of the range, or the random id of an acceptance.</param>
/// <param name="Hashes">The encoded hashes.</param>
internal readonly record struct Receipt(ReceiptKind Kind, long Number, ReadOnlyMemory<byte> Hashes)
{
    public const int HeaderBytes = 1 + sizeof(long);

    /// <summary>The last index of the range.</summary>
    public long Last => Number + (Hashes.Length / sizeof(uint)) - 1;

    public static byte[] Encode(ReceiptKind kind, long number = 0, ReadOnlySpan<uint> hashes = default)
    {
        var bytes = new byte[HeaderBytes + (hashes.Length * sizeof(uint))];
        bytes[0] = (byte)kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), number);
        for (var i = 0; i < hashes.Length; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(HeaderBytes + (i * sizeof(uint))), hashes[i]);
        return bytes;
    }

    /// <summary>Returns the receipt in an entry; null if the entry is not a valid receipt.</summary>
    public static Receipt? In(Entry entry)
    {
        var bytes = entry.Payload.Span;
        if (entry.Kind != EntryKind.Receipt || bytes.Length < HeaderBytes || (bytes.Length - HeaderBytes) % sizeof(uint) != 0
            || (ReceiptKind)bytes[0] is not (ReceiptKind.Results or ReceiptKind.End or ReceiptKind.Acceptance))
            return null;
        return new Receipt((ReceiptKind)bytes[0], BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]), entry.Payload[HeaderBytes..]);
    }

    /// <summary>Returns the receipts among these entries that hold at least one hash.</summary>
    public static List<Receipt> AllIn(ReadOnlySpan<Entry> entries)
    {
        List<Receipt> receipts = [];
        foreach (var entry in entries)
        {
            if (In(entry) is { Kind: ReceiptKind.Results, Hashes.IsEmpty: false } receipt)
                receipts.Add(receipt);
        }

        return receipts;
    }

    /// <summary>Returns the hash of an entry; null if the index is outside the range.</summary>
    public uint? HashAt(long index) => index < Number || index > Last
        ? null
        : BinaryPrimitives.ReadUInt32LittleEndian(Hashes.Span[((int)(index - Number) * sizeof(uint))..]);
}
