using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests <c>leader-zone</c> on simulated nodes. The delay is 4 s, and the pause 30 s.</summary>
public sealed class LeaderZoneTests
{
    private const string InA = "leader-zone = a";

    [Theory]
    [InlineData('a')]
    [InlineData('b')]
    [InlineData('c')]
    public void Leadership_moves_to_the_zone_and_stays(char zone) => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", $"leader-zone = {zone}");

        group.AwaitLeaderIn(zone);

        group.AssertLeaderStays(30);
        Assert.Empty(group.Warnings);
        var status = group.Await(group["a1"].StatusOf(group.StatusOf("a1").Members.Single(member => member.Name == "b1")));
        Assert.Equal(("b", $"{zone}"), (status.Zone, status.LeaderZone));
    });

    [Fact]
    public void Other_zone_leads_during_a_failure_and_leadership_returns_after_the_delay() => SimulatedWorld.Run(2, world =>
    {
        var group = WithoutZoneA(world);
        group.Write("b1");
        group.AssertLeaderStays(20);
        Assert.Empty(group.Warnings);

        group.Start("a1");

        group.AssertLeaderStays(4);
        group.AwaitLeaderIn('a');
    });

    [Fact]
    public void Leadership_returns_under_continuous_writes_and_none_is_lost() => SimulatedWorld.Run(3, world =>
    {
        var group = WithoutZoneA(world);
        group.Start("a1");
        var (writes, end) = (0, world.Now + Seconds(12));

        for (; world.Now < end; writes++)
            group.Write("c1");

        Assert.Equal("a1", group.Leader);
        Assert.Equal(writes + 1, group.Await(group["b1"].Query<Counted>(new GetCount())).Value!.Count);
    });

    [Fact]
    public void Member_that_keeps_restarting_gets_no_leadership() => SimulatedWorld.Run(4, world =>
    {
        var group = WithoutZoneA(world);

        for (var i = 0; i < 8; i++)
        {
            group.Start("a1");
            group.AssertLeaderStays(3.5);
        }

        group.AwaitLeaderIn('a');
    });

    [Fact]
    public void Lagging_member_gets_no_leadership_until_it_has_caught_up() => SimulatedWorld.Run(5, world =>
    {
        var group = WithoutZoneA(world);
        var leaders = group.Leaders.Count;
        world["a1"].Disk.WriteLatency = Latency.Of(Seconds(0.7));
        group.Start("a1");

        for (var end = world.Now + Seconds(20); world.Now < end;)
            group.Write(group.Leader);

        Assert.Equal(leaders, group.Leaders.Count);
        world["a1"].Disk.WriteLatency = Latency.None;
        group.AwaitLeaderIn('a');
    });

    [Fact]
    public void Diverged_member_gets_no_leadership_until_its_state_is_replaced() => SimulatedWorld.Run(6, world =>
    {
        var group = WithoutZoneA(world);
        group.Start("a1", step: 2);

        group.AssertLeaderStays(20);

        Assert.Equal(ReplicaFault.Diverged, group.StatusOf("a1").FaultKind);
        var described = group.Await(ReplicaOn(world, "a1").Ask<GroupDescription>(new DescribeGroup(Name)));
        Assert.True(described.Zone is { ServesReads: false, MayLead: false });
        group.Start("a1");
        group.AwaitLeaderIn('a');
    });

    [Fact]
    public void Member_that_is_shutting_down_gets_no_leadership() => SimulatedWorld.Run(7, world =>
    {
        var group = WithoutZoneA(world);
        group.Start("a1");
        world.RunFor(Seconds(2));

        ReplicaOn(world, "a1").Tell(PrepareToLeave.Instance);

        group.AssertLeaderStays(20);
    });

    [Fact]
    public void Transfers_that_do_not_last_are_repeated_after_growing_delays() => SimulatedWorld.Run(8, world =>
    {
        // The priority makes the same member lead after each failure.
        var group = new ZoneWorld(world, "a1 b1 c1", InA);
        world.RunFor(Seconds(1));
        Assert.True(group.Await(group["b1"].ChangePriority("b1", 3)).IsDone);
        group.AwaitLeaderIn('a');
        group.AssertLeaderStays(30);
        var waits = new List<double>();

        for (var i = 0; i < 3; i++)
        {
            group.Kill("a1");
            group.Start("a1");
            var start = world.Now;
            group.AwaitLeaderIn('a', seconds: 60);
            waits.Add((world.Now - start).TotalSeconds);
        }

        Assert.Collection(
            waits, wait => Assert.InRange(wait, 4, 8), wait => Assert.InRange(wait, 8, 16), wait => Assert.InRange(wait, 16, 32));
    });

    [Fact]
    public void Members_that_prefer_each_others_zones_do_not_pass_leadership_around() => SimulatedWorld.Run(9, world =>
    {
        var group = new ZoneWorld(
            world, "a1 b1 c1", ofNode: node => $"akka.smr.group.leader-zone = {node[0] switch { 'a' => 'b', 'b' => 'c', _ => 'a' }}");

        group.AssertLeaderStays(40);

        Assert.Contains("have another leader-zone", Assert.Single(group.Warnings), StringComparison.Ordinal);
    });

    [Fact]
    public void Rolling_change_of_the_zone_ends_in_the_new_zone() => SimulatedWorld.Run(10, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", InA);
        group.AwaitLeaderIn('a');
        var before = group.Leaders.Count;

        foreach (var node in "b1 c1 a1".Split(' '))
        {
            world[node].Reconfigure("akka.smr.group.leader-zone = b");
            world.RunUntil(world[node].Leave(), Seconds(30));
            group.Start(node);
            world.RunFor(Seconds(15));
        }

        Assert.Equal("b1", group.Leader);
        Assert.InRange(group.Leaders.Count - before, 1, 2);
    });

    [Fact]
    public void Member_without_zone_settings_takes_part_like_an_earlier_version() => SimulatedWorld.Run(11, world =>
    {
        // Such a member sends exactly what an earlier version sends.
        var group = new ZoneWorld(
            world, "a1 b1 c1", InA, node => node == "c1" ? "akka.smr { zone = \"\", group.leader-zone = \"\" }" : "");
        group.TransferTo("c1");
        group.AssertLeaderStays(40);

        group.TransferTo("b1");

        group.AwaitLeaderIn('a');
        group.Write("c1");
    });

    [Theory]
    [InlineData("a1 b1 c1", "x", "a1 is in \"a\", b1 is in \"b\", c1 is in \"c\".")]
    [InlineData("a1 b1 cw", "c", "a1 is in \"a\", b1 is in \"b\".")]
    public void Zone_without_a_data_voter_gets_one_warning(string nodes, string zone, string members) => SimulatedWorld.Run(12, world =>
    {
        var group = new ZoneWorld(world, nodes, $"leader-zone = {zone}");

        group.AssertLeaderStays(20);

        var warning = Assert.Single(group.Warnings);
        Assert.Contains($"leader-zone = \"{zone}\" has no effect, because no voter with data", warning, StringComparison.Ordinal);
        Assert.EndsWith(members, warning, StringComparison.Ordinal);
        Assert.EndsWith(group.StatusOf(group.Leader).LeaderZoneWarning!, warning, StringComparison.Ordinal);
    });

    [Fact]
    public void Operators_transfer_lasts_for_the_pause_even_if_the_former_leader_restarts() => SimulatedWorld.Run(13, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", InA);
        group.AwaitLeaderIn('a');

        group.TransferTo("c1");

        group.AssertLeaderStays(2);
        group.Start("a1");
        group.AssertLeaderStays(27);
        group.AwaitLeaderIn('a');
    });

    [Fact]
    public void Operators_transfer_to_the_leader_itself_starts_the_pause() => SimulatedWorld.Run(14, world =>
    {
        var group = WithoutZoneA(world);
        group.TransferTo(group.Leader);

        group.Start("a1");

        group.AssertLeaderStays(28);
        group.AwaitLeaderIn('a');
    });

    [Theory]
    [InlineData('a', 8)]
    [InlineData('b', 8)]
    [InlineData('a', 40)]
    public void Leader_that_shuts_down_hands_over_within_the_zone(char zone, int idleSeconds) => SimulatedWorld.Run(15, world =>
    {
        // The core alone would choose the member with the highest priority.
        var group = new ZoneWorld(world, "a1 a2 b1 b2 c1", $"leader-zone = {zone}");
        group.AwaitLeaderIn(zone);
        world.RunFor(Seconds(1));
        Assert.True(group.Await(group["c1"].ChangePriority("c1", 3)).IsDone);
        group.AssertLeaderStays(idleSeconds);
        var (leader, before) = (group.Leader, group.Leaders.Count);

        world.RunUntil(world[leader].Leave(), Seconds(30));
        world.RunFor(Seconds(10));

        Assert.Equal([$"{zone}{(leader[1] == '1' ? 2 : 1)}"], group.Leaders.Skip(before));
    });

    [Fact]
    public void Quiesced_group_does_no_work_for_a_zone_that_is_down_and_returns_to_it() => SimulatedWorld.Run(
        16,
        world =>
        {
            var group = new ZoneWorld(world, "a1 b1 c1", $"raft.sleep-after = 300 ms\n{InA}");
            group.AwaitLeaderIn('a');
            group.Kill("a1");

            // A replica reads its scrub's bookmark once, 30 s after its start.
            world.RunFor(Seconds(35));
            var steps = ReplicaSteps();
            Assert.NotEqual(0, steps);

            group.AssertLeaderStays(60);

            Assert.Equal(steps, ReplicaSteps());
            group.Start("a1");
            group.AwaitLeaderIn('a', seconds: 30);
            world.RunFor(Seconds(35));
            steps = ReplicaSteps();
            group.AssertLeaderStays(60);
            Assert.Equal((steps, true), (ReplicaSteps(), group.StatusOf("a1").IsAsleep));

            int ReplicaSteps() => world.Trace.Lines.Count(static line => line.Contains($"smr-replica-{Name}", StringComparison.Ordinal));
        },
        keepsText: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Quiesced_group_returns_to_a_zone_that_was_partitioned_or_suspended(bool isSuspended) => SimulatedWorld.Run(17, world =>
    {
        var group = new ZoneWorld(world, "a1 b1 c1", $"raft.sleep-after = 300 ms\n{InA}");
        group.AwaitLeaderIn('a');
        group.AssertLeaderStays(5);
        if (isSuspended)
            world["a1"].Pause();
        else
            group.ToMembers("a1").Partition();
        world.RunFor(Seconds(9));
        Assert.NotEqual("a1", group.Leader);

        if (isSuspended)
            world["a1"].Resume();
        else
            group.ToMembers("a1").Heal();

        group.AwaitLeaderIn('a', seconds: 30);
    });

    /// <summary>Returns a group whose preferred leader has led for a while, and is now down.</summary>
    private static ZoneWorld WithoutZoneA(SimulatedWorld world)
    {
        var group = new ZoneWorld(world, "a1 b1 c1", InA);
        group.AwaitLeaderIn('a');
        group.Write("a1");
        group.AssertLeaderStays(25);
        group.Kill("a1");
        return group;
    }
}
