using System.Buffers;
using System.Numerics;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// Replaces erased events of a shard's feed with stubs. A stub keeps the event's place, time and envelope, and lacks its body, tags and
/// metadata; see <c>AggregateEvent</c> in <c>aggregates.proto</c>. Digests of the result are stored, so the algorithm cannot change.
/// </summary>
internal static class EventStubs
{
    private const int BodyField = 3;
    private const int TagField = 5;
    private const int MetadataField = 1100;

    /// <summary>Returns the events with a stub at each position of a mask. A stub stays as it is.</summary>
    /// <param name="events">The events of a chunk, as <see cref="EventBytes"/>.</param>
    /// <param name="erased">Has the lowest bit for the first event.</param>
    public static ReadOnlyMemory<byte> Replace(ReadOnlyMemory<byte> events, BigInteger erased)
    {
        if (erased.IsZero)
            return events;
        var mask = erased.ToByteArray(isUnsigned: true);
        var result = new ArrayBufferWriter<byte>(Math.Max(events.Length, 1));
        for (var at = 0; EventBytes.TryRead(ref events, out var utcTicks, out var payload); at++)
        {
            var isErased = at / 8 < mask.Length && (mask[at / 8] & (1 << (at % 8))) != 0;
            var kept = isErased ? StubOf(payload) : payload.Span;
            var size = EventBytes.SizeOf(kept.Length);
            EventBytes.Write(result.GetSpan(size), kept, utcTicks);
            result.Advance(size);
        }

        return result.WrittenMemory;
    }

    /// <summary>Returns the mask of the stubs among the events of a shard.</summary>
    public static BigInteger In(ReadOnlyMemory<byte> events)
    {
        var stubs = BigInteger.Zero;
        for (var at = 0; EventBytes.TryRead(ref events, out _, out var payload); at++)
        {
            if (StubOf(payload).Length == payload.Length)
                stubs |= BigInteger.One << at;
        }

        return stubs;
    }

    private static ReadOnlySpan<byte> StubOf(ReadOnlyMemory<byte> payload)
    {
        var head = UserPayload.HeadOf(payload.Span);
        var stub = new ArrayBufferWriter<byte>();
        stub.Write(head);
        for (var reader = new ProtoReader(payload[head.Length..]); reader.Next();)
        {
            if (reader.Field is not (BodyField or TagField or MetadataField))
                stub.Write(reader.WholeField());
        }

        return stub.WrittenSpan;
    }
}
