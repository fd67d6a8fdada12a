using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Tests the deletion of a member's data after the member has moved. The region has one shard, which moves back and forth between n1 and
/// n4.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ErasingWorldTests
{
    private const int Remarks = 12;
    private const string Register = "smr:orders.1:=names";
    private const string Name = "smr:orders.1:n1";
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AWhile = TimeSpan.FromSeconds(20);

    [Fact]
    public void Only_its_name_in_the_register_stays_and_it_can_come_back() => SimulatedWorld.Run(1, world =>
    {
        var region = WithEvents(world);
        Assert.All(["-events", "-snaps", "-snap-", ":mark"], part => Assert.Contains(StoredOn(world), id => id.Contains(part, StringComparison.Ordinal)));

        Move(region, "n1", "n4");
        world.RunFor(AWhile);

        Assert.Equal([Register], StoredOn(world));
        Assert.Contains("smr:orders.0:n1", world["n1"].Disk.PersistenceIds);
        ComeBack(region);
    });

    [Fact]
    public void A_node_that_was_down_meanwhile_erases_after_its_start() => SimulatedWorld.Run(2, world =>
    {
        var region = WithEvents(world);
        region.Kill("n1");
        Move(region, "n1", "n4");

        region.Start("n1");
        world.RunFor(AWhile);

        Assert.Equal([Register], StoredOn(world));
    });

    [Fact]
    public void It_can_be_switched_off() => SimulatedWorld.Run(3, world =>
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
    public void It_may_be_cut_off_after_every_step() => SimulatedWorld.Run(4, world =>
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
            ComeBack(region, isOnItsWay: isWanted);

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
    public void What_fails_is_tried_again() => SimulatedWorld.Run(5, world =>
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
    public void An_old_plan_erases_nothing() => SimulatedWorld.Run(6, world =>
    {
        var region = WithEvents(world, "erase-after = 0 s");
        var old = Move(region, "n1", "n4");
        var system = world["n1"].System;

        // The plan moves the shard back to n1, but the shard's group has not been updated yet.
        region.Order(region => region.Move(1, "n4", "n1"));
        system.ActorOf(ShardDataCleaner.Props(RegionExtension.Of(system).GroupsOf("orders"), old, 1));

        for (var end = world.Now + AWhile; world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(10)))
            Assert.Equal([1], world["n1"].Disk.EventsOf(Name));
    });

    [Fact]
    public void A_shard_that_is_wanted_back_meanwhile_waits_for_the_end() => SimulatedWorld.Run(7, world =>
    {
        var region = WithEvents(world);
        Move(region, "n1", "n4");
        world.RunUntil(() => StoredOn(world).Any(id => id.Contains("=erasing", StringComparison.Ordinal)), Long);
        world["n1"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(400));

        Assert.True(world.RunUntil(region.Operator("n2").Move(1, "n4", "n1"), Long).IsDone);
        world.RunUntil(() => region.HasReplica(1, "n1"), Long);

        Assert.Equal([Register], StoredOn(world));
        world["n1"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(1));
        ComeBack(region, isOnItsWay: true);
    });

    private static SimulatedRegion WithEvents(SimulatedWorld world, string more = "")
    {
        var region = new SimulatedRegion(world, nodes: 4, $"shards = 1, group.raft {{ snapshot-after-entries = 10, trailing-entries = 5 }}\n{more}");
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.Until(plan => plan.IsFounded, Long);
        region.Order(region => region.Hold());
        region.Start("n4");
        for (var i = 0; i < Remarks; i++)
            region.Ask<int>("order", new Remark(new string('x', 33_000)));
        region.Until(plan => plan.Find("n4") is not null, Long);
        world.RunFor(TimeSpan.FromSeconds(1));
        return region;
    }

    private static RegionPlan Move(SimulatedRegion region, string from, string to)
    {
        region.Order(region => region.Move(1, from, to));
        return region.Until(plan => !plan.IsMoving, Long);
    }

    private static void ComeBack(SimulatedRegion region, bool isOnItsWay = false)
    {
        if (!isOnItsWay)
            region.Order(region => region.Move(1, "n4", "n1"));
        var plan = region.Until(plan => !plan.IsMoving && region.StatusOf(1, "n1") is { IsHealthy: true, IsCountingEvents: false, MissingEvents: 0 }, Long);
        Assert.Contains("n1", plan.Groups[1].Members);
        Assert.Equal(Remarks, region.Events(through: "n1").Count);
    }

    /// <summary>Returns the persistence ids under which n1 stores any data of the shard.</summary>
    private static string[] StoredOn(SimulatedWorld world)
    {
        var (disk, snapshots) = (world["n1"].Disk, world["n1"].Disk.Snapshots.Rows);
        return [.. disk.PersistenceIds.Concat(snapshots.Keys.Where(id => snapshots.Of(id).Count > 0)).Where(static id => id.Contains("orders.1", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }
}
