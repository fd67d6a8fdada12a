using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A region whose nodes have paused their heartbeats.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class IdleRegionTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    [Fact]
    public void Idle_region_writes_nothing_and_still_reports_a_new_load() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "growth.weigh-interval = 2 s");
        region.StartAll().Ask<int>("a", new Add(1));
        Assert.False(WritesWhenSettled(world));

        region.Ask<int>("b", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(6));
        Assert.Equal(2, region.RunAdmin(static client => client.GetLoad()).Shards.Sum(static shard => shard.Aggregates));
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Only_the_node_that_fails_during_a_pause_is_replaced() => SimulatedWorld.Run(2, world =>
    {
        var region = new SimulatedRegion(world, 4, "growth.weigh-interval = 2 s").StartAll();
        region.Until(static plan => !plan.IsMoving && plan.Shards.Any(static shard => shard.Members.Contains("n4")), Settling);
        Assert.False(WritesWhenSettled(world));
        var follower = region.StatusOf(0, "n1").Leader == "n2" ? "n3" : "n2";

        region.Kill(follower);

        world.RunFor(TimeSpan.FromSeconds(12));
        Assert.True(region.RunAdmin(static client => client.Plan()) is { IsMoving: false, Nodes.Count: 4 });
        Assert.Equal(3, region.Until(plan => plan.Find(follower) is null, Settling).Nodes.Count);
    });

    [Fact]
    public void Shard_that_is_split_during_a_pause_merges_when_its_time_has_come() => SimulatedWorld.Run(3, world =>
    {
        var region = new SimulatedRegion(world, 3, "growth { weigh-interval = 2 s, merge-after = 30 s }").StartAll();
        world.RunFor(Settling);

        region.RunAdmin(static client => client.Split(1));

        region.Until(static plan => plan.Slices.Distinct().Count() == 3, Settling);
        region.Until(static plan => plan.Slices.Distinct().Count() == 2, 2 * Settling);
    });

    private static bool WritesWhenSettled(SimulatedWorld world)
    {
        world.RunFor(Settling);
        var (end, writes) = (world.Now + Settling, false);
        world.RunUntil(() => (writes |= world.Nodes.Any(static node => node.Disk.IsWriting)) || world.Now >= end, 2 * Settling);
        return writes;
    }
}
