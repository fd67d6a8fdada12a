using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Tests.Schemas;

/// <summary>The fields that link an aggregate's events. The event of each sample is at offset 100 of shard 1.</summary>
internal static class LinkSamples
{
    private static readonly ShardFeedOffset At = new(1, 100);

    public static IEnumerable<CodecSample> All(Akka.Serialization.Serialization serialization)
    {
        yield return Of(new EventLinks(2, new(1, 97), new(1, 96)), "'incarnation': 2, 'previous_distance': 3, 'previous_end_distance': 4");
        yield return Of(
            new EventLinks(2, new(3, 4), new(5, 6)),
            "'incarnation': 2, 'previous': { 'shard': 3, 'offset': 4 }, 'previous_end': { 'shard': 5, 'offset': 6 }");
        yield return Of(new EventLinks(2, default, default) { StartId = 7 }, "'incarnation': 2, 'start_state': 7");
        yield return CodecSample.Of(
            "ShardPart", new ShardPart([]) { StartStates = [new(7, 2, 3, [1])] }, PartCodec.Write, static bytes => PartCodec.Read(bytes),
            "'start_states': [{ 'id': 7, 'version': 2, 'since_utc_ticks': 3, 'state': 'AQ==' }]");
        yield return CodecSample.Of(
            "ShardPart", new ShardPart([]) { BucketEnds = [new(7, At)] }, PartCodec.Write, static bytes => PartCodec.Read(bytes),
            "'bucket_ends': [{ 'bucket': 7, 'last_event': { 'shard': 1, 'offset': 100 } }]");

        var codec = new AggregateRecordCodec(serialization, new AggregateDefinition(typeof(byte[]), null));
        var record = new AggregateRecord(2, default, new byte[] { 1 }) { LastEvent = At };
        var state = Proto.AggregateRecord.Parser.ParseFrom(codec.Write(record)).State.ToBase64();
        yield return CodecSample.Of(
            "AggregateRecord", record, codec.Write, bytes => codec.Read(bytes) with { Bytes = null },
            $"'sequence': 2, 'state': '{state}', 'last_event': {{ 'shard': 1, 'offset': 100 }}");
    }

    private static CodecSample Of(EventLinks links, string fields) =>
        CodecSample.Of("AggregateEvent", links, static value => value.AppendTo([], At), Read, fields);

    private static EventLinks Read(byte[] bytes)
    {
        var links = default(EventLinks);
        for (var reader = new ProtoReader(bytes); reader.Next();)
            links = links.With(ref reader, At);
        return links;
    }
}
