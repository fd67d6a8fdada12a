using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

/// <summary>An interrupted switch-over is repeated or reversed at a site that does not run one of the groups yet.</summary>
public sealed class UnstartedGroupTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reversal_is_refused_until_the_site_runs_each_group_that_has_moved(bool runsAtOtherSite) => RunBoth(sites =>
    {
        InterruptAfterMoves(sites);
        Restart(sites, runsAtOtherSite ? East : [.. East, .. West], Notes);

        var refusal = sites.Rejection(sites.Site("e1").SwitchOver());

        Assert.Contains("no replica with the data of copies", refusal, StringComparison.Ordinal);
        Assert.Equal(SiteRole.HandingOver, sites.Site("e1").Role);
        AssertSwitchOverSucceedsWithAllGroups(sites, "e1");
    });

    [Fact]
    public void Reversal_does_not_complete_without_a_group_whose_only_running_replica_crashes() => RunBoth(sites =>
    {
        InterruptAfterMoves(sites);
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

    private static void InterruptAfterMoves(SiteWorld sites)
    {
        var call = sites.Site("w1").SwitchOver(new StopAfterMoves());
        sites.World.RunUntil(() => call.IsCompleted, Long);
        Assert.True(call.IsCanceled);
    }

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

    private sealed class StopAfterMoves : IProgress<string>
    {
        public void Report(string value)
        {
            if (value.EndsWith("taking commands.", StringComparison.Ordinal))
                throw new OperationCanceledException();
        }
    }
}
