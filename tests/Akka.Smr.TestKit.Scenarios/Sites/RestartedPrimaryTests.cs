using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Nodes of the primary start while the other site does not answer.</summary>
public sealed class RestartedPrimaryTests
{
    private const string Remedy = "call SiteClient.Promote at east with PromotionOptions.OtherSiteIsStopped";

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(12);

    [Fact]
    public void Old_primary_that_cannot_reach_the_new_one_waits_through_restarts_and_then_halts() => Run(1, sites =>
    {
        Replicate(sites);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Link.Partition();

        sites.Start(East);
        AssertWaits(sites, East);
        sites.Crash("e1", "e2");
        sites.Start("e1", "e2");
        AssertWaits(sites, East);

        sites.Link.Heal();
        sites.AwaitRole(East, SiteRole.Halted);
    });

    [Fact]
    public void Primary_that_returns_alone_names_the_promotion_which_keeps_its_data() => Run(2, sites =>
    {
        Replicate(sites);
        sites.Crash([.. East, .. West]);
        sites.Start("e1");
        var status = AwaitWait(sites, "e1");
        Assert.Equal(SiteRole.Starting, status.Role);
        Assert.Contains(status.Problems, static problem => problem.Contains(Remedy, StringComparison.Ordinal));
        Assert.Contains(Remedy, sites.Await(sites["e1"].Status()).Fault, StringComparison.Ordinal);
        Assert.Contains("a majority is needed", sites.Rejection(sites.Site("e1").Promote(Confirmed)), StringComparison.Ordinal);
        sites.Start("e2");
        AwaitWait(sites, "e2");
        Assert.Contains("OtherSiteIsStopped", sites.Rejection(sites.Site("e1").Promote(new PromotionOptions())), StringComparison.Ordinal);

        sites.Await(sites.Site("e1").Promote(Confirmed));

        sites.Write("e1", 2, 1);
        sites.Crash("e1", "e2");
        sites.Start(East);
        sites.AwaitNotes(East, [1, 2]);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(West, [1, 2]);
    });

    [Fact]
    public void Primary_waits_for_a_majority_of_the_standby_and_not_for_its_other_nodes() => Run(3, sites =>
    {
        Replicate(sites);
        sites.Crash([.. East, "w2", "w3"]);
        sites.Start(East);
        AssertWaits(sites, East);

        sites.Start("w2");

        sites.Write("e1", 2, 1);
    });

    [Fact]
    public void Primary_that_loses_its_standby_keeps_serving_and_restarts_node_by_node() => Run(4, sites =>
    {
        Replicate(sites);
        sites.Crash(West);
        sites.Write("e1", 2, 1);

        foreach (var node in East)
        {
            sites.Crash(node);
            sites.Start(node);
            sites.AwaitRole([node], SiteRole.Primary);
        }

        sites.Write("e1", 3, 1);
    });

    [Fact]
    public void Primary_that_has_stored_the_silence_of_its_standby_restarts_until_the_standby_has_returned() => Run(5, sites =>
    {
        Replicate(sites);
        sites.Crash(West);
        sites.World.RunFor(Silence);
        for (var number = 2; number <= 3; number++)
        {
            sites.Crash(East);
            sites.Start(East);
            sites.Write("e1", number, 1);
        }

        // One node misses the standby's return, and keeps what it has stored.
        sites.Crash("e3");
        sites.Start(West);
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.Crash(["e1", "e2", .. West]);
        sites.Start(East);

        AssertWaits(sites, East);
    });

    [Fact]
    public void Wiped_node_that_has_started_first_does_not_confirm_the_others() => Run(6, sites =>
    {
        Replicate(sites);
        sites.Crash([.. East, .. West]);
        sites.Wipe("e3");
        sites.Start("e3");
        sites.AwaitRole(["e3"], SiteRole.Primary);

        sites.Start("e1", "e2");

        AssertWaits(sites, ["e1", "e2"]);
    });

    [Fact]
    public void Promoted_site_restarts_without_the_old_primary() => Run(7, sites =>
    {
        Replicate(sites);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));

        sites.Crash(West);
        sites.Start(West);

        sites.Write("w1", 2, 1);
    });

    [Fact]
    public void Primary_that_has_never_met_its_standby_restarts() => RunStopped(8, sites =>
    {
        sites.Start(East);
        sites.Write("e1", 1, 1);

        sites.Crash(East);
        sites.Start(East);

        sites.Write("e1", 2, 1);
    }, Alone);

    private static void Replicate(SiteWorld sites)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes([.. East, .. West], [1]);
    }

    private static SiteStatus AwaitWait(SiteWorld sites, string node)
    {
        sites.World.RunUntil(() => SiteContext.Of(sites.World[node].System).View.Wait is not null, Long);
        return sites.Await(sites.Site(node).Status());
    }

    /// <summary>The wait lasts for longer than the silence that a running node would store.</summary>
    private static void AssertWaits(SiteWorld sites, string[] nodes)
    {
        var write = sites[nodes[0]].Execute<int>(new Note(9));
        sites.World.RunFor(1.5 * Silence);
        Assert.False(sites.Await(write).IsDone);
        Assert.All(nodes, node => Assert.Equal(SiteRole.Starting, sites.Site(node).Role));
    }
}
