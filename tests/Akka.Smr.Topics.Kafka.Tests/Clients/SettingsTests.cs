using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>Changes topic settings with Confluent.Kafka, and observes their effects.</summary>
public sealed class SettingsTests(KafkaNode node) : IClassFixture<KafkaNode>, IDisposable
{
    private readonly IAdminClient _admin = Admin(node.Server);

    private TopicsClient Native => ReplicatedTopics.Get(node.System).Client();

    [Fact]
    public async Task Settings_are_described_once_each_in_the_order_of_the_request()
    {
        using var client = new RawClient(node.Server);
        string[] keys = ["compression.type", "unknown", "retention.ms", "compression.type"];
        var request = new Messages.DescribeConfigsRequest([new((byte)ResourceType.Topic, await node.NewTopic(), keys)], false, false);

        var described = client.Ask<Messages.DescribeConfigsResponse>(request).Resources[0].Configs;
        Assert.Equal(["compression.type", "retention.ms"], described.Select(static one => one.Name));
    }

    [Fact]
    public async Task Stated_settings_are_read_back_until_they_are_deleted_or_the_native_client_replaces_them()
    {
        var topic = await NewTopic("retention.ms=604800000", "segment.jitter.ms=5", "min.insync.replicas=1");
        await Change(_admin, topic, AlterConfigOpType.Append, "cleanup.policy=compact");
        await Change(_admin, topic, AlterConfigOpType.Delete, "min.insync.replicas=");
        Assert.Equal(["cleanup.policy=delete,compact", "retention.ms=604800000", "segment.jitter.ms=5"], await Own(_admin, topic));

        await Native.Alter(topic, options: new TopicOptions { RetentionBytes = 7 });
        Assert.Equal(
            ["cleanup.policy=delete", "retention.bytes=7", "retention.ms=604800000", "segment.jitter.ms=5"], await Own(_admin, topic));

        await Native.Delete(topic);
        await Native.Create(topic, 1);
        Assert.Empty(await Own(_admin, topic));
    }

    [Fact]
    public async Task Concurrent_changes_of_different_settings_all_take_effect()
    {
        var topic = await NewTopic();
        string[] names = ["flush.ms", "retention.bytes", "retention.ms", "segment.bytes", "segment.ms"];
        var clients = Array.ConvertAll(names, _ => new RawClient(node.Server));
        foreach (var (client, name) in clients.Zip(names))
            client.Send(RawClient.Encode(new Messages.IncrementalAlterConfigsRequest([new(2, topic, [new(name, 0, "99")])], false), 0));
        foreach (var client in clients)
        {
            client.ReadFrame();
            client.Dispose();
        }

        Assert.Equal(names.Select(static name => $"{name}=99"), await Own(_admin, topic));
    }

    [Fact]
    public async Task Batch_above_the_topics_limit_is_refused_even_after_the_listeners_limit_has_risen()
    {
        var topic = await NewTopic();
        using var earlier = Admin(node.Listen("max-message-bytes = 1024"));
        await Change(earlier, topic, AlterConfigOpType.Set, "max.message.bytes=1024");
        using var producer = Producer(node.Server, "enable.idempotence=false");
        await producer.Send(topic, "key", new string('x', 900));
        var refused = await Assert.ThrowsAnyAsync<KafkaException>(() => producer.Send(topic, "key", new string('x', 1024)));
        Assert.Equal(ErrorCode.MsgSizeTooLarge, refused.Error.Code);
    }

    [Fact]
    public async Task Batches_are_stored_with_the_topics_current_codec()
    {
        var (topic, value) = (await NewTopic(), new string('x', 1000));
        using var producer = Producer(node.Server, "compression.type=gzip");
        foreach (var codec in "lz4 uncompressed snappy zstd producer".Split(' '))
        {
            await Change(_admin, topic, AlterConfigOpType.Set, $"compression.type={codec}");
            await producer.Send(topic, "key", value);
        }

        var fetched = await node.Gateway.Records.Fetch([new() { Topic = topic }], 1 << 20, 1, TimeSpan.Zero);
        Assert.Equal(
            [BatchCodec.Lz4, BatchCodec.None, BatchCodec.Snappy, BatchCodec.Zstd, BatchCodec.Gzip],
            fetched[0].Batches.Select(static batch => new RecordBatch(batch.Span).Codec));
        Assert.Equal(Enumerable.Repeat(value, 5), ReadToEnd(node.Server, topic).Select(static record => record.Message.Value));
    }

    [Theory]
    [InlineData("max.compaction.lag.ms=1")]
    [InlineData("segment.ms=1")]
    [InlineData("segment.bytes=14")]
    public async Task Append_time_replaces_the_producers_timestamps_and_survives_an_early_compaction(string early)
    {
        var topic = await NewTopic("message.timestamp.type=LogAppendTime", "cleanup.policy=compact", early);
        using var client = new RawClient(node.Server);
        var batch = BatchWriter.Write([new(0, 1, [65], [65], []), new(1, 2, [65], [66], [])]);
        var produced = client.Ask<Messages.ProduceResponse>(new Messages.ProduceRequest("", -1, 0, [new(topic, [new(0, batch)])]));
        var time = produced.Topics[0].Partitions[0].AppendTime;
        Assert.InRange(time, 3, long.MaxValue);

        await Polling.Until("compaction", () => node.FirstPartition(topic), partition => partition.Bytes < batch.Length);
        Assert.Equal(new Timestamp(time, TimestampType.LogAppendTime), Assert.Single(ReadToEnd(node.Server, topic)).Message.Timestamp);
        Assert.Equal(1, (await node.Gateway.Records.FindTime(topic, 0, time)).Offset);
    }

    public void Dispose() => _admin.Dispose();

    private static ConfigResource Resource(string topic) => new() { Type = ResourceType.Topic, Name = topic };

    private static async Task Change(IAdminClient admin, string topic, AlterConfigOpType operation, params string[] settings)
    {
        var entries = settings.Select(static setting => setting.Split('='))
            .Select(pair => new ConfigEntry { Name = pair[0], Value = pair[1], IncrementalOperation = operation });
        await admin.IncrementalAlterConfigsAsync(new() { [Resource(topic)] = [.. entries] });
    }

    private static async Task<IEnumerable<string>> Own(IAdminClient admin, string topic) =>
        (await admin.DescribeConfigsAsync([Resource(topic)]))[0].Entries.Values
            .Where(static entry => entry.Source == ConfigSource.DynamicTopicConfig).Select(static entry => $"{entry.Name}={entry.Value}")
            .Order(StringComparer.Ordinal);

    private async Task<string> NewTopic(params string[] settings)
    {
        var topic = await node.NewTopic();
        if (settings.Length > 0)
            await Change(_admin, topic, AlterConfigOpType.Set, settings);
        return topic;
    }
}
