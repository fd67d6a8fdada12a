using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests a region that discovers its nodes through Akka.Cluster.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterTests
{
    [Fact]
    public async Task Nodes_with_the_role_bootstrap_the_region_and_take_their_zones_from_roles()
    {
        var ports = FreePorts.Take(5);
        string[] roles = ["back, zone-a", "back, zone-b", "back, zone-c", "back, zone-d", "front"];
        ActorSystem[] systems =
            [.. ports.Select((port, place) => ActorSystem.Create("shop", ConfigurationOf(port, ports[0], roles[place])))];
        try
        {
            IActorRef[] orders = [.. systems.Select(system => Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>()))];

            // The last node makes the same call but hosts no aggregates.
            for (var i = 0; i < orders.Length; i++)
                Assert.Equal(
                    i + 1, await orders[^(i + 1)].Ask<int>(new ShardingEnvelope("order-1", new Add(i)), RegionNodes.DefaultTimeout));
            var plan = (await Smr.Get(systems[4]).Region("orders").Plan()).Value!;
            Assert.Equal(["zone-a", "zone-b", "zone-c", "zone-d"], plan.Nodes.Select(node => node.Zone).Order());
            Assert.Equal("zone-b", NodeZone.Of((ExtendedActorSystem)systems[1]));
            Assert.Equal("", NodeZone.Of((ExtendedActorSystem)systems[1], rolePrefix: ""));

            // Three of the nodes form the coordinator group, and all four host shards.
            Assert.Equal(3, plan.Groups[0].Members.Count);
            Assert.Equal(
                plan.Nodes.Select(node => node.Name),
                plan.Groups.SelectMany(group => group.Members).Distinct().Order(StringComparer.Ordinal));
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.Terminate()));
        }
    }

    private static Config ConfigurationOf(int port, int first, string roles) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          cluster { seed-nodes = ["akka.tcp://shop@127.0.0.1:{{first}}"], roles = [{{roles}}] }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          persistence {
            journal.plugin = akka.persistence.journal.inmem
            snapshot-store.plugin = akka.persistence.snapshot-store.inmem
          }
          smr.regions.orders {
            expect-nodes = 4
            role = back
            shards = 2
            group { allow-volatile-journal = on, request-timeout = 30 s }
          }
        }
        """).WithFallback(SmrDefaults.Config);
}
