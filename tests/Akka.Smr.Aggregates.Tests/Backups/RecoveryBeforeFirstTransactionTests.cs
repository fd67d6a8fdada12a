using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>
/// A recovery that loses the first transaction with another region. n1 to n3 host "orders", and n4 hosts "vault". n5 is an operator's node
/// with only a proxy of "orders". Runs on simulated nodes.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RecoveryBeforeFirstTransactionTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3", "n4", "n5"];

    [Fact]
    public void Recovery_on_a_node_without_the_other_region_finds_the_loss() => SimulatedWorld.Run(1, static world =>
    {
        var members = Array.ConvertAll(Nodes, static node => $"\"{node}=akka.tcp://sim@{node}:2552\"");
        var config = ConfigurationFactory.ParseString($$"""
            akka.smr {
              random-seed = "{{world.Seed}}"
              region { shards = 1, beacon-interval = 1 s, away-after = 4 s, replace-after = 1 h }
              regions.{{Orders}} { members = [{{string.Join(", ", members[..3])}}], replicas = 3 }
              regions.{{Vault}} { members = [{{members[3]}}], replicas = 1 }
            }
            """).WithFallback(SimulatedGroup.NodeSettings);
        foreach (var node in Nodes)
            world.AddNode(node, ConfigurationFactory.ParseString($"akka.smr.node-name = {node}").WithFallback(config));
        Array.ForEach(Nodes, Start);
        world.RunFor(TimeSpan.FromSeconds(15));
        world["n3"].Crash();
        world.RunFor(TimeSpan.FromSeconds(10));
        var both = Smr.Get(world["n4"].System).Transaction().Execute(Orders, "ann", new Deposit(1)).Execute(Vault, "bob", new Deposit(1));
        Assert.True(Await(both.Commit()).IsDone);
        world.RunFor(TimeSpan.FromSeconds(10));
        world["n1"].Crash();
        world["n2"].Crash();
        Start("n3");
        world.RunFor(TimeSpan.FromSeconds(10));
        var (region, options) = (Smr.Get(world["n5"].System).Region(Orders), new RecoveryOptions { MissingMembersAreStopped = true });

        var refused = Assert.Throws<SmrRejectedException>(() => Await(region.Recover(Await(region.InspectSurvivors()), options)));

        Assert.Contains("lacks its part of transactions of vault.1", refused.Message, StringComparison.Ordinal);
        Await(region.Recover(Await(region.InspectSurvivors()), options with { AcceptLossOfShards = [1] }));

        T Await<T>(Task<T> task) => world.RunUntil(task, TimeSpan.FromMinutes(5));

        void Start(string node)
        {
            var smr = Smr.Get(world[node].Start());
            _ = node is "n4" or "n5" ? smr.StartAggregatesProxy(Orders) : smr.StartAggregates(Orders, Props.Create<Account>());
            if (node != "n5")
                _ = node == "n4" ? smr.StartAggregates(Vault, Props.Create<Account>()) : smr.StartAggregatesProxy(Vault);
        }
    });
}
