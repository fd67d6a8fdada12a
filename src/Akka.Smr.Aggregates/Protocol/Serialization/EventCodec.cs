using System.Runtime.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// Events of aggregates as protocol buffers:
/// <code>
/// message AggregateEvent {
///   string aggregate_id = 1;
///   uint64 sequence = 2;
///   bytes event = 3;            // a UserPayload
///   fixed64 utc_ticks = 4;
///   repeated string tags = 5;
///   bool is_last = 6;
///   repeated FeedPlace follows = 7;
/// }
/// message FeedPlace { uint32 shard = 1; uint64 offset = 2; }
/// </code>
/// </summary>
internal static class EventCodec
{
    private const int ExpectedHeaderBytes = 96;

    private static readonly byte[] PayloadHead = UserPayload.HeadFor(AggregateSerializer.Id, AggregateSerializer.Event);

    public static byte[] Write(AggregateEvent @event, Akka.Serialization.Serialization serialization) =>
        Write(head: [], UserPayload.Encode(serialization, @event.Event, PayloadUse.Request, PayloadFormatVersion.Second), @event);

    /// <summary>Returns the <see cref="UserPayload"/> of an event whose user's event is already serialized as the given body.</summary>
    public static byte[] WritePayload(ReadOnlySpan<byte> body, AggregateEvent @event) => Write(PayloadHead, body, @event);

    private static byte[] Write(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, AggregateEvent @event)
    {
        var writer = new ProtoWriter(ExpectedHeaderBytes + body.Length);
        writer.String(1, @event.AggregateId);
        writer.Int64(2, @event.Sequence);
        writer.Bytes(3, body);
        writer.Fixed64(4, @event.At.UtcTicks);
        for (var i = 0; i < @event.Tags.Count; i++)
            writer.String(5, @event.Tags[i]);
        writer.Bool(6, @event.IsLast);
        foreach (var position in @event.Follows)
        {
            var start = writer.Begin(7);
            writer.Int64(1, position.Shard);
            writer.Int64(2, position.Offset);
            writer.End(start);
        }

        byte[] bytes = [.. head, .. writer.Written];
        writer.ReleaseBuffer();
        return bytes;
    }

    public static AggregateEvent Read(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var (id, sequence, body, utcTicks, isLast) = ("", 0L, ReadOnlyMemory<byte>.Empty, 0UL, false);
        List<string>? tags = null;
        List<ShardFeedOffset>? follows = null;
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    id = reader.String();
                    break;
                case 2:
                    sequence = reader.Count();
                    break;
                case 3:
                    body = reader.Bytes();
                    break;
                case 4:
                    utcTicks = reader.Fixed64();
                    break;
                case 5:
                    (tags ??= []).Add(reader.String());
                    break;
                case 6:
                    isLast = reader.Bool();
                    break;
                case 7:
                    (follows ??= []).Add(ReadOffset(reader.Message()));
                    break;
            }
        }

        if (utcTicks > (ulong)DateTime.MaxValue.Ticks)
            throw ProtoReader.Malformed("an event has an invalid timestamp");
        var @event = Decode(body, id, sequence, serialization);
        return new AggregateEvent(id, sequence, @event)
        {
            At = new DateTimeOffset((long)utcTicks, TimeSpan.Zero),
            Tags = tags ?? (IReadOnlyList<string>)[],
            IsLast = isLast,
            Follows = follows?.ToArray() ?? [],
        };
    }

    /// <summary>Returns the user's event inside a published one, without deserializing it.</summary>
    public static ReadOnlyMemory<byte> BodyOf(ReadOnlyMemory<byte> published) => AggregateEnvelopeCodec.Find(published, 3);

    /// <summary>Converts an event to its current type.</summary>
    public static object Upcast(object @event)
    {
        while (@event is IFormerEvent former)
            @event = former.Today()
                ?? throw new InvalidOperationException($"{former.GetType()} was upgraded to null instead of a current event.");
        return @event;
    }

    private static object Decode(ReadOnlyMemory<byte> body, string id, long sequence, Akka.Serialization.Serialization serialization)
    {
        try
        {
            return Upcast(UserPayload.Decode(serialization, body) ?? throw ProtoReader.Malformed("an event is missing"));
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            var message = $"Event {sequence} of aggregate \"{id}\" cannot be deserialized: {cause.Message}";
            throw EventTypeName.Attach(new SerializationException(message, cause), body);
        }
    }

    private static ShardFeedOffset ReadOffset(ProtoReader reader)
    {
        var position = default(ShardFeedOffset);
        while (reader.Next())
        {
            if (reader.Field == 1)
                position = position with { Shard = reader.Small(int.MaxValue) };
            else if (reader.Field == 2)
                position = position with { Offset = reader.Count() };
        }

        return position;
    }
}
