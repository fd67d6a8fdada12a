using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Recovery of a region that has lost the majority of its groups. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RecoveryWorldTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    private static readonly RecoveryOptions Confirmed = new() { MissingMembersAreStopped = true };
    private static readonly string[] Ids = [.. Enumerable.Range(0, 16).Select(static number => $"order-{number}")];

    [Fact]
    public void Restarted_sole_survivor_recovers_all_groups_and_the_region_refills_itself() => SimulatedWorld.Run(1, world =>
    {
        var region = Filled(world, nodes: 3);
        var healthy = world.RunUntil(region.Operator("n1").InspectSurvivors(), Long);
        Assert.Throws<SmrRejectedException>(() => world.RunUntil(region.Operator("n1").Recover(healthy, Confirmed), Long));
        var logged = region.StatusOf(1, "n3").LastLogIndex;
        region.Kill("n1");
        region.Kill("n2");
        region.Start("n3");
        region.Start("n1", wiped: true);
        world.RunFor(TimeSpan.FromSeconds(5));

        var plan = JsonSerializer.Deserialize<RegionRecoveryPlan>(
            JsonSerializer.Serialize(world.RunUntil(region.Operator("n1").InspectSurvivors(), Long)))!;
        var report = world.RunUntil(region.Operator("n1").Recover(plan, Confirmed), Long);
        Assert.Equal([ShardRecoveryOutcome.Recovered, ShardRecoveryOutcome.Recovered], report.Shards.Select(static shard => shard.Outcome));
        Assert.InRange(report.Shards[0].RecoveredIndex, logged, logged + 10);
        Assert.Empty(report.SlicesInDoubt);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2), "n1")));

        region.Start("n2", wiped: true);
        region.RunAdmin(static client => client.ResumeAfterRestore());
        region.Until(static plan => !plan.IsMoving && plan.Groups.All(static group => group.Members.Count == 3), Long);
        Split(region, 1);
        Assert.All(Ids, id => Assert.Equal([1, 2], region.Ask<History>(id, new GetHistory(), "n2").Numbers));
        Assert.False(world.RunUntil(region.Operator("n2").InspectSurvivors(), Long).NeedsRecovery);
    });

    [Fact]
    public void Shard_of_a_split_that_group_0_has_lost_is_found_through_its_source() => SimulatedWorld.Run(2, world =>
    {
        var region = Filled(world, nodes: 3, "replace-after = 1 h");
        StopReplica(world, "n3", 0);
        Split(region, 1);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
        world.RunFor(TimeSpan.FromSeconds(3));
        region.Kill("n1");
        region.Kill("n2");
        region.Start("n3");

        var report = Recover(world, region, "n3");
        Assert.Equal([1, 2, 3], report.Shards.Select(static shard => shard.Shard));
        Assert.Empty(report.SlicesInDoubt);
        Assert.Equal(256, region.RunAdmin(static client => client.Plan()).SlicesOf(3).Count);
        Assert.All(Ids, id => Assert.Equal(3, region.Ask<int>(id, new Add(3))));
    });

    [Fact]
    public void Only_shards_without_a_majority_are_recovered_and_they_serve_nothing_until_confirmed() => SimulatedWorld.Run(4, world =>
    {
        var region = Filled(world, nodes: 3, "replace-after = 1 h");
        StopReplica(world, "n1", 1);
        StopReplica(world, "n2", 1);
        var shard = Smr.Get(world["n3"].System).Client("orders.1");
        region.Kill("n1");
        world.RunUntil(shard.Recover(world.RunUntil(shard.InspectSurvivors(), Long), Confirmed), Long);
        var id = Ids.First(static id => Slices.Of(id) < 512);
        Assert.ThrowsAny<AkkaException>(() => region.Ask<int>(id, new Add(2)));

        var report = Recover(world, region, "n2");
        Assert.Null(report.Coordinator);
        Assert.Equal([ShardRecoveryOutcome.Recovered, ShardRecoveryOutcome.Intact], report.Shards.Select(static shard => shard.Outcome));
        Assert.Equal(2, region.Ask<int>(id, new Add(2), "n3"));
    });

    [Theory]
    [InlineData(2, SliceDoubt.Duplicated)]
    [InlineData(1, SliceDoubt.Lost)]
    public void Slices_of_a_merge_that_one_side_has_lost_get_one_owner_and_are_reported(int lagging, SliceDoubt doubt) =>
        SimulatedWorld.Run(3, world =>
        {
            var region = Filled(world, nodes: 3, "replace-after = 1 h");
            region.RunAdmin(static client => client.PauseRebalancing());
            StopReplica(world, "n3", lagging);
            region.RunAdmin(static client => client.Merge(2, into: 1));
            region.Until(static plan => !plan.IsMoving, Long);
            Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
            world.RunFor(TimeSpan.FromSeconds(3));
            region.Kill("n1");
            region.Kill("n2");
            region.Start("n3");

            var report = Recover(world, region, "n3");
            Assert.Equal(Enumerable.Range(512, 512).Select(slice => new SliceInDoubt(slice, 1, doubt)), report.SlicesInDoubt);
            foreach (var id in Ids)
            {
                int[] expected = lagging == 2 ? [1, 2, 3] : Slices.Of(id) < 512 ? [1, 3] : [3];
                region.Ask<int>(id, new Add(3));
                Assert.Equal(expected, region.Ask<History>(id, new GetHistory()).Numbers);
            }
        });

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, Soak.Seeds(regular: 3, soak: 60)).Select(static seed => (ulong)seed)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Loss_during_a_split_and_crashes_during_the_recovery_leave_each_slice_served_once(ulong seed) =>
        SimulatedWorld.Run(seed, world =>
        {
            var random = world.RandomOf("crashes");
            var region = Filled(world, nodes: 3);
            region.RunAdmin(static client => client.Split(1));
            world.RunUntil(() => region.HasReplica(3, "n3"), Long);
            world.RunFor(random.Next(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(900)));
            region.Kill("n1");
            region.Kill("n2");

            // Each attempt gets a little further than the one before it.
            RegionRecoveryReport? report = null;
            var plan = world.RunUntil(region.Operator("n3").InspectSurvivors(), Long);
            for (var writes = random.Next(30); report is null; writes += 30)
            {
                var recovery = region.Operator("n3").Recover(plan, Confirmed);
                var (disk, wasWriting, left) = (world["n3"].Disk, false, writes);
                world.RunUntil(() => recovery.IsCompleted || ((wasWriting != (wasWriting = disk.IsWriting)) && --left < 0), Long);
                if (recovery.IsCompleted)
                    report = world.RunUntil(recovery, Long);
                world["n3"].Crash();
                region.Start("n3");
            }

            var final = region.Until(static plan => !plan.IsMoving, Long);
            Assert.Equal(Slices.Count, final.Groups.Skip(1).Sum(group => SlicesServedBy(world, region, group.Number)));
            var lost = report.SlicesInDoubt.Where(static one => one.Doubt == SliceDoubt.Lost).Select(static one => one.Slice);
            Assert.All(Ids, id => Assert.Equal(lost.Contains(Slices.Of(id)) ? 1 : 2, region.Ask<int>(id, new Add(2))));
        });

    /// <summary>Stops one replica of a node, so that its log falls behind those of the node's other groups.</summary>
    private static void StopReplica(SimulatedWorld world, string node, int group)
    {
        world[node].System.ActorSelection($"/system/{GroupPaths.Replica($"orders.{group}")}").Tell(DeactivateReplica.Instance);
        world.RunFor(TimeSpan.FromSeconds(2));
    }

    private static int SlicesServedBy(SimulatedWorld world, SimulatedRegion region, int shard) => world.RunUntil(
        Smr.Get(world[region.Refs[0].Node].System).Client($"orders.{shard}").Query<Protocol.ShardStats>(new Protocol.GetShardStats()), Long)
        .Value?.Slices ?? 0;

    private static SimulatedRegion Filled(SimulatedWorld world, int nodes, string more = "")
    {
        var region = new SimulatedRegion(world, nodes, more).StartAll();
        Assert.All(Ids, id => region.Ask<int>(id, new Add(1)));
        world.RunFor(TimeSpan.FromSeconds(5));
        return region;
    }

    private static void Split(SimulatedRegion region, int shard)
    {
        var before = region.RunAdmin(client => client.Split(shard)).SlicesOf(shard).Count;
        region.Until(plan => plan.Handovers.Count == 0 && plan.SlicesOf(shard).Count < before, Long);
    }

    private static RegionRecoveryReport Recover(SimulatedWorld world, SimulatedRegion region, string node)
    {
        var plan = world.RunUntil(region.Operator(node).InspectSurvivors(), Long);
        return world.RunUntil(region.Operator(node).Recover(plan, Confirmed), Long);
    }
}
