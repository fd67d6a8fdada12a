using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>
/// A recovery that loses the first transaction with another region. n1 to n3 host "orders", and n4 hosts "vault". n5 is an operator's node
/// with only a proxy of "orders". Runs on simulated nodes.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RecoveryBeforeFirstTransactionTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3", "n4", "n5"];

    [Fact]
    [Trait("Category", "Long")]
    public void Recovery_on_a_node_without_the_other_region_finds_the_loss() => SimulatedWorld.Run(1, static world =>
    {
        StartNodes(world);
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

        // Without the other region, no node can find the loss.
        world["n4"].Crash();
        var steps = new Steps();
        Assert.Equal([Vault], Await(region.Recover(Await(region.InspectSurvivors()), options, steps)).UncomparedRegions);
        Assert.Contains(steps, static step => step.Contains("\"vault\" has not answered", StringComparison.Ordinal));

        // It is found when that region returns, although the shard's clock has passed the lost entry by then.
        Assert.True(Await(region.ResumeAfterRestore()).IsDone);
        var own = Smr.Get(world["n3"].System).Transaction().Execute(Orders, "ann", new Deposit(1));
        Assert.True(Await(own.Commit()).IsDone);
        Assert.Null(ReportedLoss());
        Start("n4");
        Assert.Contains("lacks its part of transactions of vault.1", ReportedLoss(), StringComparison.Ordinal);
        var shared = own.Execute(Vault, "bob", new Deposit(1));
        Assert.Contains("lacks its part of transactions of vault.1", Await(shared.Commit()).Detail, StringComparison.Ordinal);
        Assert.True(Await(region.ResumeWithPartialTransactions()).IsDone);
        Assert.True(Await(shared.Commit()).IsDone);
        Assert.Null(ReportedLoss());

        string? ReportedLoss()
        {
            world.RunFor(1.5 * PartialTransactionWatch.Interval);
            var remote = Await(Smr.Get(world["n5"].System).Status($"{Orders}.1"));
            Assert.Equal(RegionExtension.Find(world["n3"].System, Orders)!.PartialTransactions, remote.PartialTransactions);
            return remote.PartialTransactions;
        }

        T Await<T>(Task<T> task) => world.RunUntil(task, TimeSpan.FromMinutes(5));

        void Start(string node) => StartRegions(world, node);
    });

    /// <summary>Here n6 hosts "orders" too, so that each of the four nodes lacks a shard.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Recovery_without_the_other_region_finds_the_loss_if_a_whole_shard_is_lost_too() => SimulatedWorld.Run(1, static world =>
    {
        string[] hosts = ["n1", "n2", "n3", "n6"];
        string[] all = [.. Nodes, "n6"];
        var config = ConfigurationFactory.ParseString($$"""
            akka.smr {
              random-seed = "{{world.Seed}}"
              region { beacon-interval = 1 s, away-after = 4 s, replace-after = 1 h }
              regions.{{Orders}} { members = [{{string.Join(", ", hosts.Select(Member))}}], shards = 4, replicas = 3 }
              regions.{{Vault}} { members = [{{Member("n4")}}], shards = 1, replicas = 1 }
            }
            """).WithFallback(SimulatedGroup.NodeSettings);
        foreach (var node in all)
            world.AddNode(node, ConfigurationFactory.ParseString($"akka.smr.node-name = {node}").WithFallback(config));
        Array.ForEach(all, Start);
        world.RunFor(TimeSpan.FromSeconds(15));
        var region = Smr.Get(world["n5"].System).Region(Orders);
        var plan = Await(region.Plan()).Value!;
        var survivor = plan.Groups[0].Members.First(node => plan.Groups.Any(group => !group.Members.Contains(node)));
        int[] lost = [.. plan.Groups.Where(group => !group.Members.Contains(survivor)).Select(static group => group.Number)];
        var id = Enumerable.Range(0, 100).Select(static number => $"id-{number}").First(one => !lost.Contains(plan.Slices[Slices.Of(one)]));
        world[survivor].Crash();
        world.RunFor(TimeSpan.FromSeconds(10));
        var both = Smr.Get(world["n4"].System).Transaction().Execute(Orders, id, new Deposit(1)).Execute(Vault, "bob", new Deposit(1));
        Assert.True(Await(both.Commit()).IsDone);
        world.RunFor(TimeSpan.FromSeconds(10));
        foreach (var node in hosts.Where(node => node != survivor))
            world[node].Crash();
        Start(survivor);
        world.RunFor(TimeSpan.FromSeconds(10));
        var options = new RecoveryOptions { MissingMembersAreStopped = true, AcceptLossOfShards = lost };

        var refused = Assert.Throws<SmrRejectedException>(() => Await(region.Recover(Await(region.InspectSurvivors()), options)));

        Assert.Contains("lacks its part of transactions of vault.1", refused.Message, StringComparison.Ordinal);
        options = options with { AcceptLossOfShards = [.. lost, plan.Slices[Slices.Of(id)]] };
        Await(region.Recover(Await(region.InspectSurvivors()), options));

        static string Member(string node) => $"\"{node}=akka.tcp://sim@{node}:2552\"";

        T Await<T>(Task<T> task) => world.RunUntil(task, TimeSpan.FromMinutes(5));

        void Start(string node) => StartRegions(world, node);
    });

    private sealed class Steps : List<string>, IProgress<string>
    {
        public void Report(string value) => Add(value);
    }

    private static void StartNodes(SimulatedWorld world)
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
        Array.ForEach(Nodes, node => StartRegions(world, node));
        world.RunFor(TimeSpan.FromSeconds(15));
    }

    private static void StartRegions(SimulatedWorld world, string node)
    {
        var smr = Smr.Get(world[node].Start());
        _ = node is "n4" or "n5" ? smr.StartAggregatesProxy(Orders) : smr.StartAggregates(Orders, Props.Create<Account>());
        if (node != "n5")
            _ = node == "n4" ? smr.StartAggregates(Vault, Props.Create<Account>()) : smr.StartAggregatesProxy(Vault);
    }
}
