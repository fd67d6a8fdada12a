using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>Moves the leadership under running clients. The example Payments, which the tool's tests run, kills the leader.</summary>
public sealed class LeaderChangeTests
{
    private readonly int[] _ports = FreePorts.Take(3);

    [Fact]
    public async Task Records_keep_their_order_while_the_producer_follows_transfers_of_leadership()
    {
        var members = $"smr.group.members = [{Member(0)}, {Member(1)}]";
        await using KafkaNode first = Start(0, members), second = Start(1, members);

        await AssertOrderDuring(first, second, "topic.metadata.refresh.interval.ms=50", async () =>
        {
            using var admin = Admin(first.Server);
            foreach (var next in new[] { 0, 1, 0, 1 })
            {
                await Polling.Until("a transfer", () => first.Gateway.Group.TransferLeadership($"n{next}"), static done => done.IsDone);
                await Polling.Until("the new leader", () => admin.GetMetadata(TimeLimit).Topics[0].Partitions[0].Leader == next);
            }

            // Some clients follow a new leader only if its epoch is higher or unknown.
            await Polling.Until("an unknown leader epoch", () => TryAsk<MetadataResponse>(first, new MetadataRequest(null))
                is { Topics: [{ Partitions: [{ LeaderEpoch: -1 }] }] });
            await Polling.Until("the group in one broker's list", () => GroupsAt(first) + GroupsAt(second) == 1);

            static int? GroupsAt(KafkaNode node) => TryAsk<ListGroupsResponse>(node, new ListGroupsRequest([]))?.Groups.Length;
        });
    }

    [Fact]
    public async Task Clients_that_know_both_sites_follow_a_switch_over()
    {
        await using KafkaNode east = Site(0, "east"), west = Site(1, "west");

        await AssertOrderDuring(east, west, "metadata.recovery.strategy=rebootstrap", async () =>
        {
            var site = Smr.Get(west.System).Site;
            await Polling.Until("a standby", () => site.Status(), static status => status is { Lag: not null, Problems: [] });
            using var refused = new RawClient(west.Server);
            refused.Send(RawClient.Request(ApiKey.ApiVersions, 0)).AssertClosed();
            await site.SwitchOver();
        });

        KafkaNode Site(int node, string name) => Start(node, $$"""
            smr.group.members = [{{Member(node)}}]
            smr.site { name = {{name}}, initial-primary = east, nodes { east = [{{Member(0)}}], west = [{{Member(1)}}] } }
            persistence.snapshot-store.plugin = akka.persistence.snapshot-store.files
            """);
    }

    [Fact]
    public async Task Only_a_recent_librdkafka_gets_a_substitute_for_a_member_that_is_down()
    {
        var members = $"smr.group.members = [{Member(0)}, {Member(1)}, {Member(2)}]";
        await using KafkaNode first = Start(0, members), second = Start(1, members), third = Start(2, members);
        await Task.WhenAll(new[] { first, second, third }.Select(Serving));
        await third.System.Terminate();
        await Serving(first);

        using var admin = Admin(first.Server);
        Confluent.Kafka.Metadata? metadata = null;
        await Polling.Until("metadata", () => Record.Exception(() => metadata = admin.GetMetadata(TimeLimit)) is null);
        Assert.Contains(metadata!.Brokers, broker => broker.BrokerId == 2);
        var brokers = new Handlers.BrokerDirectory(first.System, first.Gateway, "smr-kafka%40topics", new Uri($"kafka://{first.Server}"));
        var older = new Handlers.MetadataHandler(new(new(first.System.Settings.Config), first.Gateway, brokers, first.System.Log));
        older.Identify("confluent-kafka-python", "2.12.0-rdkafka-2.8.0");
        var header = new WireReader(RawClient.Request(ApiKey.Metadata, 1).AsMemory(sizeof(int))).Read<RequestHeader>();
        Assert.DoesNotContain((await first.Gateway.Retry(() => older.Describe(new([]), header), default)).Brokers, one => one.Id == 2);

        static Task Serving(KafkaNode node) => node.Gateway.Retry(() => node.Gateway.Topics(), default).WaitAsync(TimeLimit);
    }

    [Fact]
    public async Task Transactions_with_offsets_continue_after_their_coordinator_has_left_the_metadata()
    {
        var members = $"smr.group.members = [{Member(0)}, {Member(1)}, {Member(2)}]";
        await using KafkaNode first = Start(0, members), second = Start(1, members), third = Start(2, members);
        await Polling.Until("the feature level", () => first.Gateway.Group.Status(), static status => status.FeatureLevel >= 8);
        var (topic, servers) = (await first.NewTopic(), $"{first.Server},{second.Server},{third.Server}");
        await Polling.Until("a transfer", () => first.Gateway.Group.TransferLeadership("n2"), static done => done.IsDone);
        using var consumer = Consumer(servers, "mailer").Build();
        using var producer = Producer(servers, "transactional.id=mailer", "topic.metadata.refresh.interval.ms=100");
        using var admin = new Confluent.Kafka.DependentAdminClientBuilder(producer.Handle).Build();
        producer.InitTransactions(TimeLimit);
        await Transact(1);

        await Polling.Until("the removal", () => first.Gateway.Group.RemoveMember("n2"), static done => done.IsDone);
        await third.System.Terminate();
        await Polling.Until(
            "two brokers", () => Record.Exception(() => Assert.Equal(2, admin.GetMetadata(TimeLimit).Brokers.Count)) is null);
        await Transact(2);

        Assert.Equal(2, Assert.Single(await first.Gateway.Consumers.Offsets("mailer")).Offset);
        Assert.Equal(["1", "2"], ReadToEnd(servers, topic).Select(static record => record.Message.Value));

        // The client ignores its timeout while it waits for a coordinator.
        Task Transact(int offset) => Task.Run(async () =>
        {
            producer.BeginTransaction();
            await producer.Send(topic, "key", $"{offset}");
            producer.SendOffsetsToTransaction([new(topic, 0, offset)], consumer.ConsumerGroupMetadata, TimeLimit);
            producer.CommitTransaction(TimeLimit);
        }).WaitAsync(TimeLimit);
    }

    /// <summary>Returns null if the listener closes the connection, as it does during an election.</summary>
    private static T? TryAsk<T>(KafkaNode node, object request)
        where T : class
    {
        using var client = new RawClient(node.Server);
        try
        {
            return client.Ask<T>(request);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static async Task AssertOrderDuring(KafkaNode first, KafkaNode second, string setting, Func<Task> change)
    {
        var (topic, servers, sent) = (await first.NewTopic(), $"{first.Server},{second.Server}", 0);
        using var producer = Producer(servers, "batch.num.messages=2", setting);
        using var consumer = Consumer(servers, "mailer").Build();
        consumer.Subscribe(topic);
        await Send();
        consumer.Commit(consumer.Next());

        var changing = Task.Run(change);
        while (!changing.IsCompleted)
            await Send();
        await changing;
        await Send();

        for (var i = 1; i < sent; i++)
            Assert.Equal($"{i}", consumer.Next().Message.Value);

        Task Send() => Task.WhenAll(Enumerable.Range(0, 20).Select(_ => producer.Send(topic, "key", $"{sent++}")));
    }

    private string Member(int node) => $"\"n{node}=akka.tcp://served@127.0.0.1:{_ports[node]}\"";

    private KafkaNode Start(int node, string settings) => new($$"""
        actor.provider = remote
        remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}}, maximum-frame-size = 1200 KiB }
        remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
        {{settings}}
        """);
}
