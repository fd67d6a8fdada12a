using Akka.Event;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using CsCheck;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

public sealed class RequestParserTests(KafkaNode node) : IClassFixture<KafkaNode>
{
    private static readonly byte[][] Samples =
        [.. SampleMessages.Versions.Select(static one => RawClient.Encode(SampleMessages.Of(one.Api.Request), one.Version)[sizeof(int)..])];

    private static readonly Gen<byte[]> Sample = Gen.Int[0, Samples.Length - 1].Select(static i => Samples[i]);

    [Fact]
    public void Damaged_request_is_read_or_refused_in_bounded_memory()
    {
        Assert.All(Samples, static sample => Api.Parse(sample));
        ParserCheck.ToleratesDamage<InvalidDataException>(Sample, static bytes => Api.Parse(bytes), weight: 10);
    }

    [Fact]
    public async Task Damaged_request_that_parses_fails_no_handler_of_the_listener_or_the_state_machine()
    {
        var settings = new KafkaSettings(node.System.Settings.Config);
        var brokers = new BrokerDirectory(node.System, node.Gateway, "smr-kafka%40topics", new Uri($"kafka://{node.Server}"));
        var listener = new ListenerContext(settings, node.Gateway, brokers, NoLogger.Instance);
        using var passwords = new Passwords(settings, static () => Task.CompletedTask, static () => default);
        var requests = new List<byte[]>(Samples);
        ParserCheck.ForAll(Sample.SelectMany(ByteDamage.Of), requests.Add);

        foreach (var request in requests)
        {
            // A fetch or a join may wait, so its client disconnects.
            using var disconnected = new CancellationTokenSource(TimeSpan.FromMilliseconds(20));
            using var response = new WireWriter();
            var session = new ClientSession(listener, passwords, new ClientPeer(""), disconnected.Token);
            var failure = await Record.ExceptionAsync(() => session.Serve([request], response));
            Assert.True(failure is null or InvalidDataException or OperationCanceledException, $"{Convert.ToHexString(request)} {failure}");
            Assert.DoesNotContain("Cannot append", session.CloseReason ?? "", StringComparison.Ordinal);
        }

        Assert.NotEqual(0, (await node.FirstPartition("a")).End);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    public void Nested_arrays_share_one_limit(short version)
    {
        var half = new ByTopic<int>("t", new int[WireReader.MaxElements / 2]);
        Parse([half]);
        Assert.Throws<InvalidDataException>(() => Parse([half, half]));

        void Parse(ByTopic<int>[] topics) =>
            Api.Parse(RawClient.Encode(new OffsetFetchRequest("g", topics, false), version).AsMemory(sizeof(int)));
    }

    [Fact]
    public void Unknown_tagged_fields_are_skipped()
    {
        var from = new WireReader(Convert.FromHexString("03026100020501ff8101000262026300")) { IsFlexible = true };
        Assert.Equal([new("a", null), new("b", "c")], from.Read<ConfigValue[]>());
    }
}
