using Akka.Event;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Connections;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.RawClient;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

public sealed class ConnectionTests(KafkaNode node) : IClassFixture<KafkaNode>
{
    private const string SmallLimits = "max-message-bytes = 50 KiB, max-request-bytes = 64 KiB, max-buffered-bytes = 64 KiB";

    [Fact]
    public async Task Pipelined_requests_share_commands_and_are_answered_in_order_around_a_corrupt_batch()
    {
        var topic = await node.NewTopic();
        var batches = Enumerable.Range(0, 200).Select(static _ => Batch(1)).ToList();
        batches[70][^2]++;
        var before = (await node.Gateway.Group.Status()).CommitIndex;
        using var client = new RawClient(node.Server).Send([.. batches.SelectMany(batch => Produce(topic, batch))]);

        Assert.Equal(
            batches.Select(static (_, i) => i == 70 ? (2, -1L) : (0, i < 70 ? i : i - 1)), batches.ConvertAll(_ => client.Produced()));
        Assert.InRange((await node.Gateway.Group.Status()).CommitIndex - before, 1, 150);
    }

    [Fact]
    public async Task Five_batches_whose_responses_were_lost_get_their_first_offsets_again()
    {
        var topic = await node.NewTopic();
        var producer = await node.Gateway.Execute<Protos.ProducerId>(new Protos.InitProducer());
        byte[] five = [.. Enumerable.Range(0, 5).SelectMany(i => Produce(topic, Batch(1, new BatchProducer(producer.Id, 0, i))))];
        new RawClient(node.Server).Send(five).Dispose();
        using var client = new RawClient(node.Server).Send(five);

        Assert.All(Enumerable.Range(0, 5), i => Assert.Equal((0, i), client.Produced()));
        Assert.Equal(5, (await node.FirstPartition(topic)).End);
    }

    [Fact]
    public async Task Records_without_acknowledgement_are_stored_after_a_disconnect_and_a_refusal_closes_the_connection()
    {
        var topic = await node.NewTopic();
        new RawClient(node.Server).Send([.. Enumerable.Range(0, 300).SelectMany(_ => Produce(topic, Batch(1), acks: 0))]).Dispose();
        await Polling.Until("all records", () => node.FirstPartition(topic), static partition => partition.End == 300);

        using var client = new RawClient(node.Server);
        client.Send(Produce("unknown", Batch(1), acks: 0)).AssertClosed();
    }

    [Fact]
    public async Task Without_a_leader_a_batch_gets_a_retriable_error_and_no_later_request_is_served()
    {
        await using var waiting = new KafkaNode("smr.groups.topics { bootstrap = join, request-timeout = 1 s }");
        using RawClient producer = new(waiting.Server), reader = new(waiting.Server), member = new(waiting.Server);
        producer.Send([.. Produce("a", Batch(1)), .. Request(ApiKey.ApiVersions, 0)]);

        reader.Send(Request(ApiKey.Metadata, 0, static to => to.Int32(0))).AssertClosed();
        member.Send(Request(ApiKey.FindCoordinator, 0, static to => to.String("g"))).AssertClosed();
        Assert.Equal((6, -1), producer.Produced());
        producer.AssertClosed();
    }

    [Theory]
    [InlineData("7fffffff")]
    [InlineData("ffffffff")]
    [InlineData("00000000")]
    [InlineData("0000000a001d000000000001ffff")] // DescribeAcls
    [InlineData("0000000f0003000c00000001ffff0000000000")] // Metadata 12
    [InlineData("000000100003000900000001ffff00ffffffff07")] // A false compact count
    [InlineData("000000140003000900000001ffff80808080800000000000")] // A number of six bytes
    [InlineData("000000110003000900000001ffff0100ffffffff07")] // A false size of a tagged field
    [InlineData("0000000e0003000100000001ffff7fffffff")] // A false count
    public void Malformed_or_unadvertised_request_closes_only_its_connection(string hex)
    {
        using RawClient other = new(node.Server), client = new(node.Server);
        client.Send(Convert.FromHexString(hex)).AssertClosed();
        other.AssertServed();
    }

    [Fact]
    public void Later_ApiVersions_gets_the_supported_range_in_the_first_layout()
    {
        using var client = new RawClient(node.Server);
        var response = client.Send(Request(ApiKey.ApiVersions, 4)).Response();
        Assert.Equal(35, response.Int16());
        Assert.Contains(new VersionRange(ApiKey.ApiVersions, 0, 3), response.Read<VersionRange[]>());
        client.AssertServed();
    }

    [Fact]
    public async Task Oversized_batches_get_an_error_and_an_oversized_request_closes_the_connection()
    {
        var topic = await node.NewTopic();
        using var client = new RawClient(node.Listen(SmallLimits));

        Assert.Equal((10, -1), client.Send(Produce(topic, Batch(60_000))).Produced());
        Assert.Equal((10, -1), client.Send(Produce(topic, Batch(RecordBatch.MaxDecompressedBytes, codec: BatchCodec.Zstd))).Produced());
        Assert.Equal((0, 0), client.Send(Produce(topic, Batch(50_000))).Produced());
        client.Send(Produce(topic, Batch(70_000))[..4]).AssertClosed();
    }

    [Fact]
    public async Task Large_requests_wait_for_memory_and_return_it_while_one_with_a_full_batch_passes()
    {
        using var memory = RequestQueue.Budget(64 << 10);
        var settings = new KafkaSettings("akka.smr.topics.kafka.max-message-bytes = 32 KiB");
        var (large, small) = (Produce("a", Batch(60_000)), Produce("a", Batch(32_000)));
        var first = new RequestQueue(settings, memory);
        using var second = new RequestQueue(settings, memory);
        await first.Fill(new MemoryStream(large), static () => true, default);
        var filling = second.Fill(new MemoryStream([.. small, .. large[..^1]]), static () => true, default);
        Assert.Equal((1, false), (second.Requests.Count, filling.IsCompleted));

        first.Dispose();
        await filling.WaitAsync(Polling.DefaultTimeout);
        Assert.Equal(64 << 10, memory.GetStatistics()!.CurrentAvailablePermits);
    }

    [Fact]
    public async Task Decompression_of_a_request_ends_when_its_client_disconnects()
    {
        var listener = new ListenerContext(new KafkaSettings(node.System.Settings.Config), node.Gateway, null!, NoLogger.Instance);
        var batch = new ProducePartition(0, Batch(1 << 20, codec: BatchCodec.Zstd));
        var request = new ProduceRequest("", -1, 0, [new("a", [.. Enumerable.Repeat(batch, 9)])]);
        using var response = new WireWriter();

        await Assert.ThrowsAsync<OperationCanceledException>(() =>
            new ProduceHandler(listener, new(listener), new(canceled: true)).Add(new(ApiKey.Produce, 3, 0, ""), request, response));
    }

    [Fact]
    public void Connection_beyond_the_limit_is_closed()
    {
        var server = node.Listen("max-connections = 1");
        using var first = new RawClient(server);
        first.AssertServed();
        using var second = new RawClient(server);
        second.AssertClosed();
        first.AssertServed();
    }

    private static byte[] Batch(int bytes, BatchProducer? producer = null, BatchCodec codec = BatchCodec.None) =>
        BatchWriter.Write([new(0, 1, null, new byte[bytes], [])], producer, codec);
}
