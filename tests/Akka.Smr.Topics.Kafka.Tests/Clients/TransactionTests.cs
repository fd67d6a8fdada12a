using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Confluent.Kafka;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;
using Code = Akka.Smr.Topics.Protos.ErrorCode;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

public sealed class TransactionTests(KafkaNode node) : IClassFixture<KafkaNode>, IAsyncLifetime
{
    private const int TimeoutMs = 600_000;

    public Task InitializeAsync() =>
        Polling.Until("the feature level", () => node.Gateway.Group.Status(), static status => status.FeatureLevel >= 8);

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Outputs_and_offsets_appear_with_the_commit_and_never_after_an_abort()
    {
        var (input, output) = (await node.NewTopic(), await node.NewTopic());
        using var consumer = Consumer(node.Server, input).Build();
        using var producer = Transactional(output);
        using var raw = new RawClient(node.Server);
        await Write("aborted", 9);
        producer.AbortTransaction(TimeLimit);
        await Write("committed", 1);

        Assert.Empty(Values(output));
        Assert.Equal(["aborted", "committed"], Values(output, "isolation.level=read_uncommitted"));
        Assert.Equal(2, consumer.QueryWatermarkOffsets(new(output, 0), TimeLimit).High.Value);
        Assert.Equal([(-1L, Code.None), (-1L, Code.UnstableOffsetCommit)], [Offset(stable: false), Offset(stable: true)]);
        producer.CommitTransaction(TimeLimit);
        Assert.Equal(["committed"], Values(output));
        Assert.Equal((1L, Code.None), Offset(stable: true));

        async Task Write(string value, long offset)
        {
            producer.BeginTransaction();
            await producer.Send(output, "key", value);
            producer.SendOffsetsToTransaction([new(input, 0, offset)], consumer.ConsumerGroupMetadata, TimeLimit);
        }

        (long, Code) Offset(bool stable) => raw.Ask<OffsetFetchResponse>(new OffsetFetchRequest(input, [new(input, [0])], stable))
            .Topics[0].Partitions.Select(static one => (one.Offset, (Code)one.Error)).Single();
    }

    [Fact]
    public async Task Reader_of_a_compacted_topic_reaches_its_last_marker_and_no_record_of_a_fenced_producer()
    {
        var topic = await node.NewTopic(config: new Protos.TopicConfig { Compact = true });
        using var producer = Transactional(topic);
        producer.BeginTransaction();
        await producer.Send(topic, "key", "kept");
        producer.CommitTransaction(TimeLimit);
        producer.BeginTransaction();
        await producer.Send(topic, "key", new string('x', 10_000));
        Assert.True(await ReplicatedTopics.Get(node.System).Client().AbortTransaction(topic));
        Assert.Equal(ErrorCode.Local_Fenced, Assert.ThrowsAny<KafkaException>(() => producer.CommitTransaction(TimeLimit)).Error.Code);
        await Polling.Until("the compaction", () => node.FirstPartition(topic), static partition => partition.Bytes < 10_000);

        using var reader = Consumer(node.Server, topic, "enable.partition.eof=true").Build();
        reader.Assign(new TopicPartitionOffset(topic, 0, 0));
        Assert.Equal(("kept", true), (reader.Next().Message.Value, reader.Next().IsPartitionEOF));
        Assert.Equal(4, reader.Position(new(topic, 0)).Value);
    }

    [Fact]
    public async Task Late_abort_closes_its_connection_and_a_new_connection_commits()
    {
        var id = await node.NewTopic();
        using RawClient old = new(node.Server), current = new(node.Server);
        var producer = old.Ask<InitProducerIdResponse>(new InitProducerIdRequest(id, TimeoutMs)).ProducerId;
        var (add, abort) = (new AddPartitionsToTxnRequest(id, producer, 0, [new(id, [0])]), new EndTxnRequest(id, producer, 0, false));
        old.Ask<AddPartitionsToTxnResponse>(add);
        Assert.Equal(KafkaError.None, current.Ask<EndTxnResponse>(abort).Error);
        current.Ask<AddPartitionsToTxnResponse>(add);

        Assert.Equal(KafkaError.NotCoordinator, old.Ask<EndTxnResponse>(abort).Error);
        old.AssertClosed();
        using var next = new RawClient(node.Server);
        Assert.Equal(KafkaError.None, next.Ask<EndTxnResponse>(abort with { Commits = true }).Error);
        Assert.Equal(Code.InvalidProducerEpoch, (Code)next.Ask<EndTxnResponse>(abort with { Epoch = 1 }, version: 1).Error);
        Assert.Equal(Code.ProducerFenced, (Code)next.Ask<EndTxnResponse>(abort with { Epoch = 1 }, version: 2).Error);
        Assert.Equal(Code.InvalidProducerIdMapping, (Code)next.Ask<EndTxnResponse>(abort with { ProducerId = 12345 }).Error);
    }

    [Fact]
    public async Task Late_requests_through_a_former_coordinator_neither_fence_the_producer_nor_move_its_offsets_back()
    {
        var (id, former) = (await node.NewTopic(), node.Listen(""));
        using RawClient lateInit = new(former), lateAdd = new(former), lateOffset = new(former), current = new(node.Server);
        Array.ForEach([lateInit, lateAdd, lateOffset], static client => client.AssertServed());
        var init = new InitProducerIdRequest(id, TimeoutMs);
        var producer = current.Ask<InitProducerIdResponse>(init).ProducerId;
        var add = new AddOffsetsToTxnRequest(id, producer, 0, id);
        current.Ask<AddOffsetsToTxnResponse>(add);
        Stage(current, 20);

        Assert.Equal(KafkaError.NotCoordinator, Stage(lateOffset, 10));
        Assert.Equal(KafkaError.NotCoordinator, lateInit.Ask<InitProducerIdResponse>(init).Error);
        current.Ask<EndTxnResponse>(new EndTxnRequest(id, producer, 0, true));
        Assert.Equal(20, Assert.Single(await node.Gateway.Consumers.Offsets(id)).Offset);
        Assert.Equal(KafkaError.NotCoordinator, lateAdd.Ask<AddOffsetsToTxnResponse>(add).Error);
        lateAdd.AssertClosed();
        using var returned = new RawClient(former);
        Assert.Equal((KafkaError.None, KafkaError.None), (returned.Ask<AddOffsetsToTxnResponse>(add).Error, Stage(returned, 30)));

        KafkaError Stage(RawClient client, long offset) => client
            .Ask<TxnOffsetCommitResponse>(new TxnOffsetCommitRequest(id, id, producer, 0, -1, "", "", [new(id, [new(0, offset, -1, "")])]))
            .Topics[0].Partitions[0].Error;
    }

    [Fact]
    public void Timeout_of_an_hour_needs_the_setting()
    {
        using RawClient usual = new(node.Server), raised = new(node.Listen("max-transaction-timeout = 1 h"));
        var request = new InitProducerIdRequest("flink", 3_600_000);
        Assert.Equal(Code.InvalidTransactionTimeout, (Code)usual.Ask<InitProducerIdResponse>(request).Error);
        Assert.Equal(KafkaError.None, raised.Ask<InitProducerIdResponse>(request).Error);
    }

    private IEnumerable<string?> Values(string topic, params string[] settings) =>
        ReadToEnd(node.Server, topic, 0, settings).Select(static record => record.Message.Value);

    private IProducer<string?, string?> Transactional(string id)
    {
        var producer = Producer(node.Server, $"transactional.id={id}", $"transaction.timeout.ms={TimeoutMs}", "compression.type=lz4");
        producer.InitTransactions(TimeLimit);
        return producer;
    }
}
