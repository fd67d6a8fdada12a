using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Confluent.Kafka;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

public sealed class TombstoneTests
{
    [Fact]
    public async Task Group_that_has_missed_a_tombstone_continues_and_appears_in_the_status()
    {
        await using var node = new KafkaNode();
        var topic = await node.NewTopic(config: new Protos.TopicConfig { Compact = true });
        using var producer = Producer(node.Server);
        using var tool = Consumer(node.Server, "cache").Build();
        await producer.Send(topic, "ann", "1");
        tool.Commit([new TopicPartitionOffset(topic, 0, 1)]);
        await producer.Send(topic, "ann", null);
        await producer.Send(topic, "bob", "2");
        await Polling.Until("the tombstone has expired", () => node.Gateway.Consumers.Offsets("cache"), all => all[0].HasMissedTombstones);

        using var member = Consumer(node.Server, "cache").Build();
        member.Subscribe(topic);
        Assert.Equal("bob", member.Next().Message.Key);
        Assert.Single((await ReplicatedTopics.Get(node.System).Client().Status()).Losses);
    }

    [Fact]
    public void Fetch_is_refused_once_if_a_fork_has_undone_the_compaction_under_which_it_has_read()
    {
        var (losses, position) = (new LossDetector(), new Protos.PartitionPosition { Offset = 1 });
        var batch = ByteString.CopyFrom(BatchWriter.Write([new BatchRecord(0, 0, [1], [1], [])]));
        Assert.Null(losses.Check(new(), new() { CompactedTo = 9, Batches = { batch } }));

        Assert.Contains("skipped as compacted", FetchAfterFork(), StringComparison.Ordinal);
        Assert.Null(FetchAfterFork());

        string? FetchAfterFork()
        {
            losses.Prepare(position);
            return losses.Check(position, new() { CompactedTo = 5, IsCompactionUndone = position.CompactedTo > 5 });
        }
    }
}
