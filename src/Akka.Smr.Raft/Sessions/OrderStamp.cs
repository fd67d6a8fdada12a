using System.Buffers.Binary;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// A command's place among those of its sender, for the <see cref="SenderTable"/>. The sender stamps each attempt anew. The default value
/// means that the command has no order.
/// </summary>
/// <param name="Sender">The sender's random id.</param>
/// <param name="Lane">Only the commands of one lane are ordered: those of one entity, or all of a group.</param>
/// <param name="Number">Grows with each command of the sender, across all lanes and sessions. It is at least one.</param>
/// <param name="After">The number of the last earlier command of the lane that has no result yet; zero for none.</param>
/// <param name="Floor">All commands of the sender up to this number have their results, and are never sent again.</param>
/// <param name="Epoch">The last <see cref="SenderTable.EpochOf"/> that the sender was told.</param>
internal readonly record struct OrderStamp(long Sender, uint Lane, long Number, long After, long Floor, long Epoch)
{
    /// <summary>The size of a buffer that can hold any stamp.</summary>
    public const int MaxBytes = sizeof(long) + (5 * Varint.MaxBytes);

    /// <summary>True if the command has no order.</summary>
    public bool IsNone => Number == 0;

    /// <summary>Writes the stamp at an offset, and advances the offset.</summary>
    public void Write(Span<byte> destination, ref int offset)
    {
        BinaryPrimitives.WriteInt64LittleEndian(destination[offset..], Sender);
        offset += sizeof(long);
        Varint.Write(destination, ref offset, Lane);
        Varint.Write(destination, ref offset, Number);
        Varint.Write(destination, ref offset, Number - After);
        Varint.Write(destination, ref offset, Number - Floor);
        Varint.Write(destination, ref offset, Epoch);
    }

    /// <summary>Reads a stamp at an offset, and advances the offset. Returns false if the bytes are not a valid stamp.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int offset, out OrderStamp stamp)
    {
        stamp = default;
        if (!BinaryPrimitives.TryReadInt64LittleEndian(source[offset..], out var sender))
            return false;
        offset += sizeof(long);
        if (!Varint.TryRead(source, ref offset, out var lane) || lane is < 0 or > uint.MaxValue
            || !Varint.TryRead(source, ref offset, out var number)
            || !Varint.TryRead(source, ref offset, out var toAfter) || toAfter < 1 || toAfter > number
            || !Varint.TryRead(source, ref offset, out var toFloor) || toFloor < 1 || toFloor > number
            || !Varint.TryRead(source, ref offset, out var epoch))
            return false;
        stamp = new OrderStamp(sender, (uint)lane, number, number - toAfter, number - toFloor, epoch);
        return true;
    }
}
