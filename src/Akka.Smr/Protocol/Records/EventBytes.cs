using System.Buffers.Binary;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// Events as bytes, one behind the other, in chunks, in snapshots and on the wire: of each the length of its payload (int32), the wall clock of
/// the leader that logged its command (int64), and the payload, a <see cref="Serialization.UserPayload"/>. All is little-endian. Their sequences
/// follow from that of the first.
/// </summary>
internal static class EventBytes
{
    private const int HeadBytes = sizeof(int) + sizeof(long);

    /// <summary>The largest payload of an event.</summary>
    public const int MostPayload = OpenChunk.MostBytes - HeadBytes;

    public static int SizeOf(int payloadBytes) => HeadBytes + payloadBytes;

    public static void Write(Span<byte> destination, ReadOnlySpan<byte> payload, long utcTicks)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination, payload.Length);
        BinaryPrimitives.WriteInt64LittleEndian(destination[sizeof(int)..], utcTicks);
        payload.CopyTo(destination[HeadBytes..]);
    }

    /// <summary>Takes the first event off; false if there is none. Throws <see cref="InvalidDataException"/> for bytes that are no events.</summary>
    public static bool TryRead(ref ReadOnlyMemory<byte> events, out long utcTicks, out ReadOnlyMemory<byte> payload)
    {
        (utcTicks, payload) = (0, default);
        if (events.IsEmpty)
            return false;
        var bytes = events.Span;
        var length = bytes.Length < HeadBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(bytes);
        if (length < 0 || length > bytes.Length - HeadBytes)
            throw new InvalidDataException("The events end too early.");
        utcTicks = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(int)..]);
        payload = events.Slice(HeadBytes, length);
        events = events[(HeadBytes + length)..];
        return true;
    }

    /// <summary>How many there are.</summary>
    public static int Count(ReadOnlyMemory<byte> events)
    {
        var count = 0;
        while (TryRead(ref events, out _, out _))
            count++;
        return count;
    }

    /// <summary>Passes over some events, and takes as many of the next as fit so many bytes, at least one.</summary>
    public static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> events, long skip, int mostBytes)
    {
        while (skip-- > 0 && TryRead(ref events, out _, out _))
        {
            // It was asked for earlier.
        }

        var rest = events;
        var taken = 0;
        while (TryRead(ref rest, out _, out _) && (taken == 0 || events.Length - rest.Length <= mostBytes))
            taken = events.Length - rest.Length;
        return events[..taken];
    }
}
