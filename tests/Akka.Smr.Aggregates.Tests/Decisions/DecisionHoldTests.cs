using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Decisions.Recorded.RecordedRegion;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Under a hold at level 9, a node refuses a region that version 1.4.0 has stored with commands, and no other.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class DecisionHoldTests
{
    private const string WayForward = "on 1.4.0 and switch it to decisions there first, or remove the hold";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void Held_nodes_change_neither_the_shards_nor_the_plan_until_one_node_has_no_hold() => SimulatedWorld.Run(1, static world =>
    {
        var region = Open(world, "commands.disks", [], Hold);
        var stored = world.Nodes.Select(ShardRowsOn).ToList();
        var first = region.StartAll().RunAdmin(static client => client.Plan());
        world.RunFor(Minute);

        Assert.All(world.Nodes, static node => AssertRefusal(RefusalOn(node)));
        AssertRefusal(Assert.Throws<SmrRejectedException>(() => region.Ask<int>(Ids[0], new Put(10))).Message);
        Assert.All(stored, Assert.NotEmpty);
        Assert.Equal(stored, world.Nodes.Select(ShardRowsOn));
        var plan = region.RunAdmin(static client => client.Plan());
        Assert.False(plan.ReplicatesDecisions);
        Assert.Equal(first.Nodes, plan.Nodes);

        world["n1"].Reconfigure(NoHold);
        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.All(world.Nodes, static node => Assert.Null(RefusalOn(node)));
        Assert.Equal(17, region.Ask<int>(Ids[0], new SmrKeyedCommand(new Put(10), "key"), "n2"));
    });

    /// <summary>n3 lacks the switch. The others have it after their snapshot of the plan, and do not know that it is committed.</summary>
    [Theory]
    [InlineData("n3 n1")]
    [InlineData("n1 n2 n3")]
    public void Held_node_never_refuses_a_region_whose_switch_it_has_not_applied_yet(string order) => SimulatedWorld.Run(2, world =>
    {
        var region = Open(world, "half-switched.disks", [], Hold);

        foreach (var node in order.Split(' '))
        {
            region.Start(node);
            world.RunFor(TimeSpan.FromSeconds(10));
        }

        Assert.All(Ids, id => region.Ask<int>(id, new PutAsync(10), "n3"));
        Assert.DoesNotContain(world.Trace.Lines, static line => line.Contains(WayForward, StringComparison.Ordinal));
    }, keepsText: true);

    [Fact]
    public void Held_nodes_bootstrap_restart_and_promote_a_new_region() => SimulatedWorld.Run(3, static world =>
    {
        var sites = new TwoSites(world, size: 1, more: "replicas = 1", ofSystems: Hold) { Aggregate = Till.PropsOf([]) }.StartAll();
        Assert.Equal(0, sites.Ask("e1", "orders", Ids[0], new PutAsync(1)));
        sites.Start("e1");
        sites.UntilFollowed(TwoSites.West);

        sites.CrashSite(TwoSites.East);
        sites.Promote(TwoSites.West);

        Assert.Equal(11, sites.Ask("w1", "orders", Ids[0], new SmrKeyedCommand(new Put(10), "key")));
        Assert.DoesNotContain(world.Trace.Lines, static line => line.Contains(WayForward, StringComparison.Ordinal));
    }, keepsText: true);

    [Fact]
    public void Held_nodes_refuse_to_restore_a_backup_of_commands() => SimulatedWorld.Run(4, static world =>
    {
        var region = Empty(world, [], $"{Hold}\nakka.smr.regions.orders.restore-from = \"{Backup}\"");

        foreach (var node in region.Nodes)
            region.Start(node);
        world.RunFor(TimeSpan.FromSeconds(20));

        Assert.False(region.RunAdmin(static client => client.Plan()).IsFounded);
        Assert.All(world.Nodes, static node => Assert.Empty(ShardRowsOn(node)));
        Assert.Contains(world.Trace.Lines, static line => line.Contains(WayForward, StringComparison.Ordinal));
    }, keepsText: true);

    [Fact]
    public void Held_node_refuses_a_recovery_instead_of_reporting_lost_shards() => SimulatedWorld.Run(5, static world =>
    {
        var region = Open(world, "commands.disks", [], Hold);
        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(10));

        AssertRefusal(Assert.Throws<SmrRejectedException>(() => RecoverySteps.Recover(world, region, "n1")).Message);
        AssertRefusal(Assert.Throws<SmrRejectedException>(() => world.RunUntil(region.Operator("n1").InspectSurvivors(), Minute)).Message);

        world["n1"].Reconfigure(NoHold);
        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(10));
        RecoverySteps.Recover(world, region, "n1");
        Assert.All(Ids, id => Assert.Equal([1, 2], region.Ask<int[]>(id, new GetAmounts())));
    });

    [Fact]
    public void Held_sites_refuse_the_region_and_a_promotion_switches_no_shard() => SimulatedWorld.Run(6, static world =>
    {
        var sites = OpenSites(world, [], Hold);
        sites.StartSite(TwoSites.East);
        sites.StartSite(TwoSites.West);
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.All(world.Nodes, static node => AssertRefusal(RefusalOn(node)));

        sites.CrashSite(TwoSites.East);
        AssertRefusal(Assert.Throws<SmrRejectedException>(() => sites.Promote(TwoSites.West)).Message);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(world.RunUntil(sites.On("w1").Status("orders.1"), Minute).ReplicatesDecisions);

        world["w1"].Reconfigure(NoHold);
        sites.Start("w1");
        sites.Promote(TwoSites.West);
        Assert.Equal(11, sites.Ask("w1", "orders", Ids[0], new SmrKeyedCommand(new Put(10), "key")));
    });

    private static void AssertRefusal(string? text) => Assert.Contains(WayForward, text, StringComparison.Ordinal);
}
