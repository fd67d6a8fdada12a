using Akka.Event;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using CsCheck;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

public sealed class RequestParserTests(KafkaNode node) : IClassFixture<KafkaNode>
{
    private static readonly byte[][] Samples =
        [.. Api.All.Select(static api => RawClient.Request(api.Key, api.MaxVersion, to => WriteBody(api.Key, to))[sizeof(int)..])];

    private static readonly Gen<byte[]> Sample = Gen.Int[0, Samples.Length - 1].Select(static i => Samples[i]);

    [Fact]
    public void Damaged_request_is_read_or_refused_in_bounded_memory()
    {
        Assert.All(Samples, static sample => Api.Parse(new WireReader(sample)));
        ParserCheck.ToleratesDamage<InvalidDataException>(Sample, static bytes => Api.Parse(new(bytes)), weight: 5);
    }

    [Fact]
    public async Task Damaged_request_that_parses_fails_no_handler_of_the_listener_or_the_state_machine()
    {
        var settings = new KafkaSettings(node.System.Settings.Config);
        var brokers = new BrokerDirectory(node.System, node.Gateway, "smr-kafka%40topics", new Uri($"kafka://{node.Server}"));
        var listener = new ListenerContext(settings, node.Gateway, brokers, NoLogger.Instance);
        using var passwords = new Passwords(settings);
        var requests = new List<byte[]>(Samples);
        ParserCheck.ForAll(Sample.SelectMany(ByteDamage.Of), requests.Add);

        foreach (var request in requests)
        {
            // A fetch or a join may wait, so its client disconnects.
            using var disconnected = new CancellationTokenSource(TimeSpan.FromMilliseconds(20));
            using var response = new WireWriter();
            var session = new ClientSession(listener, passwords, "", disconnected.Token);
            var failure = await Record.ExceptionAsync(() => session.Serve([request], response));
            Assert.True(failure is null or InvalidDataException or OperationCanceledException, $"{Convert.ToHexString(request)} {failure}");
            Assert.DoesNotContain("Cannot append", session.CloseReason ?? "", StringComparison.Ordinal);
        }

        Assert.NotEqual(0, (await node.FirstPartition("a")).End);
    }

    [Fact]
    public void Nested_arrays_share_one_limit()
    {
        var request = RawClient.Request(ApiKey.OffsetFetch, 1, static to =>
            to.String("g").Partitions(Enumerable.Range(0, WireReader.MaxElements).Select(static i => ($"t{i % 2}", i)), static _ => { }));
        Assert.Throws<InvalidDataException>(() => Api.Parse(new WireReader(request.AsMemory(sizeof(int)))));
    }

    private static WireWriter WriteBody(ApiKey key, WireWriter to)
    {
        return key switch
        {
            ApiKey.Produce => Partition(to.String(null).Int16(-1).Int32(0)).Bytes(BatchWriter.Write([new(0, 1, [1], [2], [])])),
            ApiKey.Fetch => Partition(to.Int32(-1).Int32(0).Int32(1).Int32(999).Int8(0).Int64(0)).Int32(-1).Int64(0).Int64(0).Int32(999),
            ApiKey.ListOffsets => Partition(to.Int32(-1).Int8(0)).Int64(1),
            ApiKey.Metadata => to.Int32(1).String("a").Boolean(true),
            ApiKey.OffsetCommit => Partition(to.String("idle").Int32(-1).String("")).Int64(0).String("note"),
            ApiKey.OffsetFetch => Partition(to.String("idle")),
            ApiKey.JoinGroup => to.String("g").Int32(6000).Int32(6000).String("").String("consumer").Int32(1).String("range").Bytes([1]),
            ApiKey.Heartbeat or ApiKey.SyncGroup => to.String("g").Int32(1).String("m").Int32(1).String("m").Bytes([1]),
            ApiKey.LeaveGroup or ApiKey.FindCoordinator => to.String("g").String("m"),
            ApiKey.DescribeGroups or ApiKey.DeleteGroups or ApiKey.DeleteTopics => to.Int32(1).String("idle"),
            ApiKey.CreateTopics => Configs(to.Int32(1).String("a").Int32(1).Int16(1).EmptyArray()).Int32(0).Boolean(false),
            ApiKey.DeleteRecords => Partition(to).Int64(0),
            ApiKey.DescribeConfigs => to.Int32(1).Int8(2).String("a").Int32(1).String("retention.ms"),
            ApiKey.AlterConfigs => Configs(to.Int32(1).Int8(2).String("a")).Boolean(false),
            ApiKey.CreatePartitions => to.Int32(1).String("a").Int32(2).Int32(-1).Int32(0).Boolean(false),
            ApiKey.SaslAuthenticate => to.Bytes("\0ann\0secret"u8),
            _ => to.String(null),
        };

        static WireWriter Partition(WireWriter to) => to.Int32(1).String("a").Int32(1).Int32(0);

        static WireWriter Configs(WireWriter to) => to.Int32(1).String("retention.ms").String($"{long.MaxValue}");
    }
}
