using System.Collections.Concurrent;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Streams;
using Akka.Streams.Dsl;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>Runs consumer groups of Confluent.Kafka.</summary>
public sealed class GroupTests(KafkaNode node) : IClassFixture<KafkaNode>
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Native_and_Kafka_clients_place_keys_alike_and_share_one_group(bool nativeLeads)
    {
        var (topic, topics) = (await node.NewTopic(partitions: 4), ReplicatedTopics.Get(node.System).Client());
        var read = new ConcurrentBag<string?>();
        using var producer = Producer(node.Server, "partitioner=murmur2_random");
        using var consumer = Consumer(node.Server, topic).Build();
        Action[] joins =
        [
            () => consumer.Subscribe(topic),
            () => topics.Consume(topic, topic).RunForeach(one => read.Add(one.Record.KeyText), node.System.Materializer()),
        ];
        joins[nativeLeads ? 1 : 0]();
        await Polling.Until("a member", () => node.Gateway.Consumers.Describe(topic), static group => group.Generation > 0);
        joins[nativeLeads ? 0 : 1]();
        await Polling.Until("a rebalance", () => consumer.Consume(TimeSpan.Zero) is null && consumer.Assignment.Count == 2);

        string[] keys = [.. Enumerable.Range(1, 12).Select(static length => new string('é', length / 2) + length)];
        foreach (var key in keys)
            Assert.Equal((await producer.Send(topic, key, "")).Partition.Value, (await topics.Send(topic, key, [])).Partition);
        await Polling.Until("all records", () =>
        {
            while (consumer.Consume(TimeSpan.Zero) is { } record)
                read.Add(record.Message.Key);
            return read.Count >= 2 * keys.Length;
        });
        Assert.Equal(keys.Concat(keys).Order(), read.Order());
    }

    [Fact]
    public async Task Static_member_restarts_without_a_rebalance_and_only_offsets_outside_its_subscription_can_be_deleted()
    {
        var (topic, other) = (await node.NewTopic(), await node.NewTopic());
        using var producer = Producer(node.Server);
        using var admin = Admin(node.Server);
        var generations = new List<int>();
        foreach (var value in "first second".Split(' '))
        {
            await producer.Send(topic, "key", value);
            using var member = Consumer(node.Server, topic, "group.instance.id=pod-0", "session.timeout.ms=300000").Build();
            member.Subscribe(topic);
            var record = member.Next();
            Assert.Equal(value, record.Message.Value);
            member.Commit([new(topic, 0, record.Offset + 1), new(other, 0, 0)]);
            generations.Add((await node.Gateway.Consumers.Describe(topic)).Generation);
            member.Close();
        }

        Assert.Equal(generations[0], generations[1]);
        var group = (await admin.DescribeConsumerGroupsAsync([topic])).ConsumerGroupDescriptions[0];
        Assert.Equal("pod-0", Assert.Single(group.Members).GroupInstanceId);
        await admin.DeleteConsumerGroupOffsetsAsync(topic, [new(other, 0)]);
        await Assert.ThrowsAnyAsync<KafkaException>(() => admin.DeleteConsumerGroupOffsetsAsync(topic, [new(topic, 0)]));
        Assert.Equal(topic, Assert.Single(await node.Gateway.Consumers.Offsets(topic)).Topic);
    }

    [Theory]
    [InlineData("range")]
    [InlineData("cooperative-sticky")]
    public async Task Members_share_the_partitions_and_the_last_one_continues_at_the_committed_offset(string strategy)
    {
        var topic = await node.NewTopic(partitions: 4);
        using var producer = Producer(node.Server);
        using var admin = Admin(node.Server);
        await producer.Send(topic, "key", "first");
        using var one = Member();
        one.Commit(one.Next());

        using var two = Member();
        await Polling.Until("a rebalance", () => Share(one) + Share(two) == 4 && Share(two) == 2);
        var group = (await admin.DescribeConsumerGroupsAsync([strategy])).ConsumerGroupDescriptions[0];
        Assert.Equal((ConsumerGroupState.Stable, strategy), (group.State, group.PartitionAssignor));
        Assert.Equal([2, 2], group.Members.Select(static member => member.Assignment.TopicPartitions.Count));
        var busy = await Assert.ThrowsAsync<DeleteGroupsException>(() => admin.DeleteGroupsAsync([strategy]));
        Assert.Equal(ErrorCode.NonEmptyGroup, busy.Results[0].Error.Code);
        using var outsider = Consumer(node.Server, strategy).Build();
        var stale = Assert.ThrowsAny<KafkaException>(() => outsider.Commit([new TopicPartitionOffset(topic, 0, 0)]));
        Assert.Equal(ErrorCode.UnknownMemberId, stale.Error.Code);

        one.Close();
        await producer.Send(topic, "key", "second");
        Assert.Equal("second", two.Next().Message.Value);
        two.Close();
        var offsets = await admin.ListConsumerGroupOffsetsAsync([new ConsumerGroupTopicPartitions(strategy, null)]);
        Assert.Equal(1, Assert.Single(offsets[0].Partitions).Offset.Value);
        Assert.Contains((await admin.ListConsumerGroupsAsync()).Valid, listed => listed.GroupId == strategy);
        await admin.DeleteGroupsAsync([strategy]);
        Assert.DoesNotContain((await admin.ListConsumerGroupsAsync()).Valid, listed => listed.GroupId == strategy);

        IConsumer<string?, string?> Member()
        {
            var member = Consumer(node.Server, strategy, $"partition.assignment.strategy={strategy}").Build();
            member.Subscribe(topic);
            return member;
        }

        static int Share(IConsumer<string?, string?> member)
        {
            Assert.Null(member.Consume(TimeSpan.Zero));
            return member.Assignment.Count;
        }
    }
}
