using Akka.Configuration;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.OutdatedNodeSerializer;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Sites with nodes of an earlier release.</summary>
[Trait("Category", "Slow")]
public sealed class OutdatedSiteTests
{
    private static readonly string Hold = $"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Previous}";

    [Fact]
    public void Outdated_standby_keeps_its_copy_and_follows_again_once_it_is_upgraded_with_a_hold() =>
        RunFollowed(1, static sites => AssertRefusedUntil(sites, ConfigurationFactory.ParseString(Hold).WithFallback(Upgraded)));

    [Fact]
    public void Outdated_standby_of_a_group_at_its_level_is_refused_until_it_runs_the_previous_release_with_the_hold() =>
        RunFollowed(8, static sites => AssertRefusedUntil(sites, Previous), Hold);

    [Fact]
    public void Standby_of_the_previous_release_gets_nothing_from_a_group_above_its_level() => RunFollowed(1, static sites =>
    {
        Restart(sites, Previous, West);

        AssertNotServed(sites, West);
        Assert.Equal(TooOld("w1"), sites.Await(sites["e1"].Status()).VersionWarning);
    });

    [Fact]
    public void Outdated_standby_gets_nothing_before_its_first_hello() => RunFollowed(2, static sites =>
    {
        Restart(sites, Unheard, West);
        sites.AwaitStoredSilence(East);
        Restart(sites, Upgraded, East);

        AssertNotServed(sites, West);
    });

    [Fact]
    public void Outdated_node_gets_nothing_from_its_own_site_and_blocks_a_promotion_until_it_stops() => RunFollowed(3, static sites =>
    {
        Restart(sites, Outdated, "w3");

        AssertNotServed(sites, "w3");

        // The outdated caller does not notice its own version, so the primary refuses.
        Assert.Contains(
            $"of the primary can't take a cut: {FeatureLevels.DescribeOutdated("w3")}", sites.Rejection(sites.Site("w3").SwitchOver()),
            StringComparison.Ordinal);
        AssertRefused(sites, sites.Site("w1").Promote(Confirmed), "w3");
        Assert.Equal(SiteRole.Standby, sites.Site("w1").Role);
        sites.Crash("w3");
        sites.AwaitNotes(["w1", "w2"], [1, 2]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
    });

    [Fact]
    public void Standby_follows_an_outdated_primary_and_can_be_promoted_but_not_switched_over() => RunFollowed(4, static sites =>
    {
        Restart(sites, Outdated, East);
        sites.Write("e1", 2, 1);

        sites.AwaitNotes(West, [1, 2]);
        AssertReported(sites, "w1", "e1, e2, e3");
        AssertRefused(sites, sites.Site("w1").SwitchOver(), "e1, e2, e3");
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal([1, 2], sites.Read("w2"));
    });

    [Fact]
    public void Primary_halts_for_the_promotion_of_an_outdated_site() => RunFollowed(5, static sites =>
    {
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Restart(sites, Outdated, West);

        sites.Start(East);

        sites.AwaitRole(East, SiteRole.Halted);
    });

    [Fact]
    public void Outdated_survivor_is_an_obstacle_to_a_recovery() => RunFollowed(6, static sites =>
    {
        Restart(sites, Outdated, "e2");
        sites.Wipe("e1", "e3");
        sites.Start("e1");

        sites.Until(
            () => sites["e1"].InspectSurvivors(),
            static plan => plan.NeedsRecovery && plan.Obstacle == FeatureLevels.DescribeOutdated("e2"));
    });

    [Fact]
    public void Empty_node_of_the_previous_release_is_an_obstacle_to_the_recovery_of_a_higher_level() => RunFollowed(7, static sites =>
    {
        sites.Wipe("e1", "e3");
        sites.World["e3"].Reconfigure(Previous);
        sites.Start("e3");

        sites.Until(
            () => sites["e2"].InspectSurvivors(),
            static plan => plan.NeedsRecovery && plan.Obstacle == TooOld("e3"));
    });

    private static string? TooOld(string node) => FeatureLevels.RefusalOf(node, FeatureLevels.Previous, FeatureLevels.Newest);

    private static void RunFollowed(ulong seed, Action<SiteWorld> script, string config = "") => Run(
        seed,
        sites =>
        {
            sites.Write("e1", 1, 1);
            sites.AwaitNotes(West, [1]);
            script(sites);
        },
        config);

    private static void AssertRefusedUntil(SiteWorld sites, Config upgrade)
    {
        Restart(sites, Outdated, West);

        AssertNotServed(sites, West);
        AssertReported(sites, "e1", "w1, w2, w3");

        Restart(sites, upgrade, West);
        sites.AwaitNotes(West, [1, 2]);
        sites.AwaitCaughtUp("e1");
        Assert.Null(sites.Await(sites["e1"].Status()).VersionWarning);
    }

    private static void Restart(SiteWorld sites, Config version, params string[] nodes)
    {
        sites.Crash(nodes);
        Array.ForEach(nodes, node => sites.World[node].Reconfigure(version));
        sites.Start(nodes);
    }

    private static void AssertNotServed(SiteWorld sites, params string[] nodes)
    {
        var index = sites.Write("e1", 2, 1);
        sites.World.RunFor(TimeSpan.FromSeconds(10));
        sites.AwaitNotes(nodes, [1]);
        Assert.All(nodes, node => Assert.InRange(sites.Await(sites[node].Status()).LastLogIndex, 1, index - 1));
    }

    private static void AssertReported(SiteWorld sites, string observer, string outdated)
    {
        Assert.Contains(FeatureLevels.DescribeOutdated(outdated), sites.Await(sites.Site(observer).Status()).Problems);
        Assert.Equal(FeatureLevels.DescribeOutdated(outdated), sites.Await(sites[observer].Status()).VersionWarning);
    }

    private static void AssertRefused(SiteWorld sites, Task call, string outdated) =>
        Assert.Contains(FeatureLevels.DescribeOutdated(outdated), sites.Rejection(call), StringComparison.Ordinal);
}
