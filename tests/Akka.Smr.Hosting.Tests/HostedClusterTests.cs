using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting.Testing;
using Akka.Smr.Hosting.Tests.ExistingCluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

[Trait("Category", "Slow")]
public sealed class HostedClusterTests
{
    private static readonly HostedClusterSettings WithFees = new() { Services = static services => services.AddSingleton(new Fees(1)) };

    [Fact]
    [Trait("Category", "Long")]
    public async Task Set_up_of_production_runs_without_its_port_folder_and_journal_and_survives_faults()
    {
        using var folder = new TemporaryFolder();
        using var production = new TcpListener(IPAddress.Loopback, 0);
        production.Start();
        var data = Path.Combine(folder.Path, "data");
        var port = ((IPEndPoint)production.LocalEndpoint).Port;
        string temporary;
        await using (var shop = await HostedCluster.Start(akka => AddShop(akka, port, data), WithFees))
        {
            temporary = shop.Services("n2").GetRequiredService<HostedNode>().DataFolder;
            await AssertCalls(shop, round: 1, "tea");

            shop.Isolate("n1");
            var cutOff = Smr.Get(shop.System("n1"));
            await Assert.ThrowsAsync<TimeoutException>(() => cutOff.WaitUntilServing("wallets", TimeSpan.FromMilliseconds(300)));
            shop.Heal();

            await shop.Leave("n3");
            await shop.Kill("n1");
            await shop.Kill("n2");
            Assert.Throws<InvalidOperationException>(() => shop.Get<Account>("n1"));
            foreach (var node in Enumerable.Reverse(shop.Nodes))
                await shop.Restart(node);
            await shop.WaitUntilServing();
            await AssertCalls(shop, round: 2, "tea milk");
            Assert.True(Directory.Exists(temporary));
        }

        Assert.False(production.Pending());
        Assert.False(Directory.Exists(data));
        Assert.False(Directory.Exists(temporary));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Shards_answer_after_their_coordinator_has_moved_from_a_crashed_node()
    {
        var activity = new ShopActivity();
        await using var shop = await HostedCluster.Start(akka => akka
            .WithClustering()
            .AddHocon("akka { loglevel = OFF, cluster.down-removal-margin = 1 s }", HoconAddMode.Prepend)
            .AddHocon("akka.cluster.sharding.retry-interval = 200 ms", HoconAddMode.Prepend)
            .WithShardRegion<Cart>(
                "carts", id => Props.Create(() => new Cart(id, activity)), HashCodeMessageExtractor.Create(3, static _ => null), new()));
        Assert.Equal("tea", await Add("tea"));

        foreach (var node in shop.Nodes)
        {
            await shop.Restart(node);
            await shop.WaitUntilServing();
        }

        Assert.Equal("tea milk", await Add("milk"));

        Task<string> Add(string item) =>
            shop.Get<Cart>().Ask<string>(new ShardingEnvelope("ann", new AddItem(item)), Polling.DefaultTimeout);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Akka_cluster_forms_again_after_its_nodes_have_crashed_in_turn()
    {
        await using var shop = await HostedCluster.Start(static akka => akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend));
        await shop.Restart("n1");
        await AssertAllAreUp();

        // The first of these nodes has no seed left that is a member.
        await shop.Kill("n2");
        await shop.Restart("n1");
        await shop.Restart("n3");
        await shop.Restart("n2");
        await AssertAllAreUp();

        async Task AssertAllAreUp()
        {
            await shop.WaitUntilServing();
            Assert.All(shop.Nodes, node => Assert.Equal(MemberStatus.Up, Akka.Cluster.Cluster.Get(shop.System(node)).SelfMember.Status));
        }
    }

    [Fact]
    public async Task Hosted_service_starts_after_the_actors_and_no_journal_keeps_its_class()
    {
        var settings = new HostedClusterSettings { Nodes = 1, Services = static services => services.AddHostedService<NeedsActor>() };
        await using var shop = await HostedCluster.Start(
            static akka => akka
                .AddHocon(
                    """
                    akka.loglevel = OFF
                    akka.persistence.journal { plugin = shop-journal, sql.connection-string = "The extension adds the class." }
                    shop-journal.class = "Missing.Journal, Missing"
                    """,
                    HoconAddMode.Prepend)
                .StartActors(static (system, registry) => registry.Register<NeedsActor>(system.DeadLetters)),
            settings);

        var config = shop.System().Settings.Config;
        Assert.Contains("HostedJournal", config.GetString("shop-journal.class"), StringComparison.Ordinal);
        Assert.Contains("HostedJournal", config.GetString("akka.persistence.journal.sql.class"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Set_up_with_two_sites_is_refused() => Assert.Contains(
        "Leave out WithSite",
        (await Assert.ThrowsAsync<ConfigurationException>(
            static () => HostedCluster.Start(static akka => akka.WithSite(static site => site.Name = "west")))).Message,
        StringComparison.Ordinal);

    private static async Task AssertCalls(HostedCluster shop, int round, string cart)
    {
        var timeout = Polling.DefaultTimeout;
        Assert.Equal(new Balance(9 * round), await shop.Get<Account>("n3").Ask<Balance>(new Deposit(10), timeout));
        Assert.Equal(new Balance(5 * round), await shop.Get<Wallet>().Ask<Balance>(new ShardingEnvelope("ann", new Deposit(5)), timeout));
        Assert.Equal(cart, await shop.Get<Cart>().Ask<string>(new ShardingEnvelope("ann", new AddItem(cart.Split(' ')[^1])), timeout));
    }

    /// <summary>Every address is that of the test's listener, and the journal's class does not exist.</summary>
    private static void AddShop(AkkaConfigurationBuilder akka, int port, string data)
    {
        var activity = new ShopActivity();
        var address = $"akka.tcp://shop@127.0.0.1:{port}";
        akka.WithRemoting("127.0.0.1", port)
            .WithSocketTransport()
            .WithClustering(new ClusterOptions { SeedNodes = [address] })
            .AddHocon(
                """
                akka { loglevel = OFF, stdout-loglevel = OFF, cluster.sharding.retry-interval = 200 ms }
                akka.persistence.journal { plugin = akka.persistence.journal.database, database.class = "Missing.Journal, Missing" }
                """,
                HoconAddMode.Prepend)
            .WithShardRegion<Cart>(
                "carts", id => Props.Create(() => new Cart(id, activity)), HashCodeMessageExtractor.Create(1, static _ => null), new())
            .WithReplicatedActor<Account>("accounts", options =>
            {
                options.Members = ["shop-0", "shop-1", "shop-2"];
                options.ServiceName = "shop";
                options.NodeName = "shop-0";
                options.DataFolder = data;
            })
            .WithReplicatedActorProxy<Fees>("elsewhere", options => options.Members = [$"other={address}"])
            .WithAggregates<Wallet>("wallets", configure: options =>
            {
                options.ExpectNodes = 5;
                options.Shards = 1;
                options.State = AggregateStorage.Disk;
                options.DataFolder = data;
            });
    }

    public sealed class NeedsActor(ActorRegistry registry) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.FromResult(registry.Get<NeedsActor>());

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
