using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>An event in the bytes that its shard has published, with the fields that a search needs.</summary>
internal sealed class FeedEvent
{
    private static readonly byte[] ErasureHead = UserPayload.HeadFor(PlanSerializer.Id, PlanSerializer.ErasedManifest);

    /// <summary>Reads the fields. It copies no bytes.</summary>
    /// <param name="at">The event's position.</param>
    /// <param name="timestamp">The time in its header.</param>
    /// <param name="payload">Its <see cref="UserPayload"/>.</param>
    public FeedEvent(ShardFeedOffset at, long timestamp, ReadOnlyMemory<byte> payload)
    {
        At = at;
        Timestamp = timestamp;
        Fields = FieldsOf(payload);
        for (var reader = new ProtoReader(Fields); reader.Next();)
        {
            switch (reader.Field)
            {
                case 2:
                    Sequence = reader.Count();
                    break;
                case 3:
                    Body = reader.Bytes();
                    break;
                case 4:
                    UtcTicks = (long)reader.Fixed64();
                    break;
                case 6:
                    IsLast = reader.Bool();
                    break;
                case 7:
                    EarlierOffsets += EventCodec.ReadOffset(reader.Message()).Offset;
                    break;
                case 420:
                    MissingBefore = reader.Count();
                    break;
                default:
                    Links = Links.With(ref reader, at);
                    break;
            }
        }
    }

    public ShardFeedOffset At { get; }

    public long Timestamp { get; }

    /// <summary>The input for <see cref="EventCodec.Read"/>.</summary>
    public ReadOnlyMemory<byte> Fields { get; }

    public long Sequence { get; }

    /// <summary>The user's event; empty if a purge has removed it.</summary>
    public ReadOnlyMemory<byte> Body { get; }

    /// <summary>See <see cref="AggregateEvent.At"/>.</summary>
    public long UtcTicks { get; }

    public bool IsLast { get; }

    /// <summary>The sum of the offsets in <see cref="AggregateEvent.Follows"/>. It changes whenever the slice moves.</summary>
    public long EarlierOffsets { get; }

    public long MissingBefore { get; }

    public EventLinks Links { get; }

    public bool HasLinks => Links.Incarnation != 0;

    public bool IsErasure => IsLast && IsErasureBody(Body.Span);

    public string Id => Encoding.UTF8.GetString(IdIn(Fields));

    /// <summary>Returns true if the bytes of a user's event are an <see cref="AggregateErased"/>.</summary>
    public static bool IsErasureBody(ReadOnlySpan<byte> body) =>
        UserPayload.HeadOf(body) is [_, .. var head] && head.SequenceEqual(ErasureHead.AsSpan(1));

    public static ReadOnlyMemory<byte> FieldsOf(ReadOnlyMemory<byte> payload) => payload[UserPayload.HeadOf(payload.Span).Length..];

    /// <summary>Returns the aggregate's id in UTF-8, which is the first field.</summary>
    public static ReadOnlySpan<byte> IdIn(ReadOnlyMemory<byte> fields)
    {
        var reader = new ProtoReader(fields);
        return reader.Next() && reader.Field == 1 ? reader.Bytes().Span : default;
    }

    /// <summary>Returns <see cref="HasLinks"/> without reading the other fields.</summary>
    public static bool AreLinked(ReadOnlyMemory<byte> fields)
    {
        for (var reader = new ProtoReader(fields); reader.Next();)
        {
            if (reader.Field == EventLinks.IncarnationField)
                return true;
        }

        return false;
    }
}
