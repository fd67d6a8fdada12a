using System.Runtime.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Events of aggregates as protocol buffers. See <c>AggregateEvent</c> in <c>aggregates.proto</c>.</summary>
internal static class EventCodec
{
    private const int ExpectedHeaderBytes = 96;

    private static readonly byte[] PayloadHead = UserPayload.HeadFor(AggregateSerializer.Id, AggregateSerializer.Event);

    public static byte[] Write(AggregateEvent @event, Akka.Serialization.Serialization serialization) => Write(
        head: [],
        (@event.Event as SerializedEvent)?.Body ?? EntityMessages.EncodeContent(serialization, @event.Event),
        @event);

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
        WriteFollows(ref writer, @event.Follows);
        writer.Int64(EventLinks.IncarnationField, @event.Incarnation);
        writer.Fixed64(EventLinks.StartField, @event.StartId);
        writer.String(14, @event.TransactionId);
        writer.Fixed64(15, @event.Stamp);
        writer.Int64(420, @event.MissingBefore);
        CallMetadata.Write(ref writer, @event.Metadata);
        byte[] bytes = [.. head, .. writer.Written];
        writer.ReleaseBuffer();
        return bytes;
    }

    /// <summary>Returns a published event with the id and stamp of its transaction, and with other positions in earlier feeds.</summary>
    /// <remarks>A lock may have moved to a shard below <see cref="Feature.TypedCalls"/>, where version 1.3.0 drops metadata.</remarks>
    public static byte[] InTransaction(
        ReadOnlyMemory<byte> published, string transaction, long stamp, IReadOnlyList<ShardFeedOffset> follows, bool keepsMetadata)
    {
        var head = UserPayload.HeadOf(published.Span);
        var writer = new ProtoWriter(ExpectedHeaderBytes + published.Length);
        for (var reader = new ProtoReader(published[head.Length..]); reader.Next();)
        {
            if (reader.Field is 1 or 3 or 5 || (reader.Field == CallMetadata.Field && keepsMetadata))
                writer.Bytes(reader.Field, reader.Bytes().Span);
            else if (reader.Field is 2 or 6 or 420)
                writer.UInt64(reader.Field, reader.UInt64());
            else if (reader.Field == 4)
                writer.Fixed64(4, reader.Fixed64());
        }

        WriteFollows(ref writer, follows);
        writer.String(14, transaction);
        writer.Fixed64(15, stamp);
        byte[] bytes = [.. head, .. writer.Written];
        writer.ReleaseBuffer();
        return bytes;
    }

    private static void WriteFollows(ref ProtoWriter writer, IReadOnlyList<ShardFeedOffset> follows)
    {
        for (var i = 0; i < follows.Count; i++)
            WriteOffset(ref writer, 7, follows[i]);
    }

    /// <summary>Writes a <c>FeedPlace</c>, unless it has the default value.</summary>
    public static void WriteOffset(ref ProtoWriter writer, int field, ShardFeedOffset position)
    {
        if (position == default)
            return;
        var start = writer.Begin(field);
        writer.Int64(1, position.Shard);
        writer.Int64(2, position.Offset);
        writer.End(start);
    }

    /// <summary>Reads an event. Without a serialization, the user's event stays a <see cref="SerializedEvent"/>.</summary>
    public static AggregateEvent Read(ReadOnlyMemory<byte> bytes, Akka.Serialization.Serialization? serialization)
    {
        var (id, sequence, body, utcTicks, isLast) = ("", 0L, ReadOnlyMemory<byte>.Empty, 0UL, false);
        var (transaction, stamp, missing) = ((string?)null, 0L, 0L);
        var incarnation = 0L;
        var startId = 0UL;
        var metadata = CallMetadata.None;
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
                case EventLinks.IncarnationField:
                    incarnation = reader.Int64();
                    break;
                case EventLinks.StartField:
                    startId = reader.Fixed64();
                    break;
                case 14:
                    transaction = reader.String();
                    break;
                case 15:
                    stamp = (long)reader.Fixed64();
                    break;
                case 420:
                    missing = reader.Count();
                    break;
                case CallMetadata.Field:
                    metadata = CallMetadata.Read(reader.Bytes());
                    break;
            }
        }

        if (utcTicks > (ulong)DateTime.MaxValue.Ticks)
            throw ProtoReader.Malformed("an event has an invalid timestamp");
        var isStub = body.IsEmpty && sequence > 0;
        var @event = serialization is null || isStub
            ? new SerializedEvent(body.ToArray())
            : Decode(body, id, sequence, serialization);
        return new AggregateEvent(id, sequence, @event)
        {
            At = new DateTimeOffset((long)utcTicks, TimeSpan.Zero),
            Tags = tags ?? (IReadOnlyList<string>)[],
            IsLast = isLast,
            Incarnation = incarnation,
            StartId = startId,
            TransactionId = transaction,
            Stamp = stamp,
            MissingBefore = missing,
            Metadata = metadata,
            Follows = follows?.ToArray() ?? [],
        };
    }

    /// <summary>Returns the user's event inside a published one, without deserializing it.</summary>
    public static ReadOnlyMemory<byte> BodyOf(ReadOnlyMemory<byte> published) => AggregateEnvelopeCodec.Find(published, 3);

    /// <summary>Returns true if a published event is an <see cref="AggregateErased"/>.</summary>
    public static bool IsErasure(ReadOnlyMemory<byte> published) => FeedEvent.IsErasureBody(BodyOf(published).Span);

    /// <summary>Returns true for the stub that a purge has left of an event.</summary>
    public static bool IsStub(AggregateEvent happened) => happened.Event is SerializedEvent { Body: [] };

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
            var message = $"Event {sequence} of aggregate \"{Identifiers.OnOneLine(id)}\" cannot be deserialized: {cause.Message}";
            throw EventTypeName.Attach(new SerializationException(message, cause), body);
        }
    }

    public static ShardFeedOffset ReadOffset(ProtoReader reader)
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

/// <summary>Stands for a user's event that was not deserialized.</summary>
internal sealed record SerializedEvent(byte[] Body);
