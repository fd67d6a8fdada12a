using Akka.Configuration;
using Akka.Smr.Model.Health;
using Akka.Smr.TestKit.Scenarios.Sites;
using Xunit;
using Xunit.Abstractions;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests <c>commit-quorum</c> on simulated nodes.</summary>
public sealed class CommitQuorumTests(ITestOutputHelper output)
{
    private const string Five = "a1 a2 b1 b2 c1";

    [Fact]
    public void Two_voters_in_the_leaders_zone_commit_in_a_fifth_of_the_time() => SimulatedWorld.Run(1, world =>
    {
        var group = Start(world, quorum: 0);
        var majority = group.TimeOfWrite("a1");

        Assert.True(group.Await(group["c1"].ChangeCommitQuorum(2)).IsDone);

        var local = group.TimeOfWrite("a1");
        output.WriteLine($"A write takes {local.TotalMilliseconds} ms instead of {majority.TotalMilliseconds} ms.");
        Assert.InRange(local, TimeSpan.Zero, majority / 5);
        var status = group.Await(group["c1"].StatusOf(group.StatusOf("c1").Members.Single(static member => member.Name == "a1")));
        Assert.Equal((2, 4), (status.CommitQuorum, status.ElectionQuorum));
        Assert.Contains("3 of 5 voters", group.Await(group["a1"].ChangeCommitQuorum(1)).Detail, StringComparison.Ordinal);
        Assert.Equal(SmrRejection.InvalidChange, group.Await(group["a1"].ChangeCommitQuorum(4)).Rejection);
    });

    [Fact]
    public void Leader_with_one_follower_keeps_writing_and_needs_no_recovery() => SimulatedWorld.Run(2, world =>
    {
        var group = Start(world, quorum: 2);
        Assert.Equal(1, Judge(world, group, Five).MayFail);

        Array.ForEach(["b1", "b2", "c1"], node => world[node].Crash());

        Assert.True(Judge(world, group, "a1 a2") is { Level: HealthLevel.Degraded, MayFail: 0 });
        Assert.False(group.Await(group["a2"].InspectSurvivors()).NeedsRecovery);
        Assert.Contains("too few voters", group.Await(group["a1"].TransferLeadership("a2")).Detail, StringComparison.Ordinal);
        Assert.Contains("too few voters", group.Await(group["a1"].ChangeCommitQuorum(0)).Detail, StringComparison.Ordinal);
        group.Write("a2");
        Assert.True(group.Await(group["a1"].RemoveMember("b1", force: true)).IsDone);
        Assert.True(group.Await(group["a1"].RemoveMember("b2")).IsDone);
        group.TransferTo("a2");
    });

    [Fact]
    public void Three_of_five_survivors_cannot_elect_and_their_plan_reports_possible_loss() => SimulatedWorld.Run(3, world =>
    {
        var group = Start(world, quorum: 2);
        group.Write("a1");

        Array.ForEach(["a1", "a2"], node => world[node].Crash());

        Assert.Equal(HealthLevel.Unavailable, Judge(world, group, "b1 b2 c1", seconds: 0.1).Level);
        group.AssertLeaderStays(8);
        Assert.StartsWith("It needs 4 voters, but only 3", Judge(world, group, "b1 b2 c1").Advice, StringComparison.Ordinal);
        var plan = group.Await(group["b1"].InspectSurvivors());
        Assert.True(plan is { NeedsRecovery: true, MayLoseCommands: true });
        group.Await(group["b1"].Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }));
        group.Write("b1");
        Assert.True(group.StatusOf("b1") is { CommitQuorum: 2, ElectionQuorum: 2 });
    });

    [Fact]
    public void Plan_reports_possible_loss_if_the_survivors_have_missed_the_end_of_a_change() => SimulatedWorld.Run(6, world =>
    {
        var group = Start(world, quorum: 0);
        group.Write("a1");
        Assert.True(group.Await(group["a1"].ChangeCommitQuorum(2)).IsDone);
        world.Network.Across(["a1", "a2"], ["b1", "b2", "c1"]).Partition();
        var acknowledged = group.Write("a1");

        Array.ForEach(["a1", "a2"], node => world[node].Crash());

        var plan = group.Await(group["b1"].InspectSurvivors());
        Assert.True(group.StatusOf("b1") is { CommitQuorum: 0, IncomingCommitQuorum: 2 } && plan.LastIndex < acknowledged);
        Assert.True(plan is { NeedsRecovery: true, MayLoseCommands: true });
    });

    [Fact]
    public void Node_warns_if_its_setting_is_not_the_groups_commit_quorum() => SimulatedWorld.Run(7, world =>
    {
        var group = Start(world, quorum: 2);
        group.Write("a1");
        Assert.Empty(group.Warnings);
        Assert.True(group.Await(group["a1"].ChangeCommitQuorum(3)).IsDone);
        world.RunFor(Seconds(1));
        group.Warnings.Clear();

        group.Start("c1");
        world.RunFor(Seconds(3));

        Assert.Contains("commit quorum is 3, but commit-quorum is 2", Assert.Single(group.Warnings), StringComparison.Ordinal);
    });

    [Fact]
    public void Commit_quorum_survives_a_switch_over_and_a_promotion() => SiteWorld.Run(4, static sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        Assert.True(sites.Await(sites["e1"].ChangeCommitQuorum(2)).IsDone);

        sites.Await(sites.Site("w1").SwitchOver());

        sites.Write("w1", 2, 1);
        Assert.Equal(2, sites.Await(sites["w1"].Status()).CommitQuorum);

        sites.AwaitNotes(SiteWorld.East, [1, 2]);
        sites.AwaitCaughtUp("e1");
        sites.Crash(SiteWorld.West);
        sites.World.RunFor(Seconds(10));
        sites.Await(sites.Site("e1").Promote(SiteWorld.Confirmed));

        Assert.Equal(2, sites.Await(sites["e1"].Status()).CommitQuorum);
    });

    [Theory]
    [InlineData("a1 b1 c1", 1, "at least 2")]
    [InlineData("a1 b1 c1", 3, "2 of 3 voters")]
    [InlineData("a1 b1 cw", 2, "witness")]
    public void Unsafe_setting_fails_the_start(string nodes, int quorum, string reason) => SimulatedWorld.Run(5, world =>
    {
        var error = Assert.Throws<ConfigurationException>(() => new ZoneWorld(world, nodes, $"commit-quorum = {quorum}"));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    });

    private static ZoneWorld Start(SimulatedWorld world, int quorum)
    {
        var group = new ZoneWorld(world, Five, $"commit-quorum = {quorum}");
        group.TransferTo("a1");
        return group;
    }

    private static GroupVerdict Judge(SimulatedWorld world, ZoneWorld group, string running, double seconds = 3)
    {
        world.RunFor(Seconds(seconds));
        var statuses = Array.ConvertAll(running.Split(' '), group.StatusOf);
        return HealthRules.Judge(new GroupObservation(statuses[0].Members, statuses));
    }
}
