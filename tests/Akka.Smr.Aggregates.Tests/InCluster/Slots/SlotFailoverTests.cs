using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests each outcome of the database's failover to a new timeline, and what the status says of it.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SlotFailoverTests
{
    private static readonly string[] Holders = ["a1", "a2", "a3"];
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    [Fact]
    public void Holders_write_again_what_the_standby_lacks() => SimulatedWorld.Run(1, world =>
    {
        var cluster = Start(world, hasRegion: true);
        var second = Timestamps.Show(world["a1"].System.Scheduler.Now).Split('.')[0];

        Promote(world, LagBehind(world, cluster, writes: 20));

        cluster.Write("a2");
        AwaitText(world, () => cluster.StatusOf("a1").Failover, $", the oldest from {second}");
        Assert.Matches(@"^The holders have repeated \d{2,3} writes that the database lacked", cluster.StatusOf("a1").Failover);
        foreach (var holder in Holders)
            world[holder].Kill();
        cluster.Add("b1", "b2", "b3").AwaitMembers("b1", "b2", "b3").AssertHasAllWrites("b1");
    });

    [Fact]
    public void Restore_holds_the_group_and_new_nodes_continue_without_the_removed_commands() => SimulatedWorld.Run(1, world =>
    {
        var cluster = Start(world, hasRegion: true);

        Promote(world, LagBehind(world, cluster) with { RestoreTarget = "noon" });

        foreach (var owner in new[] { Group, Region })
            AwaitText(world, () => cluster.StatusOf("a1", owner).Move, "The database was restored to noon");
        Assert.False(cluster.Await(cluster.Read("a1")).IsDone);
        Assert.Contains("stays live", cluster["a1"].Outages.JudgeLiveness().Reason, StringComparison.Ordinal);
        foreach (var holder in Holders)
            world[holder].Kill();
        cluster.Written.RemoveRange(1, cluster.Written.Count - 1);
        cluster.Add("b1", "b2", "b3").AwaitMembers("b1", "b2", "b3").AssertHasAllWrites("b1");
    });

    [Fact]
    public void Group_that_has_not_written_since_the_target_of_a_restore_continues() => SimulatedWorld.Run(2, world =>
    {
        var cluster = Start(world);
        var backup = world.Database.Primary.Copy();
        world.RunFor(Settling);

        Promote(world, backup with { RestoreTarget = "noon" });

        cluster.Write("a2").AssertHasAllWrites("a1");
        Assert.Null(cluster.StatusOf("a1").Failover);
    });

    [Fact]
    public void Failover_after_pg_upgrade_gets_a_new_stamp() => SimulatedWorld.Run(3, world =>
    {
        var cluster = Start(world, size: 1);
        Promote(world, LagBehind(world, cluster));
        cluster.Write("a1");
        var earlier = Stamp();
        world["a1"].Kill();

        // The upgraded server has all rows, and is on timeline 1.
        Promote(world, world.Database.Primary.Copy() with { Timeline = 0 });
        cluster.Start("a1");
        cluster.AwaitMembers("a1");

        Promote(world, LagBehind(world, cluster));

        cluster.Write("a1").AssertHasAllWrites("a1");
        Assert.NotEqual(earlier, Stamp());

        byte[] Stamp() => world.Database.Snapshots.Find("smr:=timeline:2", 1)!;
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Standby_that_has_missed_a_promotion_repeats_its_timeline_and_loses_nothing(bool isAhead) => SimulatedWorld.Run(1, world =>
    {
        var cluster = Start(world, hasRegion: true);
        DatabaseServer[] standbys = [LagBehind(world, cluster), LagBehind(world, cluster)];
        Promote(world, standbys[isAhead ? 0 : 1]);
        var former = world.Database.Primary;
        cluster.Write("a2").Write("a3");

        Promote(world, standbys[isAhead ? 1 : 0]);

        Assert.Equal(former.Timeline, world.Database.Primary.Timeline);
        cluster.Write("a2").AssertHasAllWrites("a1");
        world.Database.Connect(world["a1"].Disk, former);
        AwaitText(world, () => cluster.StatusOf("a1").Move, "it has reached a former primary");
        foreach (var holder in Holders)
            world[holder].Kill();
        cluster.Add("b1", "b2", "b3").AwaitMembers("b1", "b2", "b3").AssertHasAllWrites("b1");
    });

    [Fact]
    public void Majority_starts_after_a_promotion_while_no_node_ran_and_the_last_member_keeps_its_data() => SimulatedWorld.Run(6, world =>
    {
        var cluster = Start(world);
        var ids = RecordIds(world).ToList();
        foreach (var holder in Holders)
            world[holder].Kill();
        Promote(world, world.Database.Primary.Copy());

        cluster.Add("b1", "b2").AwaitMembers("b1", "b2").Write("b1").AssertHasAllWrites("b2");

        cluster.Add("b3").AwaitMembers("b3");
        Assert.Empty(RecordIds(world).Except(ids));
        world["b1"].Kill();
        cluster.Write("b3").AssertHasAllWrites("b3");
    });

    [Fact]
    public void Failover_that_loses_nothing_keeps_the_leader_and_waits_for_no_silent_holder() => SimulatedWorld.Run(2, world =>
    {
        var cluster = Start(world);
        var leader = Holders.Single(node => cluster.ReplicaOn(node).Role == RoleNames.Leader);
        var term = cluster.ReplicaOn(leader).Term;
        world[Holders.First(node => node != leader)].Kill();
        var before = world.Now;

        Promote(world, world.Database.Primary.Copy());
        cluster.Write(leader);

        Assert.InRange(world.Now - before, TimeSpan.Zero, TimeSpan.FromMilliseconds(300));
        Assert.Equal(term, cluster.ReplicaOn(leader).Term);
    });

    [Fact]
    public void Member_whose_holder_has_ended_is_repaired_under_a_new_storage_id() => SimulatedWorld.Run(3, world =>
    {
        var cluster = Start(world, hasRegion: true);
        var standby = LagBehind(world, cluster);
        var ids = RecordIds(world).ToList();
        world["a3"].Kill();

        Promote(world, standby);

        cluster.Write("a1").Add("b1").AwaitMembers("b1");
        Assert.Equal(4, RecordIds(world).Except(ids).Count());
        Assert.Equal(0, cluster.ReplicaOn("b1").Storage!.Corruptions);
        world["a1"].Kill();
        cluster.Write("b1").AssertHasAllWrites("b1");
    });

    [Fact]
    public void Holder_on_the_former_primary_answers_no_stale_read_and_follows_later() => SimulatedWorld.Run(4, world =>
    {
        var cluster = Start(world);
        var leader = Holders.Single(node => cluster.ReplicaOn(node).Role == RoleNames.Leader);
        var others = Holders.Except([leader]).ToArray();
        world.Database.Promote(LagBehind(world, cluster));
        world[leader].Pause();
        Array.ForEach(others, node => world.Database.Connect(world[node].Disk));
        cluster.Write(others[0]);

        world[leader].Resume();
        cluster.AssertHasAllWrites(leader);

        world.Database.Connect(world[leader].Disk);
        world[others[0]].Kill();
        cluster.Write(leader).AssertHasAllWrites(leader);
    });

    [Fact]
    public void Only_complete_holder_keeps_the_group_stopped_until_a_recovery_continues_from_it() => SimulatedWorld.Run(5, world =>
    {
        var cluster = Start(world);
        var standby = LagBehind(world, cluster);
        world.RunFor(Settling);
        world["a2"].Kill();
        world["a3"].Kill();
        Promote(world, standby);

        AwaitText(world, () => cluster.StatusOf("a1").Move, "slot 1 has all writes of its holder, slot 2 has not reported");
        Down(cluster, "a1", "a2", "a3");
        cluster.Add("b2", "b3");
        AwaitText(world, () => cluster.StatusOf("a1").Failover, "run smr recover");
        Assert.False(cluster.Await(cluster.Read("a1")).IsDone);
        world.RunFor(Long);
        Assert.Contains("run smr recover", cluster.StatusOf("a1").Failover, StringComparison.Ordinal);

        var client = cluster["a1"].Client(Group);
        var plan = cluster.Await(client.InspectSurvivors());
        Assert.True(plan is { NeedsRecovery: true, Obstacle: null }, plan.Obstacle);
        cluster.Await(client.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }));
        cluster.Write("a1");
        foreach (var node in new[] { "b2", "b3" })
        {
            AwaitText(world, () => cluster.ReplicaOn(node).Fault, nameof(client.DiscardSupersededReplica));
            var discarded = cluster.Await(client.DiscardSupersededReplica(SimulatedGroup.AddressOf(node), discardLostCommands: true));
            Assert.True(discarded.IsDone, $"{discarded}");
            AwaitText(world, () => cluster.ReplicaOn(node).Fault, "Add the member");
            var added = cluster.Await(client.AddMember(cluster.MemberOn(node)!, SimulatedGroup.AddressOf(node)));
            Assert.True(added.IsDone, $"{added}");
        }

        cluster.AwaitMembers("a1", "b2", "b3").Write("b2").AssertHasAllWrites("b3");
        world.RunUntil(() => cluster.StatusOf("a1").Failover!.StartsWith("The holders have repeated", StringComparison.Ordinal), Long);
    });

    [Fact]
    public void New_holders_continue_from_the_database_and_warn_that_commands_may_be_missing() => SimulatedWorld.Run(6, world =>
    {
        var cluster = Start(world);
        var standby = LagBehind(world, cluster);
        foreach (var holder in Holders)
            world[holder].Kill();
        Promote(world, standby);

        // This node runs no keeper, so it cannot be waited for.
        cluster.Add("b1");
        cluster.Define("other").Start();
        cluster.ClusterOf("other").Join(cluster.ClusterOf("b1").SelfAddress);
        cluster.Add("b2", "b3").AwaitMembers("b1", "b2", "b3");

        cluster.Written.RemoveRange(1, cluster.Written.Count - 1);
        cluster.AssertHasAllWrites("b1");
        Assert.Contains("may be missing", cluster.ReplicaOn("b2").Following!.Failover, StringComparison.Ordinal);
    });

    [Fact]
    public void Holder_that_no_longer_has_the_lost_writes_stays_stopped_and_live_until_a_restart() => SimulatedWorld.Run(7, world =>
    {
        var cluster = Start(world, size: 1);

        // Another writer has all the memory.
        var budget = NodeHeap.Of(world["a1"].System).Retention;
        for (var count = 0; count < 1000; count++)
            budget.Request(budget.Open(), RetentionBudget.MaxBytes);
        Promote(world, LagBehind(world, cluster, writes: 20));

        AwaitText(world, () => cluster.StatusOf("a1").Move, "slot 1 lacks writes");
        Assert.False(cluster.Await(cluster.Read("a1")).IsDone);
        Assert.Contains("stays live", cluster["a1"].Outages.JudgeLiveness().Reason, StringComparison.Ordinal);

        world["a1"].Kill();
        cluster.Start("a1");
        cluster.Written.RemoveRange(1, cluster.Written.Count - 1);
        cluster.AwaitMembers("a1").AssertHasAllWrites("a1");
    });

    [Fact]
    public void Paused_holder_whose_takeover_was_erased_does_not_run_its_old_storage() => SimulatedWorld.Run(8, world =>
    {
        var cluster = Start(world).Add("spare");
        var ids = RecordIds(world).ToList();
        var standby = world.Database.Primary.Copy();
        world["a1"].Pause();
        cluster.AwaitMembers("spare").Write("spare");
        world["spare"].Kill();

        Promote(world, standby);
        world["a1"].Resume();

        world.RunUntil(() => RecordIds(world).Except(ids).Any(), Long);
        cluster.AwaitMembers(Holders).Write("a1").AssertHasAllWrites("a1");
    });

    [Fact]
    public void Successors_without_witnesses_start_only_when_the_silent_holders_have_left_the_cluster() => SimulatedWorld.Run(9, world =>
    {
        var cluster = Start(world).Add("b2", "b3");
        world["a2"].Pause();
        world["a3"].Pause();

        AwaitText(world, () => cluster.StatusOf("b2").Move, "a failover of the database could give it back");
        Assert.Null(cluster.MemberOn("b2") ?? cluster.MemberOn("b3"));

        Down(cluster, "a1", "a2", "a3");
        cluster.AwaitMembers("a1", "b2", "b3").AssertHasAllWrites("b2");
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Successors_without_witnesses_start_when_the_silent_holders_see_their_claims(int size) => SimulatedWorld.Run(9, world =>
    {
        var silent = Holders[(size / 2)..size];
        string[] successors = [.. silent.Select(static holder => $"after-{holder}")];
        var cluster = Start(world, size).Add(successors);
        Array.ForEach(silent, holder => world[holder].Pause());
        foreach (var successor in successors)
            AwaitText(world, () => cluster.StatusOf(successor).Move, "a failover of the database could give it back");

        Array.ForEach(silent, holder => world[holder].Resume());

        cluster.AwaitMembers(successors).Write(successors[0]).AssertHasAllWrites(successors[0]);
    });

    [Fact]
    public void Node_refuses_the_former_primary() => SimulatedWorld.Run(10, world =>
    {
        var cluster = Start(world, size: 1);
        var former = world.Database.Primary;
        Promote(world, former.Copy());
        cluster.Write("a1");

        world.Database.Connect(world["a1"].Disk, former);

        AwaitText(world, () => cluster.StatusOf("a1").Move, "it has reached a former primary");
        Assert.False(cluster.Await(cluster.Read("a1")).IsDone);
        world.Database.Connect(world["a1"].Disk);
        cluster.AwaitMembers("a1").Write("a1").AssertHasAllWrites("a1");
    });

    private static SlotWorld Start(SimulatedWorld world, int size = 3, bool hasRegion = false)
    {
        world.Database.Primary.StandbyLag = TimeSpan.FromSeconds(2);
        var cluster = new SlotWorld(world, size, hasRegion);
        foreach (var holder in Holders[..size])
        {
            cluster.Add(holder);
            world.RunFor(TimeSpan.FromSeconds(1));
        }

        cluster.AwaitMembers(Holders[..size]).Write("a1");
        world.RunFor(Settling);
        return cluster;
    }

    /// <summary>Returns a standby that lacks some acknowledged writes.</summary>
    private static DatabaseServer LagBehind(SimulatedWorld world, SlotWorld cluster, int writes = 3)
    {
        var standby = world.Database.Primary.Copy();
        for (var count = 0; count < writes; count++)
            cluster.Write("a1");
        return standby;
    }

    private static void Promote(SimulatedWorld world, DatabaseServer standby)
    {
        world.Database.Promote(standby);
        foreach (var node in world.Nodes)
            world.Database.Connect(node.Disk);
    }

    private static void Down(SlotWorld cluster, string by, params string[] nodes) =>
        Array.ForEach(nodes, node => cluster.ClusterOf(by).Down(Address.Parse(SimulatedGroup.AddressOf(node))));

    private static void AwaitText(SimulatedWorld world, Func<string?> read, string expected)
    {
        for (var end = world.Now + Long; world.Now < end && read()?.Contains(expected, StringComparison.Ordinal) != true;)
            world.RunFor(TimeSpan.FromMilliseconds(500));
        Assert.Contains(expected, read(), StringComparison.Ordinal);
    }

    /// <summary>Returns the persistence ids of the replicas' records, each of which has a storage id.</summary>
    private static IEnumerable<string> RecordIds(SimulatedWorld world) =>
        world.Database.Journal.Keys.Where(static id => !id.Contains('=', StringComparison.Ordinal) && id.Split(':').Length == 4);
}
