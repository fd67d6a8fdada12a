using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Tests the deletion of a member's data after the member has moved. The region has one shard, which moves back and forth between n1 and
/// n4.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class ErasingWorldTests
{
    private const int Remarks = 12;
    private const string Register = "smr:orders.1:=names";
    private const string Name = "smr:orders.1:n1";
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AWhile = TimeSpan.FromSeconds(20);

    [Fact]
    public void Moved_member_leaves_only_its_registry_entry_and_can_move_back() => SimulatedWorld.Run(1, world =>
    {
        var region = WithEvents(world);
        Assert.All(["-events", "-snaps", "-snap-", ":mark"], part =>
            Assert.Contains(StoredOn(world), id => id.Contains(part, StringComparison.Ordinal)));

        Move(region, "n1", "n4");
        world.RunFor(AWhile);

        Assert.Equal([Register], StoredOn(world));
        Assert.Contains("smr:orders.0:n1", world["n1"].Disk.PersistenceIds);
        MoveBack(region);
    });

    [Fact]
    public void Node_that_was_down_during_the_move_erases_the_data_after_it_starts() => SimulatedWorld.Run(2, world =>
    {
        var region = WithEvents(world);
        region.Kill("n1");
        Move(region, "n1", "n4");

        region.Start("n1");
        world.RunFor(AWhile);

        Assert.Equal([Register], StoredOn(world));
    });

    [Fact]
    public void Erase_after_of_zero_disables_erasing() => SimulatedWorld.Run(3, world =>
    {
        var region = WithEvents(world, "erase-after = 0 s");

        Move(region, "n1", "n4");
        world.RunFor(AWhile);

        Assert.Contains(Name, StoredOn(world));
    });

    /// <summary>
    /// The power fails after each possible number of writes of the deletion. Whether or not the shard then returns to the node, nothing is
    /// corrupt, and eventually no old data remains.
    /// </summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Erasing_survives_a_crash_after_any_step() => SimulatedWorld.Run(4, world =>
    {
        var region = WithEvents(world);
        var disk = world["n1"].Disk;
        for (var steps = 1; ; steps++)
        {
            Move(region, "n1", "n4");
            var (seen, changes) = (StoredOn(world), 0);
            world.RunUntil(() => HasChanged() && (++changes == steps || seen is [Register]), Long);
            if (changes < steps)
            {
                Assert.InRange(steps, 6, 100);
                return;
            }

            world["n1"].Crash();
            var isWanted = steps % 2 == 0;
            if (isWanted)
                Assert.True(world.RunUntil(region.Operator("n2").Move(1, "n4", "n1"), Long).IsDone);
            region.Start("n1");
            if (!isWanted)
                world.RunUntil(() => !disk.IsWriting && StoredOn(world) is [Register], Long);
            MoveBack(region, isAlreadyMoving: isWanted);

            bool HasChanged()
            {
                if (StoredOn(world) is var now && now.SequenceEqual(seen))
                    return false;
                seen = now;
                return true;
            }
        }
    });

    [Fact]
    public void Failed_erasing_is_retried() => SimulatedWorld.Run(5, world =>
    {
        var region = WithEvents(world);
        Move(region, "n1", "n4");
        world.RunUntil(() => !StoredOn(world).Contains(Name), Long);

        world["n1"].Disk.Stall();
        world.RunFor(TimeSpan.FromMinutes(1));
        Assert.NotEqual([Register], StoredOn(world));
        world["n1"].Disk.Resume();
        world.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal([Register], StoredOn(world));
    });

    [Fact]
    public void Stale_plan_erases_nothing() => SimulatedWorld.Run(6, world =>
    {
        var region = WithEvents(world, "erase-after = 0 s");
        var old = Move(region, "n1", "n4");
        var system = world["n1"].System;

        // The plan moves the shard back to n1, but the shard's group has not been updated yet.
        region.RunAdmin(region => region.Move(1, "n4", "n1"));
        system.ActorOf(ShardDataCleaner.Props(RegionExtension.Of(system).GroupsOf("orders"), old, 1));

        for (var end = world.Now + AWhile; world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(10)))
            Assert.Equal([1], world["n1"].Disk.EventsOf(Name));
    });

    [Fact]
    public void Shard_moved_back_during_erasing_starts_only_after_erasing_completes() => SimulatedWorld.Run(7, world =>
    {
        var region = WithEvents(world);
        Move(region, "n1", "n4");
        world.RunUntil(() => StoredOn(world).Any(id => id.Contains("=erasing", StringComparison.Ordinal)), Long);
        world["n1"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(400));

        Assert.True(world.RunUntil(region.Operator("n2").Move(1, "n4", "n1"), Long).IsDone);
        world.RunUntil(() => region.HasReplica(1, "n1"), Long);

        Assert.Equal([Register], StoredOn(world));
        world["n1"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(1));
        MoveBack(region, isAlreadyMoving: true);
    });

    private static SimulatedRegion WithEvents(SimulatedWorld world, string more = "")
    {
        var region = new SimulatedRegion(
            world, nodes: 4, $"shards = 1, group.raft {{ snapshot-after-entries = 10, trailing-entries = 5 }}\n{more}");
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.Until(plan => plan.IsFounded, Long);
        region.RunAdmin(region => region.PauseRebalancing());
        region.Start("n4");
        for (var i = 0; i < Remarks; i++)
            region.Ask<int>("order", new Remark(new string('x', 33_000)));
        region.Until(plan => plan.Find("n4") is not null, Long);
        world.RunFor(TimeSpan.FromSeconds(1));
        return region;
    }

    private static RegionPlan Move(SimulatedRegion region, string from, string to)
    {
        region.RunAdmin(region => region.Move(1, from, to));
        return region.Until(plan => !plan.IsMoving, Long);
    }

    private static void MoveBack(SimulatedRegion region, bool isAlreadyMoving = false)
    {
        if (!isAlreadyMoving)
            region.RunAdmin(region => region.Move(1, "n4", "n1"));
        var plan = region.Until(
            plan => !plan.IsMoving && region.StatusOf(1, "n1") is { IsHealthy: true, IsCountingEvents: false, MissingEvents: 0 }, Long);
        Assert.Contains("n1", plan.Groups[1].Members);
        Assert.Equal(Remarks, region.Events(through: "n1").Count);
    }

    /// <summary>Returns the persistence ids under which n1 stores any data of the shard.</summary>
    private static string[] StoredOn(SimulatedWorld world)
    {
        var (disk, snapshots) = (world["n1"].Disk, world["n1"].Disk.Snapshots.Rows);
        return [.. disk.PersistenceIds.Concat(snapshots.Keys.Where(id => snapshots.Of(id).Count > 0))
            .Where(static id => id.Contains("orders.1", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }
}
