using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A region's recovery loses only what the operator has accepted. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RecoveryLossTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Shard_without_a_survivor_stops_the_recovery_until_it_returns_or_its_loss_is_accepted(bool returns) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = Filled(world, "replicas = 1, replace-after = 1 h");
            var before = region.RunAdmin(static client => client.Plan());
            var (caller, lost) = (before.Find(1)!.Members[0], before.Find(2)!.Members[0]);
            region.Kill(lost);
            world.RunFor(TimeSpan.FromSeconds(5));
            AssertStops();

            // A replacement must not bootstrap the shard again.
            region.Start(lost, wiped: !returns);
            world.RunFor(TimeSpan.FromSeconds(5));
            if (!returns)
                AssertStops();
            var report = Recover(world, region, caller, returns ? [] : [2]);
            world.RunFor(TimeSpan.FromSeconds(3));

            Assert.Equal(returns ? ShardRecoveryOutcome.Intact : ShardRecoveryOutcome.Lost, report.Shards[1].Outcome);
            Assert.Equal(returns ? 0 : 512, report.SlicesInDoubt.Count(static slice => slice.Doubt == SliceDoubt.Lost));
            Assert.All(Ids, id => Assert.Equal(returns || Slices.Of(id) < 512 ? 2 : 1, region.Ask<int>(id, new Add(2), lost)));
            Split(region, 1);
            var backup = world.RunUntil(region.Operator(caller).Backup(Stream.Null), Long);
            Assert.Equal(returns ? 3 : 2, backup.Groups.Count);
            Assert.Equal("orders.3", backup.Groups[^1].Group);

            void AssertStops() => Assert.Contains(
                "shard 2 has no surviving replica",
                Assert.Throws<SmrRejectedException>(() => Recover(world, region, caller, 1)).Message,
                StringComparison.Ordinal);
        });

    [Fact]
    public void Shard_whose_members_have_all_lost_their_storage_does_not_start_empty() => SimulatedWorld.Run(5, world =>
    {
        var region = Filled(world, "replicas = 1, replace-after = 1 h");
        var plan = region.RunAdmin(static client => client.Plan());
        while (region.RunAdmin(static client => client.GetLoad()).Shards.Count < 2)
            world.RunFor(TimeSpan.FromSeconds(5));

        region.Start(plan.Find(2)!.Members[0], wiped: true);
        world.RunFor(TimeSpan.FromSeconds(10));

        var survivors = world.RunUntil(region.Operator(plan.Find(1)!.Members[0]).InspectSurvivors(), Long);
        Assert.True(survivors.NeedsRecovery);
        Assert.Null(survivors.Shards[1].Plan.Source);
    });

    [Fact]
    public void Old_node_that_returns_keeps_its_data_of_the_recovered_shards() => SimulatedWorld.Run(2, world =>
    {
        var region = Filled(world, "replace-after = 1 h");
        region.RunAdmin(static client => client.PauseRebalancing());
        LoseAllButN3(region);
        Recover(world, region, "n3");
        var stored = StoredByN1();
        Assert.NotEmpty(stored);

        region.Start("n1");
        region.Until(static plan => plan.Find("n1")!.HeardAt > plan.Find("n2")!.HeardAt + TimeSpan.FromSeconds(30), Long);
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Superset(stored, StoredByN1());

        // Nor does the attempt to add the node again overwrite that data.
        region.RunAdmin(static client => client.ResumeRebalancing());
        world.RunUntil(region.Operator("n3").Move(1, "n3", "n1"), Long);
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Superset(stored, StoredByN1());

        HashSet<string> StoredByN1() =>
            [.. world["n1"].Disk.PersistenceIds.Where(static id => id.Contains("orders.1", StringComparison.Ordinal))];
    });

    [Fact]
    public void Shard_is_not_recovered_without_a_node_that_answered_the_inspection() => SimulatedWorld.Run(3, world =>
    {
        var region = Filled(world, "replicas = 2, replace-after = 1 h");
        var members = region.RunAdmin(static client => client.Plan()).Find(1)!.Members;
        region.Kill(region.Nodes.Except(members).Single());
        world.RunFor(TimeSpan.FromSeconds(5));
        var plan = world.RunUntil(region.Operator(members[0]).InspectSurvivors(), Long);
        Assert.Equal([false, true], plan.Shards.Select(static shard => shard.Plan.NeedsRecovery));

        // The third node returns, so that group 0 keeps its majority.
        var recovery = region.Operator(members[0]).Recover(plan, Confirmed);
        region.Kill(members[1]);
        region.Start(region.Nodes.Except(members).Single());

        var refused = Assert.Throws<SmrRejectedException>(() => world.RunUntil(recovery, Long));
        Assert.Contains($"{members[1]} was running at the inspection", refused.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Recovered_shard_with_an_outdated_copy_takes_no_part_in_a_handover() => SimulatedWorld.Run(4, world =>
    {
        var region = Filled(world, "replace-after = 1 h");
        region.RunAdmin(static client => client.PauseRebalancing());
        StopReplica(world, "n3", 2);
        region.RunAdmin(static client => client.Merge(2, into: 1));
        region.Until(static plan => !plan.IsMoving, Long);
        Assert.All(Ids, id => region.Ask<int>(id, new Add(2)));
        StopReplica(world, "n1", 2);
        StopReplica(world, "n2", 2);
        region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(5));
        var shard = Smr.Get(world["n3"].System).Client("orders.2");
        world.RunUntil(shard.Recover(world.RunUntil(shard.InspectSurvivors(), Long), Confirmed), Long);

        region.RunAdmin(static client => client.Merge(1, into: 2));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(Slices.Count, SlicesServedBy(world, "n3", 1).Count);
        Assert.False(world.RunUntil(region.Operator("n3").ResumeAfterRestore(), Long).IsDone);
        Recover(world, region, "n3");

        // A request of the stopped handover arrives late.
        var late = new AdvanceHandover(new RegionHandover(2, 1, 2, [0]), null, MaxSlices: 1);
        world.RunUntil(Smr.Get(world["n3"].System).Client("orders.1").Execute<HandoverProgress>(late), Long);
        Assert.Equal(Slices.Count, SlicesServedBy(world, "n3", 1).Count);
        Assert.All(Ids, id => Assert.Equal([1, 2], region.Ask<History>(id, new GetHistory()).Numbers));
    });
}
