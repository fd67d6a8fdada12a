using Akka.Smr.Aggregates.Model;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>The fields that every replica appends to an event when it publishes it. See <c>AggregateEvent</c> in the schema.</summary>
/// <param name="Incarnation">See <see cref="AggregateVersion.Incarnation"/>; zero for an event without links.</param>
/// <param name="Previous">The aggregate's previous event; the default value if there is none, or if that event has no links.</param>
/// <param name="PreviousEnd">For a last event, the previous one of the id's bucket; otherwise the default value.</param>
internal readonly record struct EventLinks(long Incarnation, ShardFeedOffset Previous, ShardFeedOffset PreviousEnd)
{
    /// <summary>The most that the fields add to an event. None has both <see cref="Previous"/> and <see cref="StartId"/>.</summary>
    public const int MaxBytes = 48;

    public const int IncarnationField = 8;

    // Each has the distance within one feed. The field after it has a position in another feed.
    public const int PreviousField = 9;
    public const int PreviousEndField = 11;

    public const int StartField = 13;

    /// <summary>For an aggregate's first event, the id among the <see cref="StartStates"/>; otherwise zero.</summary>
    public ulong StartId { get; init; }

    /// <summary>Returns the payload of an event with these fields.</summary>
    public byte[] AppendTo(ReadOnlySpan<byte> payload, ShardFeedOffset at)
    {
        var writer = new ProtoWriter(MaxBytes);
        writer.Int64(IncarnationField, Incarnation);
        Write(ref writer, PreviousField, Previous, at);
        Write(ref writer, PreviousEndField, PreviousEnd, at);
        writer.Fixed64(StartField, StartId);
        byte[] linked = [.. payload, .. writer.Written];
        writer.ReleaseBuffer();
        return linked;
    }

    /// <summary>Returns the links with the reader's current field, if it is one of them.</summary>
    public EventLinks With(ref ProtoReader reader, ShardFeedOffset at) => reader.Field switch
    {
        IncarnationField => this with { Incarnation = reader.Int64() },
        PreviousField => this with { Previous = at with { Offset = at.Offset - reader.Count() } },
        PreviousField + 1 => this with { Previous = EventCodec.ReadOffset(reader.Message()) },
        PreviousEndField => this with { PreviousEnd = at with { Offset = at.Offset - reader.Count() } },
        PreviousEndField + 1 => this with { PreviousEnd = EventCodec.ReadOffset(reader.Message()) },
        StartField => this with { StartId = reader.Fixed64() },
        _ => this,
    };

    private static void Write(ref ProtoWriter writer, int field, ShardFeedOffset target, ShardFeedOffset at)
    {
        if (target.Shard == at.Shard)
            writer.Int64(field, at.Offset - target.Offset);
        else
            EventCodec.WriteOffset(ref writer, field + 1, target);
    }
}
