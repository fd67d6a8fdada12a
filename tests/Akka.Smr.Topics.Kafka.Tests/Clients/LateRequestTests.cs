using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>A second listener stands for a node that resumes, and forwards what its clients have long repeated elsewhere.</summary>
public sealed class LateRequestTests(KafkaNode node) : IClassFixture<KafkaNode>, IAsyncLifetime
{
    private const int TimeoutMs = 600_000;

    private readonly string _former = node.Listen("");

    public Task InitializeAsync() =>
        Polling.Until("the feature level", () => node.Gateway.Group.Status(), static status => status.FeatureLevel >= 8);

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Late_commit_does_not_move_an_offset_back_but_a_new_connection_can(bool isMember)
    {
        var name = await node.NewTopic();
        using var late = Connect(_former);
        var joined = isMember ? Join(late, name) : null;
        var (generation, member) = (joined?.Generation ?? -1, joined?.Member ?? "");
        Assert.Equal(KafkaError.None, Commit(late, 5));
        using var current = Connect(node.Server);
        Assert.Equal(KafkaError.None, Commit(current, 20));

        Assert.Equal(KafkaError.NotCoordinator, Commit(late, 10));
        late.AssertClosed();
        Assert.Equal(20, Assert.Single(await node.Gateway.Consumers.Offsets(name)).Offset);
        using var returned = Connect(_former);
        Assert.Equal(KafkaError.None, Commit(returned, 10));

        KafkaError Commit(RawClient client, long offset) => client
            .Ask<OffsetCommitResponse>(new OffsetCommitRequest(name, generation, member, "", 0, [new(name, [new(0, offset, -1, 0, "")])]))
            .Topics[0].Partitions[0].Error;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Late_join_does_not_fence_the_running_static_member(bool hasJoinedBefore)
    {
        var group = await node.NewTopic();
        using var earlier = Connect(node.Server);
        if (hasJoinedBefore)
            Join(earlier, group);
        using var late = Connect(_former);

        // An election would also add to the log.
        await node.NewTopic();
        using var current = Connect(node.Server);
        var joined = Join(current, group);

        Assert.Equal(KafkaError.NotCoordinator, late.Ask<JoinGroupResponse>(JoinRequest(group)).Error);
        late.AssertClosed();
        var heartbeat = new HeartbeatRequest(group, joined.Generation, joined.Member, "a");
        Assert.Equal(KafkaError.None, current.Ask<HeartbeatResponse>(heartbeat).Error);
        using var restarted = Connect(_former);
        Assert.NotEqual(joined.Member, Join(restarted, group).Member);
    }

    [Fact]
    public async Task Late_batch_of_an_aborted_transaction_does_not_join_the_next_one()
    {
        var id = await node.NewTopic();
        using RawClient late = Connect(_former), current = Connect(node.Server);
        var producer = current.Ask<InitProducerIdResponse>(new InitProducerIdRequest(id, TimeoutMs)).ProducerId;
        var add = new AddPartitionsToTxnRequest(id, producer, 0, [new(id, [0])]);
        current.Ask<AddPartitionsToTxnResponse>(add);
        current.Ask<EndTxnResponse>(new EndTxnRequest(id, producer, 0, Commits: false));
        current.Ask<AddPartitionsToTxnResponse>(add);

        Assert.Equal(KafkaError.NotLeaderOrFollower, Produce(late, "aborted"u8, 0));
        late.AssertClosed();
        using var returned = Connect(_former);
        Assert.Equal((KafkaError.None, KafkaError.None), (Produce(current, "first"u8, 0), Produce(returned, "second"u8, 1)));
        current.Ask<EndTxnResponse>(new EndTxnRequest(id, producer, 0, Commits: true));
        Assert.Equal(["first", "second"], KafkaClients.ReadToEnd(node.Server, id).Select(static record => record.Message.Value));

        KafkaError Produce(RawClient client, ReadOnlySpan<byte> value, int sequence)
        {
            var batch = BatchWriter.Write(
                [new BatchRecord(0, 0, null, value.ToArray(), [])], new(producer, 0, sequence), flags: RecordBatch.TransactionalFlag);
            return client.Ask<ProduceResponse>(new ProduceRequest(id, -1, 0, [new(id, [new(0, batch)])])).Topics[0].Partitions[0].Error;
        }
    }

    [Fact]
    public async Task Only_a_producer_that_withholds_announced_offsets_is_disconnected()
    {
        using RawClient slow = Connect(node.Server), stuck = Connect(node.Server), coordinator = Connect(_former);
        var (id, other) = (await node.NewTopic(), await node.NewTopic());
        var producer = Announce(slow, id);
        var offsets = new TxnOffsetCommitRequest(id, id, producer, 0, -1, "", "", [new(id, [new(0, 1, -1, "")])]);
        coordinator.Ask<TxnOffsetCommitResponse>(offsets);

        Announce(stuck, other);
        stuck.AssertClosed();
        Assert.Equal(KafkaError.None, slow.Ask<EndTxnResponse>(new EndTxnRequest(id, producer, 0, Commits: true)).Error);

        static long Announce(RawClient client, string id)
        {
            var producer = client.Ask<InitProducerIdResponse>(new InitProducerIdRequest(id, TimeoutMs)).ProducerId;
            Assert.Equal(KafkaError.None, client.Ask<AddOffsetsToTxnResponse>(new AddOffsetsToTxnRequest(id, producer, 0, id)).Error);
            return producer;
        }
    }

    private static RawClient Connect(string server)
    {
        var client = new RawClient(server);
        client.AssertServed();
        return client;
    }

    private static JoinGroupRequest JoinRequest(string group) => new(group, TimeoutMs, TimeoutMs, "", "a", "test", [new("range", default)]);

    /// <summary>Joins as the group's only member, which is static, and completes the rebalance.</summary>
    private static JoinGroupResponse Join(RawClient client, string group)
    {
        var joined = client.Ask<JoinGroupResponse>(JoinRequest(group));
        var synced = client.Ask<SyncGroupResponse>(new SyncGroupRequest(group, joined.Generation, joined.Member, "a", null, null, []));
        Assert.Equal((KafkaError.None, KafkaError.None), (joined.Error, synced.Error));
        return joined;
    }
}
