using Akka.Smr.Topics.Kafka.Tests.Support;
using Confluent.Kafka;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>Writes and reads with Confluent.Kafka.</summary>
public sealed class RecordTests(KafkaNode node) : IClassFixture<KafkaNode>
{
    [Theory]
    [InlineData("none")]
    [InlineData("gzip")]
    [InlineData("snappy")]
    [InlineData("lz4")]
    [InlineData("zstd")]
    public async Task Records_of_each_codec_are_stored_compressed_and_keep_all_their_fields(string codec)
    {
        var topic = await node.NewTopic();
        var messages = Enumerable.Range(0, 300).Select(static i => new Message<string?, string?>
        {
            Key = i % 7 == 0 ? null : $"k{i}",
            Value = i == 5 ? null : new string('v', i == 9 ? 900_000 : i),
            Timestamp = new Timestamp(1000 + i, TimestampType.CreateTime),
            Headers = [new Header("trace", [(byte)i]), new Header("none", null)],
        }).ToList();
        using var producer = Producer(node.Server, $"compression.type={codec}");

        var sent = await Task.WhenAll(messages.Select(message => producer.ProduceAsync(topic, message)));

        Assert.Equal(Enumerable.Range(0, 300), sent.Select(static result => (int)result.Offset.Value));
        Assert.Equal(messages.Skip(3).Select(Fields), ReadToEnd(node.Server, topic, from: 3).Select(static one => Fields(one.Message)));
        Assert.Equal(codec == "none", (await node.FirstPartition(topic)).Bytes > 900_000);

        static object Fields(Message<string?, string?> of) =>
            (of.Key, of.Value, of.Timestamp, of.Headers.GetLastBytes("trace")[0], of.Headers.GetLastBytes("none"));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public async Task Seek_by_time_finds_the_first_later_record_within_a_batch_with_unordered_timestamps()
    {
        var partition = new TopicPartition(await node.NewTopic(), 0);
        using var producer = Producer(node.Server, "batch.num.messages=4", "linger.ms=10000");
        await Task.WhenAll(new[] { 10, 40, 20, 50 }.Select(time => producer.ProduceAsync(partition, new() { Timestamp = At(time) })));
        using var consumer = Consumer(node.Server, "seeker").Build();

        Assert.Equal([0, 1, 3, -1], new[] { 10, 15, 41, 51 }.Select(time =>
            consumer.OffsetsForTimes([new TopicPartitionTimestamp(partition, At(time))], TimeLimit)[0].Offset.Value));

        static Timestamp At(int time) => new(time, TimestampType.CreateTime);
    }

    [Fact]
    public async Task Reader_of_a_compacted_topic_passes_gaps_and_reaches_a_last_tombstone()
    {
        var topic = await node.NewTopic(config: new() { Compact = true, RetentionMs = -1, RetentionBytes = -1 });
        using var producer = Producer(node.Server, "compression.type=lz4");
        await Task.WhenAll("aaaab".Select(key => producer.Send(topic, $"{key}", new string(key, 500))));
        var keyless = await Assert.ThrowsAnyAsync<KafkaException>(() => producer.Send(topic, null, "value"));
        await producer.Send(topic, "b", null);

        Assert.Equal(ErrorCode.InvalidRecord, keyless.Error.Code);
        await Polling.Until("compaction", () => ReadToEnd(node.Server, topic, from: 1) is [{ Offset.Value: 3 }, { Offset.Value: 5 }]);
        Assert.Null(Assert.Single(ReadToEnd(node.Server, topic, from: 4)).Message.Value);
    }

    [Fact]
    public async Task Unknown_topic_is_created_only_if_the_listener_allows_it()
    {
        using var refused = Producer(node.Server, "topic.metadata.propagation.max.ms=1");
        var failure = await Assert.ThrowsAnyAsync<KafkaException>(() => refused.Send("new", "key", "value"));
        Assert.Equal(ErrorCode.UnknownTopicOrPart, failure.Error.Code);
        using var creating = Producer(node.Listen("auto-create-topics = on"));
        Assert.Equal(0, (await creating.Send("new", "key", "value")).Offset.Value);
    }
}
