using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// Encodes all kinds of <see cref="AggregateEnvelope"/> as protocol buffers. See <c>AggregateEnvelope</c> in <c>aggregates.proto</c>.
/// </summary>
internal readonly struct AggregateEnvelopeCodec
{
    private const int ExpectedHeaderBytes = 64;
    private const int MarkField = 1230;
    private const int OrderedField = 1240;

    /// <summary>Decodes an envelope.</summary>
    public AggregateEnvelopeCodec(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var reader = new ProtoReader(bytes);
        var mark = ReadOnlyMemory<byte>.Empty;
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    Id = reader.String();
                    break;
                case 2:
                    Payload = reader.Bytes();
                    break;
                case 3:
                    Key = reader.String();
                    break;
                case 4:
                    IsPeriodic = reader.Bool();
                    break;
                case 5:
                    CreatedAtIndex = reader.Count();
                    break;
                case 330:
                    RequestKey = RequestKey.Read(reader.Message());
                    break;
                case 650:
                    RouteIndex = reader.Count();
                    break;
                case 820:
                    Outline = reader.Bytes();
                    break;
                case 821:
                    Doubts = reader.Bytes();
                    break;
                case 822:
                    StartState = reader.Bytes();
                    break;
                case CallMetadata.Field:
                    Metadata = CallMetadata.Read(reader.Bytes());
                    break;
                case 1101:
                    IfVersion = ReadVersion(reader.Message());
                    break;
                case 1102:
                    WantsVersion = reader.Bool();
                    break;
                case OrderedField:
                    IsOrdered = reader.Bool();
                    break;
                case 1250:
                    RetriesException = reader.Bool();
                    break;
                case 1451:
                    PredatesRestore = reader.Bool();
                    break;
                case GroupPositionCodec.Field:
                    Cause = GroupPositionCodec.Read(reader.Message());
                    break;
                case MarkField:
                    mark = reader.Bytes();
                    break;
            }
        }

        if (Id.Length == 0)
            throw ProtoReader.Malformed("an aggregate has no id");
        Message = EntityMessages.DecodeNested(serialization, Payload, mark) ?? throw ProtoReader.Malformed("a message is missing");
    }

    public string Id { get; } = "";

    public object Message { get; }

    public ReadOnlyMemory<byte> Payload { get; }

    public string Key { get; } = "";

    public RequestKey? RequestKey { get; }

    public long? RouteIndex { get; }

    public bool IsPeriodic { get; }

    public long CreatedAtIndex { get; }

    public ReadOnlyMemory<byte> Outline { get; }

    public ReadOnlyMemory<byte> Doubts { get; }

    public ReadOnlyMemory<byte> StartState { get; }

    public IReadOnlyDictionary<string, string>? Metadata { get; }

    public AggregateVersion? IfVersion { get; }

    public bool WantsVersion { get; }

    public bool IsOrdered { get; }

    public bool RetriesException { get; }

    public bool PredatesRestore { get; }

    public GroupPosition? Cause { get; }

    public static byte[] Write(AggregateEnvelope envelope, Akka.Serialization.Serialization serialization)
    {
        var message = EntityMessages.EncodeNested(serialization, envelope.Message);
        var writer = new ProtoWriter(ExpectedHeaderBytes + message.Length);
        writer.String(1, envelope.Id);
        writer.Bytes(2, message);
        if (envelope is AggregateTimer timer)
        {
            writer.String(3, timer.Key);
            writer.Bool(4, timer.IsPeriodic);
        }

        (envelope as AggregateCommand)?.Key?.Write(ref writer, 330);
        writer.String(3, (envelope as AggregateEffect)?.Key);
        writer.Int64(5, (envelope as AggregateEffect)?.CreatedAtIndex ?? (envelope as AggregateEffectResult)?.CreatedAtIndex ?? 0);
        if (envelope is AggregateCommand { RouteIndex: { } routeIndex })
            writer.Present(650, (ulong)routeIndex);
        if (envelope is EventSample sample)
        {
            writer.Bytes(820, sample.Outline.Span);
            writer.Bytes(821, sample.Doubts.Span);
            writer.Bytes(822, sample.StartState.Span);
        }

        CallMetadata.Write(ref writer, envelope.Metadata);
        if (envelope is AggregateCommand { Call.IfVersion: { } expected })
        {
            var start = writer.Begin(1101);
            writer.Int64(1, expected.Incarnation);
            writer.Int64(2, expected.Sequence);
            writer.End(start);
        }

        writer.Bool(1102, envelope is AggregateQuery { WantsVersion: true });
        writer.Bytes(MarkField, EntityMessages.MarkOf(serialization, envelope.Message, message));
        writer.Bool(OrderedField, envelope is AggregateEffect { IsOrdered: true });
        writer.Bool(1250, envelope is AggregateCommand { Call.RetriesException: true });
        GroupPositionCodec.Write(ref writer, envelope.Cause);
        writer.Bool(1451, envelope is AggregateCommand { Call.PredatesRestore: true });
        return writer.ToArray();
    }

    /// <summary>
    /// Returns the slice of the aggregate that a <see cref="UserPayload"/> addresses, without deserializing the inner message; null if the
    /// payload is not an envelope.
    /// </summary>
    public static int? SliceOf(ReadOnlyMemory<byte> payload) => Find(payload, 1) is { IsEmpty: false } id ? Slices.Of(id.Span) : null;

    /// <summary>Returns a hash of the properties that a timer's message fills; zero if it fills none.</summary>
    public static ulong VariantOf(ReadOnlyMemory<byte> payload) =>
        Find(payload, MarkField) is { IsEmpty: false } mark ? Fnv.Hash64(mark.Span) : 0;

    /// <summary>Returns the <see cref="AggregateCommand.RouteIndex"/> of a payload that has a slice.</summary>
    public static long? RouteIndexOf(ReadOnlyMemory<byte> payload)
    {
        try
        {
            for (var reader = new ProtoReader(payload[UserPayload.HeadOf(payload.Span).Length..]); reader.Next();)
            {
                if (reader.Field == 650)
                    return reader.Count();
            }
        }
        catch (SerializationException)
        {
            // The error is reported when the whole payload is deserialized.
        }

        return null;
    }

    /// <summary>Returns the aggregate that has started an effect, without deserializing the effect's message.</summary>
    public static (string Id, long CreatedAtIndex) OwnerOf(ReadOnlyMemory<byte> effect)
    {
        var (id, createdAtIndex) = ("", 0L);
        for (var reader = new ProtoReader(effect[UserPayload.HeadOf(effect.Span).Length..]); reader.Next();)
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 5)
                createdAtIndex = reader.Count();
        }

        return (id, createdAtIndex);
    }

    /// <summary>Returns the id of an ordered effect's aggregate, without deserializing its message; null if it is not ordered.</summary>
    public static string? OrderOf(ReadOnlyMemory<byte> effect)
    {
        for (var reader = new ProtoReader(effect[UserPayload.HeadOf(effect.Span).Length..]); reader.Next();)
        {
            if (reader.Field == OrderedField && reader.Bool())
                return OwnerOf(effect).Id;
        }

        return null;
    }

    /// <summary>Returns an effect's payload with the given idempotency key added, unless it already has one.</summary>
    public static byte[] KeepKey(ReadOnlyMemory<byte> payload, string key)
    {
        var writer = new ProtoWriter(ExpectedHeaderBytes);
        if (Find(payload, 3).IsEmpty)
            writer.String(3, key);
        return [.. payload.Span, .. writer.ToArray()];
    }

    /// <summary>Returns an effect's payload whose aggregate expects no result. The last value of a field counts.</summary>
    public static byte[] Disown(ReadOnlySpan<byte> effect)
    {
        var writer = new ProtoWriter(ExpectedHeaderBytes);
        writer.Present(5, 0);
        return [.. effect, .. writer.ToArray()];
    }

    /// <summary>Returns a field of a payload of the aggregate serializer; empty if there is none.</summary>
    public static ReadOnlyMemory<byte> Find(ReadOnlyMemory<byte> payload, int field)
    {
        var head = UserPayload.HeadOf(payload.Span);
        if (head.Length <= sizeof(int) || BinaryPrimitives.ReadInt32LittleEndian(head[1..]) != AggregateSerializer.Id)
            return default;
        try
        {
            for (var reader = new ProtoReader(payload[head.Length..]); reader.Next();)
            {
                if (reader.Field == field)
                    return reader.Bytes();
            }
        }
        catch (SerializationException)
        {
            // The error is reported when the whole payload is deserialized.
        }

        return default;
    }

    private static AggregateVersion ReadVersion(ProtoReader reader)
    {
        var version = AggregateVersion.None;
        while (reader.Next())
        {
            if (reader.Field == 1)
                version = version with { Incarnation = reader.Int64() };
            else if (reader.Field == 2)
                version = version with { Sequence = reader.Int64() };
        }

        return version;
    }
}
