using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Confluent.Kafka;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;
using static Akka.Smr.Topics.Kafka.Tests.Support.RawClient;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

public sealed class AccessTests(KafkaNode node) : IClassFixture<KafkaNode>, IDisposable
{
    private readonly TestCertificateAuthority _files = new();

    private string Tls => $"tls.certificate = {_files.Quoted("server.pem")}, tls.key = {_files.Quoted("server.key")}";

    [Fact]
    public async Task SASL_PLAIN_over_TLS_admits_only_the_right_password()
    {
        var server = node.Listen($"{Tls}, users.ann = secret");
        string[] ann = ["security.protocol=sasl_ssl", $"ssl.ca.location={_files.Authority}", "sasl.mechanism=PLAIN", "sasl.username=ann"];

        await AssertServed(server, [.. ann, "sasl.password=secret"]);
        Assert.Matches("password is wrong", await Refusal(server, [.. ann, "sasl.password=guess"]));
        Assert.Matches("mechanisms: PLAIN", await Refusal(server, [.. ann, "sasl.password=secret", "sasl.mechanism=SCRAM-SHA-256"]));
    }

    [Fact]
    public async Task Client_certificate_must_come_from_the_configured_authority()
    {
        var server = node.Listen($"{Tls}, tls.client-authorities = {_files.Quoted("authority.pem")}");
        using var stranger = new TestCertificateAuthority();

        await AssertServed(server, Identity(_files));
        Assert.NotEmpty(await Refusal(server, Identity(stranger)));

        string[] Identity(TestCertificateAuthority of) =>
        [
            "security.protocol=ssl", $"ssl.ca.location={_files.Authority}",
            $"ssl.certificate.location={of.PathOf("client.pem")}", $"ssl.key.location={of.PathOf("client.key")}",
        ];
    }

    [Fact]
    public async Task Requests_are_served_only_after_authentication_which_may_use_a_bare_token_and_refusals_are_audited()
    {
        var audit = new ConcurrentQueue<string>();
        await using var own = new KafkaNode("smr.topics.kafka.users.ann = secret");
        AuditTrail.Of(own.System).Write = (_, line) => audit.Enqueue(line);
        await own.InitializeAsync();
        var (server, list) = (own.Server, Request(ApiKey.ListGroups, 0));
        using RawClient anonymous = new(server), wrong = new(server), right = new(server);
        anonymous.Send(list).AssertClosed();
        foreach (var client in new[] { wrong, right })
            Assert.Equal(0, client.Send(Request(ApiKey.SaslHandshake, 0, static to => to.String("PLAIN"))).Response().Int16());

        wrong.Send([0, 0, 0, 14, .. "bob\0ann\0secret"u8, .. list]).AssertClosed();
        Assert.Empty(right.Send([0, 0, 0, 11, .. "\0ann\0secret"u8]).ReadFrame());
        Assert.Equal(0, right.Send(list).Response().Int16());
        Assert.Equal(
            [
                "anonymous at 127.0.0.1 was denied Kafka's ListGroups: it has not logged in",
                "anonymous at 127.0.0.1 was denied Kafka's login as \"ann\"",
            ],
            audit);
    }

    [Fact]
    public async Task Unknown_topic_that_Kafka_would_create_is_logged_once_with_the_setting()
    {
        var log = new WarningLog();
        var brokers = new BrokerDirectory(node.System, node.Gateway, "smr-kafka%40topics", new Uri($"kafka://{node.Server}"));
        var handler = new MetadataHandler(new(new KafkaSettings(node.System.Settings.Config), node.Gateway, brokers, log));

        foreach (var (name, creates) in new[] { ("probed", false), ("missing", true), ("missing", true) })
        {
            var reply = await handler.Describe(new([new(default, name)], creates), new(ApiKey.Metadata, 4, 0, ""));
            Assert.Equal(KafkaError.UnknownTopicOrPartition, Assert.Single(reply.Topics).Error);
        }

        Assert.Matches("missing.*auto-create-topics", Assert.Single(log.Lines));
    }

    [Theory]
    [InlineData("hostname = 0.0.0.0", "kafka.tls.certificate must name")]
    [InlineData("hostname = 0.0.0.0, tls.certificate = a.pem", "kafka.users or")]
    [InlineData("tls.certificate = missing.pem", "kafka.tls.certificate cannot be read")]
    [InlineData("max-message-bytes = 2 MiB", "maximum-frame-size")]
    [InlineData("max-buffered-bytes = 1 MiB", "max-buffered-bytes")]
    [InlineData("advertised-address = localhost", "host:port")]
    [InlineData("users.ann = \"\"", "needs a password")]
    [InlineData("prot = 1", "kafka.prot is not a known")]
    public void Unsafe_or_invalid_setting_is_refused_with_its_remedy(string settings, string expected) =>
        Assert.Matches(expected, Assert.Throws<ConfigurationException>(() => node.Listen(settings)).Message);

    [Fact]
    public void Clients_are_directed_to_the_advertised_address()
    {
        var port = FreePorts.Take(1)[0];
        node.Listen($"port = {port}, advertised-address = \"{node.Server}\"");
        using var admin = Admin($"127.0.0.1:{port}");
        Assert.Equal([node.Server], admin.GetMetadata(TimeLimit).Brokers.Select(static one => $"{one.Host}:{one.Port}"));
    }

    [Fact]
    public void Listener_serves_the_only_group_of_topics_and_does_not_choose_among_several()
    {
        Assert.Equal("audit", new KafkaSettings("akka.smr.topics.groups = [audit]").Group);
        Assert.Throws<ConfigurationException>(static () => new KafkaSettings("akka.smr.topics.groups = [audit, shop]"));
    }

    public void Dispose() => _files.Dispose();

    private static async Task<string> Refusal(string server, string[] settings)
    {
        var error = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var client = new ProducerBuilder<Null, Null>(KafkaClients.Config(server, settings))
            .SetErrorHandler((_, failure) => error.TrySetResult(failure.Reason)).Build();
        return await error.Task.WaitAsync(TimeLimit);
    }

    private async Task AssertServed(string server, string[] settings)
    {
        var (topic, value) = (await node.NewTopic(), new string('x', 100_000));
        using var producer = Producer(server, settings);
        await producer.Send(topic, "key", value);
        Assert.Equal(value, Assert.Single(ReadToEnd(server, topic, 0, settings)).Message.Value);
    }

    private sealed class WarningLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public List<string> Lines { get; } = [];

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => false;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => Lines.Add($"{message}");
    }
}
