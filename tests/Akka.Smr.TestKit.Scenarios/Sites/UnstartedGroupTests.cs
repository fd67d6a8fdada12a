using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>An interrupted switch-over is repeated, reversed or ended by a promotion at a site that has not started a group.</summary>
public sealed class UnstartedGroupTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reversal_is_refused_until_the_site_runs_each_group_that_has_moved(bool runsAtOtherSite) => RunBoth(sites =>
    {
        sites.InterruptAfterMoves("w1");
        Restart(sites, runsAtOtherSite ? East : [.. East, .. West], Notes);

        var refusal = sites.Rejection(sites.Site("e1").SwitchOver());

        Assert.Contains("no replica with the data of copies", refusal, StringComparison.Ordinal);
        Assert.Equal(SiteRole.HandingOver, sites.Site("e1").Role);
        AssertSwitchOverSucceedsWithAllGroups(sites, "e1");
    });

    [Fact]
    public void Reversal_does_not_complete_without_a_group_whose_only_running_replica_crashes() => RunBoth(sites =>
    {
        sites.InterruptAfterMoves("w1");
        Restart(sites, ["e1", "e2"], Notes);
        var back = sites.Site("e1").SwitchOver();
        sites.AwaitRole(East, SiteRole.TakingOver);

        sites.Crash("e3");

        Assert.StartsWith("No replica of copies at east", sites.Rejection(back), StringComparison.Ordinal);
        AssertSwitchOverSucceedsWithAllGroups(sites, "e1");
    });

    [Fact]
    public void Wiped_standby_does_not_take_over_without_a_group_that_it_has_not_started() => RunBoth(sites =>
    {
        sites.InterruptSwitchOver("w1");
        sites.Wipe(West);
        sites.Groups = [Notes];
        sites.Start(West);
        sites.World.RunFor(TimeSpan.FromSeconds(8));

        var refusal = sites.Rejection(sites.Site("w1").SwitchOver());

        Assert.Contains("replicas of copies have caught up", refusal, StringComparison.Ordinal);
        AssertSwitchOverSucceedsWithAllGroups(sites, "w1");
    });

    [Fact]
    public void Promotion_warns_of_a_group_that_has_not_started_and_forks_it_when_it_is_repeated() => RunBoth(sites =>
    {
        var options = Confirmed with { AcceptInconsistentCut = true };
        sites.Crash(East);
        var first = sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Start(East);
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.AwaitCaughtUp("e1");
        var before = sites.Await(sites["w1", Copies].InspectSurvivors()).Epoch;
        sites.InterruptSwitchOver("e1");
        sites.Crash(East);
        Restart(sites, West, Notes);

        var plan = sites.Await(sites.Site("w1").InspectPromotion());
        sites.AwaitCanceled(sites.Site("w1").Promote(options, new StopAt("taking commands.")));
        Restart(sites, West, Notes, Copies);
        var repeated = sites.Await(sites.Site("w1").Promote(options));

        Assert.DoesNotContain("was promoted since, its fencing tokens", string.Join(' ', first.Warnings), StringComparison.Ordinal);
        Assert.Contains("If east was promoted since, its fencing tokens", string.Join(' ', repeated.Warnings), StringComparison.Ordinal);
        Assert.Contains(plan.Warnings, static warning => warning.StartsWith("This site has had data of copies,", StringComparison.Ordinal));
        Assert.InRange(sites.Await(sites["w1", Copies].InspectSurvivors()).Epoch, before + 1, long.MaxValue);
    });

    [Fact]
    public void First_promotion_after_a_switch_over_is_not_taken_for_a_repetition() => RunBoth(sites =>
    {
        sites.InterruptAfterMoves("w1");
        sites.Crash(East);

        var report = sites.Await(sites.Site("w1").Promote(Confirmed));

        Assert.DoesNotContain("interrupted promotion", string.Join(' ', report.Warnings), StringComparison.Ordinal);
    });

    private static void RunBoth(Action<SiteWorld> script) => Run(
        1,
        sites =>
        {
            sites.Write("e1", 1, 1);
            sites.Write("e1", 1, 1, group: Copies);
            sites.AwaitCaughtUp("w1");
            script(sites);
        },
        groups: [Notes, Copies]);

    private static void Restart(SiteWorld sites, string[] nodes, params string[] groups)
    {
        sites.Crash(nodes);
        sites.Groups = groups;
        sites.Start(nodes);
        sites.World.RunFor(TimeSpan.FromSeconds(5));
    }

    private static void AssertSwitchOverSucceedsWithAllGroups(SiteWorld sites, string caller)
    {
        Restart(sites, [.. East, .. West], Notes, Copies);
        sites.Await(sites.Site(caller).SwitchOver());
        sites.Write(caller, 2, 1, group: Copies);
        Assert.Equal([1, 2], sites.Read(caller, group: Copies));
    }
}
