using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Recovery of a region that has lost the majority of its groups. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RecoveryWorldTests
{
    [Fact]
    public void Restarted_sole_survivor_recovers_all_groups_and_the_region_refills_itself() => SimulatedWorld.Run(1, world =>
    {
        var region = Filled(world);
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
        world.RunFor(TimeSpan.FromSeconds(25));
        Split(region, 1);
        Assert.All(Ids, id => Assert.Equal([1, 2], region.Ask<History>(id, new GetHistory(), "n2").Numbers));
        Assert.False(world.RunUntil(region.Operator("n2").InspectSurvivors(), Long).NeedsRecovery);
    });

    [Fact]
    public void Node_whose_list_lacks_the_only_survivor_of_group_0_takes_part_in_the_recovery() => SimulatedWorld.Run(7, world =>
    {
        var region = new SimulatedRegion(world, 4, "replace-after = 1 h").StartAll();
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        region.RunAdmin(static client => client.Move(0, "n1", "n4"));
        region.Until(static plan => !plan.IsMoving, Long);
        region.Start("n1", wiped: true);
        world.RunFor(TimeSpan.FromSeconds(40));
        Assert.All(Ids, id => region.Ask<int>(id, new Add(1)));
        world.RunFor(TimeSpan.FromSeconds(3));
        region.Kill("n2");
        region.Kill("n3");
        region.Start("n1");

        var report = Recover(world, region, "n4");

        Assert.Equal("n4", Assert.Single(report.Coordinator!.Members).Name);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2), "n1")));
    });

    [Fact]
    public void Survivor_that_has_missed_its_removal_from_group_0_can_be_added_again() => SimulatedWorld.Run(7, world =>
    {
        var region = new SimulatedRegion(world, 4, "replace-after = 1 h").StartAll();
        region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        Assert.All(Ids, id => region.Ask<int>(id, new Add(1)));
        world.RunFor(TimeSpan.FromSeconds(3));
        region.Kill("n1");
        region.RunAdmin(static client => client.Move(0, "n1", "n4"));
        region.Until(static plan => !plan.Groups[0].Members.Contains("n1"), Long);
        world.RunFor(TimeSpan.FromSeconds(3));
        region.Kill("n2");
        region.Kill("n3");
        region.Start("n1");

        Assert.Equal("n4", Assert.Single(Recover(world, region, "n4").Coordinator!.Members).Name);

        region.RunAdmin(static client => client.ResumeAfterRestore());
        region.Until(static plan => !plan.IsMoving && plan.Groups[0].Members.Contains("n1"), Long);
        Assert.Null(region.StatusOf(0, "n1").Fault);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2), "n1")));
    });

    [Fact]
    public void Recovered_shard_returns_to_a_node_that_has_not_erased_its_former_replica() => SimulatedWorld.Run(7, world =>
    {
        var (region, former, _) = RecoveredAfterDrain(world, static region => Assert.All(Ids, id => region.Ask<int>(id, new Add(1))));

        region.RunAdmin(client => client.Undrain(former));

        region.Until(plan => plan.Groups[1].Members.Contains(former), Long);
        Assert.Null(region.StatusOf(1, former).Fault);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2), former)));
    });

    [Fact]
    public void Former_replica_keeps_its_data_while_the_recovered_shard_lacks_events() => SimulatedWorld.Run(7, world =>
    {
        var (region, former, survivor) = RecoveredAfterDrain(
            world, static region => Assert.All(Ids, id => region.Ask<int>(id, new Remark(new string('x', 40_000)))));
        region.Kill(survivor);
        var rows = world[survivor].Disk.Snapshots.Rows;
        var events = rows.Keys.Single(static id => id.StartsWith("smr-orders.1-", StringComparison.Ordinal)
            && id.EndsWith("-events", StringComparison.Ordinal));
        rows.Of(events).Select(static row => row.Key).ToList().ForEach(number => rows.Set(events, number, null));
        region.Start(survivor);

        region.RunAdmin(client => client.Undrain(former));
        region.Until(plan => plan.Groups[1].Joining == former, Long);
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.NotEqual(0, region.StatusOf(1, survivor).MissingEvents);
        Assert.Equal(ReplicaFault.Superseded, region.StatusOf(1, former).FaultKind);
        region.RunAdmin(_ => Smr.Get(world[survivor].System).Client("orders.1").DiscardLostEvents());
        region.Until(plan => plan.Groups[1].Members.Contains(former), Long);
    });

    [Fact]
    public void Shard_of_a_split_that_group_0_has_lost_is_found_through_its_source() => SimulatedWorld.Run(2, world =>
    {
        var region = Filled(world, "replace-after = 1 h");
        StopReplica(world, "n3", 0);
        Split(region, 1);
        Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
        world.RunFor(TimeSpan.FromSeconds(3));
        LoseAllButN3(region);

        var report = Recover(world, region, "n3");
        Assert.Equal([1, 2, 3], report.Shards.Select(static shard => shard.Shard));
        Assert.Empty(report.SlicesInDoubt);
        Assert.Equal(256, region.RunAdmin(static client => client.Plan()).SlicesOf(3).Count);
        Assert.All(Ids, id => Assert.Equal(3, region.Ask<int>(id, new Add(3))));
    });

    [Fact]
    public void Only_shards_without_a_majority_are_recovered_and_they_serve_nothing_until_confirmed() => SimulatedWorld.Run(4, world =>
    {
        var region = Filled(world, "replace-after = 1 h");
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
            var region = Filled(world, "replace-after = 1 h");
            region.RunAdmin(static client => client.PauseRebalancing());
            StopReplica(world, "n3", lagging);
            region.RunAdmin(static client => client.Merge(2, into: 1));
            region.Until(static plan => !plan.IsMoving, Long);
            Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
            world.RunFor(TimeSpan.FromSeconds(3));
            LoseAllButN3(region);
            if (doubt == SliceDoubt.Lost)
            {
                var stopped = Assert.Throws<SmrRejectedException>(() => Recover(world, region, "n3"));
                Assert.Contains("shard 1 had the latest copy of 512 slices", stopped.Message, StringComparison.Ordinal);
                Assert.ThrowsAny<AkkaException>(() => region.Ask<int>(Ids.First(static id => Slices.Of(id) >= 512), new Add(9)));
                Assert.False(world.RunUntil(region.Operator("n3").ResumeAfterRestore(), Long).IsDone);
                Assert.Throws<SmrRejectedException>(() => world.RunUntil(region.Operator("n3").Backup(Stream.Null), Long));
            }

            var report = Recover(world, region, "n3", doubt == SliceDoubt.Lost ? [1] : []);
            Assert.Equal(Enumerable.Range(512, 512).Select(slice => new SliceInDoubt(slice, 1, doubt)), report.SlicesInDoubt);
            foreach (var id in Ids)
            {
                int[] expected = lagging == 2 ? [1, 2, 3] : Slices.Of(id) < 512 ? [1, 3] : [3];
                region.Ask<int>(id, new Add(3));
                Assert.Equal(expected, region.Ask<History>(id, new GetHistory()).Numbers);
            }
        });

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, Soak.Seeds(regular: 2, soak: 60)).Select(static seed => (ulong)seed)];

    /// <summary>
    /// The survivor crashes twice in each step that the recovery reports: when the step begins, and after some of its writes. One of its
    /// groups may lag, so that the shards and the plan disagree about the handover.
    /// </summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Long")]
    public void Loss_during_a_handover_and_crashes_at_every_step_of_the_recovery_leave_each_slice_served_once(ulong seed) =>
        SimulatedWorld.Run(seed, world =>
        {
            var random = world.RandomOf("crashes");
            var region = Filled(world, "replace-after = 1 h");
            var (merges, lagging) = (seed % 2 == 0, random.Next(4));
            if (lagging < 3)
                StopReplica(world, "n3", lagging);
            region.RunAdmin(client => merges ? client.Merge(1, into: 2) : client.Split(1));
            world.RunUntil(() => merges || region.HasReplica(3, "n3"), Long);
            world.RunFor(random.Next(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(merges ? 200 : 900)));
            LoseAllButN3(region);

            RegionRecoveryReport? report = null;
            var (steps, options) = (new Steps(), Confirmed with { AcceptLossOfShards = [1, 2, 3] });
            var plan = world.RunUntil(region.Operator("n3").InspectSurvivors(), Long);
            while (report is null)
            {
                var recovery = region.Operator("n3").Recover(plan, options, steps);
                world.RunUntil(() => recovery.IsCompleted || steps.Due > 0, Long);
                var (disk, wasWriting, left) = (world["n3"].Disk, false, steps.Due == 2 ? 1 + random.Next(6) : 0);
                world.RunUntil(() => recovery.IsCompleted || (wasWriting != (wasWriting = disk.IsWriting) ? --left : left) <= 0, Long);
                if (recovery.IsCompleted)
                    report = world.RunUntil(recovery, Long);
                world["n3"].Crash();
                steps.Due = 0;
                region.Start("n3");
            }

            Assert.InRange(steps.Count, 12, int.MaxValue);
            var final = region.Until(static plan => !plan.IsMoving && !plan.IsRecovering, Long);
            world.RunUntil(() => final.Groups.All(group => region.HasReplica(group.Number, "n3")), Long);
            foreach (var shard in final.Groups.Skip(1))
                Assert.Equal(final.SlicesOf(shard.Number), SlicesServedBy(world, "n3", shard.Number));
            var lost = report.SlicesInDoubt.Where(static one => one.Doubt == SliceDoubt.Lost).Select(static one => one.Slice);
            Assert.All(Ids, id => Assert.Equal(lost.Contains(Slices.Of(id)) ? 1 : 2, region.Ask<int>(id, new Add(2))));
        });

    /// <summary>Asks for a crash the first and the second time that it receives the report of a step.</summary>
    private sealed class Steps : IProgress<string>
    {
        private readonly Dictionary<string, int> _crashes = [];

        public int Count => _crashes.Count;

        /// <summary>The number of the crash that is due in the current step; zero for none.</summary>
        public int Due { get; set; }

        public void Report(string value)
        {
            if (Due == 0 && _crashes.GetValueOrDefault(value) is < 2 and var before)
                Due = _crashes[value] = before + 1;
        }
    }

    /// <summary>Drains a member of shard 1 without erasing its data, and then recovers the region from that member's replacement.</summary>
    private static (SimulatedRegion Region, string Former, string Survivor) RecoveredAfterDrain(
        SimulatedWorld world, Action<SimulatedRegion> write)
    {
        var region = new SimulatedRegion(world, 4, "replace-after = 1 h, erase-after = 1 h").StartAll();
        var members = region.Until(static plan => plan is { Nodes.Count: 4, IsMoving: false }, Long).Groups[1].Members;
        var (former, survivor) = (members[0], region.Nodes.Except(members).Single());
        write(region);
        region.RunAdmin(client => client.Drain(former));
        region.Until(plan => !plan.IsMoving && !plan.Groups[1].Members.Contains(former), Long);
        world.RunFor(TimeSpan.FromSeconds(3));
        region.Kill(members[1]);
        region.Kill(members[2]);
        Recover(world, region, survivor);
        region.RunAdmin(static client => client.ResumeAfterRestore());
        return (region, former, survivor);
    }
}
