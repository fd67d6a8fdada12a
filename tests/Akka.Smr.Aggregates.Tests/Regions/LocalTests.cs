using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests a single-node region, as used in an application's tests.</summary>
public sealed class LocalTests
{
    [Fact]
    public async Task Actor_system_without_remoting_runs_a_single_node_region()
    {
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              persistence.journal.plugin = akka.persistence.journal.inmem
              persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
              smr.group { allow-volatile-journal = on, request-timeout = 30 s }
              smr.region.shards = 1
            }
            """).WithFallback(SmrDefaults.Config));
        var orders = Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>());

        Assert.Equal(1, await orders.Ask<int>(new ShardingEnvelope("order-1", new Add(1)), RegionNodes.DefaultTimeout));
    }
}
