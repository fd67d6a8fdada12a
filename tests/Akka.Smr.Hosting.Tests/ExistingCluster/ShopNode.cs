using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>A node of the shop, on DotNetty. Node 0 is the first seed node and the front end. The others run the shop's actors.</summary>
internal sealed class ShopNode(IHost host, ConcurrentQueue<string> warnings) : IAsyncDisposable
{
    public const int FrontEnd = 0;

    private const string Role = "shop";

    public static IReadOnlyList<int> Workers { get; } = [1, 2, 3];

    public ActorSystem System { get; } = host.System();

    public Akka.Cluster.Cluster Cluster { get; } = Akka.Cluster.Cluster.Get(host.System());

    public bool HasJoined => Cluster.State.Members.Count > 0;

    /// <summary>True if the node has a group, and has decided to leave joining to the seed nodes.</summary>
    public bool AwaitsSeedNodes => warnings.Any(static line => line.Contains("is in no Akka cluster yet", StringComparison.Ordinal));

    public static async Task<ShopNode> Start(int node, Shop shop)
    {
        ConcurrentQueue<string> warnings = [];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(new Fees(0));
        builder.Services.AddAkka("shop", akka =>
        {
            akka.WithActors((system, _) => system.EventStream.Subscribe(
                system.ActorOf(Props.Create(() => new WarningListener(node, shop, warnings))), typeof(LogEvent)));
            AddApplication(akka, node, shop);
            if (shop.HasGroups && node != FrontEnd)
                AddGroups(akka, shop);
        });
        var host = builder.Build();
        await host.StartAsync().WaitAsync(Polling.DefaultTimeout);
        return new ShopNode(host, warnings);
    }

    public IActorRef Get<TKey>() => host.Services.GetRequiredService<ActorRegistry>().Get<TKey>();

    public int CountReachable() => Cluster.State is var state && state.Unreachable.IsEmpty
        ? state.Members.Count(static member => member.Status == MemberStatus.Up)
        : 0;

    /// <summary>Leaves the cluster, as after SIGTERM.</summary>
    public Task Leave() => host.StopAsync();

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        host.Dispose();
    }

    private static void AddApplication(AkkaConfigurationBuilder akka, int node, Shop shop)
    {
        var extractor = HashCodeMessageExtractor.Create(Shop.Carts.Count, static _ => null);
        var activity = shop.Activity;
        akka.ConfigureLoggers(static loggers => loggers.ClearLoggers().AddLoggerFactory().LogLevel = LogLevel.WarningLevel)
            .AddHocon(Settings(shop.Database.ConnectionString), HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithRemoting("127.0.0.1", shop.Network.BoundPortOf(node), "127.0.0.1", shop.Network.PublicPortOf(node))
            .WithClustering(new ClusterOptions { Roles = node == FrontEnd ? [] : [Role], SeedNodes = [shop.AddressOf(FrontEnd)] })
            .WithDistributedPubSub("");
        if (node == FrontEnd)
        {
            akka.WithSingletonProxy<Billing>("billing", new ClusterSingletonOptions { Role = Role })
                .WithShardRegionProxy<Cart>("carts", Role, extractor);
            return;
        }

        // The entities are remembered in the journal. The default store needs LightningDB 0.16.0, which not every feed has.
        var sharding = new ShardOptions
        {
            Role = Role,
            StateStoreMode = StateStoreMode.DData,
            RememberEntities = true,
            RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
        };
        akka.WithSingleton<Billing>("billing", Props.Create(() => new Billing(activity)), new ClusterSingletonOptions { Role = Role })
            .WithShardRegion<Cart>("carts", id => Props.Create(() => new Cart(id, activity)), extractor, sharding)
            .WithActors((system, _) => system.ActorOf(Props.Create(() => new Subscriber(node, activity))));
    }

    /// <summary>Adds a replicated actor and a region as the guide says, in the shop's database.</summary>
    private static void AddGroups(AkkaConfigurationBuilder akka, Shop shop)
    {
        string[] members = [.. Workers.Select(node => $"n{node}={shop.AddressOf(node)}")];
        akka.WithReplicatedActor<Account>("accounts", options => options.Members = members)
            .WithAggregates<Wallet>("wallets", configure: options =>
            {
                options.Members = members;
                options.Shards = 1;
            });
    }

    // The resolver downs a node 20 s after it has become silent. Akka.Remote's settings have their defaults, or those of Akka.Smr.
    private static string Settings(string database) => $$"""
        akka {
          stdout-loglevel = OFF
          log-dead-letters = off
          scheduler.tick-duration = 30 ms
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
          remote { startup-timeout = 60 s, dot-netty.tcp.tcp-reuse-addr = on }
          cluster {
            gossip-interval = 300 ms
            leader-actions-interval = 300 ms
            seed-node-timeout = 1 s
            retry-unsuccessful-join-after = 2 s
            failure-detector.acceptable-heartbeat-pause = 8 s
            split-brain-resolver { stable-after = 11 s, down-all-when-unstable = off }
            down-removal-margin = 2 s
            pub-sub.gossip-interval = 500 ms
            sharding { retry-interval = 500 ms, entity-restart-backoff = 500 ms, shard-failure-backoff = 500 ms }
          }
          persistence {
            journal.plugin = akka.persistence.journal.sql
            snapshot-store.plugin = akka.persistence.snapshot-store.sql
            journal.sql { connection-string = "{{database}}", provider-name = PostgreSQL.15, circuit-breaker.reset-timeout = 1 s }
            # The plugin stores one writer id for each node. The filter would discard the events of a cart that returns to a node.
            journal-plugin-fallback.replay-filter.mode = off
            snapshot-store.sql { connection-string = "{{database}}", provider-name = PostgreSQL.15, circuit-breaker.reset-timeout = 1 s }
            query.journal.sql {
              connection-string = "{{database}}"
              provider-name = PostgreSQL.15
              write-plugin = akka.persistence.journal.sql
              refresh-interval = 100 ms
              journal-sequence-retrieval { query-delay = 250 ms, max-tries = 2, max-backoff-query-delay = 1 s }
            }
          }
        }
        """;

    private sealed class WarningListener(int node, Shop shop, ConcurrentQueue<string> warnings) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not LogEvent logged || logged.LogLevel() < LogLevel.WarningLevel)
                return;
            var line = $"{logged.Message} {logged.Cause?.Message}";
            warnings.Enqueue(line);
            shop.Note($"node {node}: {line}");
        }
    }
}
