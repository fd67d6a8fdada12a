using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Replicated time (§6.3): the leader's monotonic clock, continued from leader to leader.</summary>
public sealed class ClusterTimeRules
{
    [Fact]
    [Hazard(40)]
    public void Cluster_time_continues_from_the_last_entry_and_stops_while_there_is_no_leader()
    {
        var group = TestGroup.WithLeader(3);
        group.Advance(TimeSpan.FromMilliseconds(300));
        group.Propose(group[1], "a");
        group.Settle();
        var before = group[2].AppliedEntries[^1].ClusterTimeTicks;
        group[1].Crash();
        group.Advance(TimeSpan.FromHours(5));
        group.Elect(2);

        Assert.Equal(before, group[2].AppliedEntries[^1].ClusterTimeTicks);
        group.Advance(TimeSpan.FromMilliseconds(70));
        group.Propose(group[2], "b");
        group.Settle();
        Assert.Equal(before + TimeSpan.FromMilliseconds(70).Ticks, group[2].AppliedEntries[^1].ClusterTimeTicks);
    }

    [Fact]
    public void Cluster_time_does_not_jump_when_a_paused_leader_is_elected_again()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Advance(TimeSpan.FromHours(5));
        group.Elect(2);
        group.Heal();
        group.Run(3 * group.Options.HeartbeatInterval);
        var now = group[2].Replica.ClusterTimeAt(group.Now);

        group.Transfer(group[2], 1);
        group.Settle();

        Assert.Equal(RoleKind.Leader, group[1].Replica.Role);
        Assert.InRange(group[1].Replica.ClusterTimeAt(group.Now), now - group.Options.HeartbeatInterval, now);
    }

    [Fact]
    [Hazard(70)]
    public void Cluster_time_of_an_idle_group_continues_from_the_last_time_the_leader_sent()
    {
        var group = TestGroup.WithLeader(3);
        var start = group[1].Replica.ClusterTimeAt(group.Now);
        group.Run(TimeSpan.FromMinutes(1));
        var told = group[2].Replica.ClusterTimeAt(group.Now);
        Assert.InRange(told - start, TimeSpan.FromMinutes(1) - group.Options.HeartbeatInterval, TimeSpan.FromMinutes(1));
        group[1].Crash();
        group.Advance(TimeSpan.FromHours(5));
        Assert.Equal(told, group[2].Replica.ClusterTimeAt(group.Now));

        group.Elect(2);

        Assert.Equal(told, group[2].Replica.ClusterTimeAt(group.Now));
        Assert.Equal(told.Ticks, group[2].AppliedEntries[^1].ClusterTimeTicks);
    }

    [Fact]
    [Hazard(70)]
    public void Former_leader_remembers_the_cluster_time_that_it_has_not_sent()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Advance(TimeSpan.FromMinutes(1));
        var before = group[1].Replica.ClusterTimeAt(group.Now);
        Assert.InRange(before, TimeSpan.FromMinutes(1), TimeSpan.MaxValue);

        group[1].FireTimer();

        Assert.Equal((RoleKind.Follower, before), (group[1].Replica.Role, group[1].Replica.ClusterTimeAt(group.Now)));
    }

    [Fact]
    [Hazard(40)]
    public void Cluster_time_counts_only_elapsed_time_when_the_local_clock_is_far_ahead()
    {
        var group = TestGroup.WithLeader(1);
        var start = group[1].AppliedEntries[^1].ClusterTimeTicks;
        group[1].Crash();
        group[1].Restart();
        group[1].Replica.Step(Input.Applied(new LogIndex(0)), new Instant(TimeSpan.FromDays(9999)));
        group.Advance(TimeSpan.FromDays(9999));
        group.Elect(1);

        Assert.Equal(start, group[1].AppliedEntries[^1].ClusterTimeTicks);
    }

    [Fact]
    [Hazard(38)]
    public void Cluster_time_continues_from_a_snapshot()
    {
        var group = TestGroup.WithLeader(1, new RaftOptions { SnapshotAfterEntries = 2, TrailingEntries = 0 });
        group.Advance(TimeSpan.FromSeconds(3));
        group.Propose(group[1], "a");
        SnapshotRules.FinishSnapshot(group[1]);
        var before = group[1].AppliedEntries[^1].ClusterTimeTicks;
        group[1].Crash();
        group[1].Restart();
        group.Elect(1);

        Assert.Equal(before, group[1].AppliedEntries[^1].ClusterTimeTicks);
    }

    [Fact]
    public void Entries_also_carry_the_wall_clock_time()
    {
        var group = TestGroup.WithLeader(1);
        group.Advance(TimeSpan.FromSeconds(3));
        group.Propose(group[1], "a");

        Assert.Equal(group.Now.UtcTicks, group[1].AppliedEntries[^1].UtcTicks);
    }
}
