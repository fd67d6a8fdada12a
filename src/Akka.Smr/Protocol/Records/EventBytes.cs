using System.Buffers.Binary;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The encoding of consecutive events in chunks, in snapshots and on the wire. Each event is the length of its payload (int32), the
/// wall-clock time of the leader that logged its command (int64), and the payload, a <see cref="Values.Payloads.UserPayload"/>. Numbers are
/// little-endian. Sequence numbers are derived from that of the first event.
/// </summary>
internal static class EventBytes
{
    private const int HeadBytes = sizeof(int) + sizeof(long);

    /// <summary>The largest payload of an event.</summary>
    public const int MaxPayloadBytes = OpenChunk.MaxBytes - HeadBytes;

    public static int SizeOf(int payloadBytes) => HeadBytes + payloadBytes;

    public static void Write(Span<byte> destination, ReadOnlySpan<byte> payload, long utcTicks)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination, payload.Length);
        BinaryPrimitives.WriteInt64LittleEndian(destination[sizeof(int)..], utcTicks);
        payload.CopyTo(destination[HeadBytes..]);
    }

    /// <summary>
    /// Reads the first event and advances past it. Returns false if there is none. Throws <see cref="InvalidDataException"/> for malformed
    /// bytes.
    /// </summary>
    public static bool TryRead(ref ReadOnlyMemory<byte> events, out long utcTicks, out ReadOnlyMemory<byte> payload)
    {
        (utcTicks, payload) = (0, default);
        if (events.IsEmpty)
            return false;
        var bytes = events.Span;
        if (!TryReadLength(bytes, out var length))
            throw new InvalidDataException("The event data is truncated.");
        utcTicks = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(int)..]);
        payload = events.Slice(HeadBytes, length);
        events = events[(HeadBytes + length)..];
        return true;
    }

    /// <summary>Returns the events with each payload in its <see cref="ComparisonForm"/>. Malformed bytes are kept.</summary>
    public static ReadOnlySpan<byte> Compared(ReadOnlySpan<byte> events)
    {
        var (read, written, result) = (0, 0, default(byte[]));
        while (TryReadLength(events[read..], out var length))
        {
            var payload = ComparisonForm.Of(events.Slice(read + HeadBytes, length));
            if (payload.Length < length)
                result ??= events.ToArray();
            if (result is not null)
                Write(result.AsSpan(written), payload, BinaryPrimitives.ReadInt64LittleEndian(events[(read + sizeof(int))..]));
            (read, written) = (read + SizeOf(length), written + SizeOf(payload.Length));
        }

        return result is null || read < events.Length ? events : result.AsSpan(0, written);
    }

    /// <summary>Returns the events with the bytes of each payload in ascending order. Malformed bytes are kept.</summary>
    public static byte[] WithSortedBytes(ReadOnlySpan<byte> events)
    {
        var result = events.ToArray();
        for (var rest = result.AsSpan(); TryReadLength(rest, out var length); rest = rest[SizeOf(length)..])
            rest.Slice(HeadBytes, length).Sort();
        return result;
    }

    /// <summary>Counts the events.</summary>
    public static int Count(ReadOnlyMemory<byte> events)
    {
        var count = 0;
        while (TryRead(ref events, out _, out _))
            count++;
        return count;
    }

    /// <summary>Skips some events and returns as many of the following ones as fit in the size limit, but at least one.</summary>
    public static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> events, long skip, int maxBytes)
    {
        while (skip-- > 0 && TryRead(ref events, out _, out _))
        {
            // Skip an event that was requested earlier.
        }

        var rest = events;
        var taken = 0;
        while (TryRead(ref rest, out _, out _) && (taken == 0 || events.Length - rest.Length <= maxBytes))
            taken = events.Length - rest.Length;
        return events[..taken];
    }

    private static bool TryReadLength(ReadOnlySpan<byte> events, out int length)
    {
        length = events.Length < HeadBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(events);
        return length >= 0 && length <= events.Length - HeadBytes;
    }
}
