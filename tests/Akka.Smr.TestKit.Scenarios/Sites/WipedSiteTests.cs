using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>A primary that has lost its storage, while the other site may have the only copy.</summary>
[Hazard(102)]
public sealed class WipedSiteTests
{
    private const string Lost = "does not bootstrap notes again";

    [Fact]
    public void Wiped_new_primary_takes_no_commands_and_its_advice_keeps_the_data_of_the_halted_site() => Run(1, sites =>
    {
        PromoteWestAndHaltEast(sites);
        sites.Wipe(West);
        sites.Start(West);

        AssertRefuses(sites, "w1", Lost);
        var problem = Assert.Single(sites.Await(sites.Site("e1").Status()).Problems);
        Assert.Contains(
            "stop all nodes of west, and call SiteClient.Promote at east with PromotionOptions.AcceptInconsistentCut", problem,
            StringComparison.Ordinal);
        Assert.EndsWith(problem, sites.Rejection(sites.Site("e1").Rejoin(discardLostCommands: true)), StringComparison.Ordinal);

        sites.Crash(West);
        sites.Await(sites.Site("e1").Promote(Confirmed with { AcceptInconsistentCut = true }));
        sites.Write("e1", 2, 1);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(West, [1, 2]);
    });

    [Fact]
    public void Halted_site_reports_its_data_before_it_has_started_the_group() => Run(2, sites =>
    {
        PromoteWestAndHaltEast(sites);
        sites.Crash(East);
        sites.Groups = [];
        sites.Start(East);
        sites.Wipe(West);
        sites.Groups = [Notes];
        sites.Start(West);

        AssertRefuses(sites, "w1", Lost);
    });

    [Theory]
    [InlineData("")]
    [InlineData(Alone)]
    public void Wiped_initial_primary_takes_no_commands_and_the_standby_can_be_promoted(string config) => Run(
        3,
        sites =>
        {
            WriteAndWipeEast(sites);
            sites.Start(East);

            AssertRefuses(sites, "e1", Lost);
            sites.Crash(East);
            Assert.True(sites.Await(sites.Site("w1").Promote(Confirmed)).IsConsistent);
            Assert.Equal([1], sites.Read("w2"));
        },
        config);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Wiped_primary_remembers_its_loss_until_the_operator_gives_up_the_data(bool wipesStandby) => Run(4, sites =>
    {
        WriteAndWipeEast(sites);
        sites.Start(East);
        AssertRefuses(sites, "e1", Lost);
        sites.Crash([.. East, .. West]);
        sites.Start(East);
        AssertRefuses(sites, "e1", Lost);

        if (wipesStandby)
        {
            Array.ForEach(West, node => sites.World[node].Disk.Wipe());
            sites.Start(West);
        }
        else
        {
            sites.Crash(East);
            Array.ForEach(East, node => sites.World[node].Reconfigure(ConfigurationFactory.ParseString(Alone)));
            sites.Start(East);
        }

        sites.Write("e1", 9, 1);
        Assert.Equal([9], sites.Read("e2"));
    });

    [Fact]
    public void One_empty_node_of_the_other_site_does_not_confirm_that_there_is_no_data() => Run(5, sites =>
    {
        WriteAndWipeEast(sites);
        sites.Crash("w2", "w3");
        sites.Wipe("w1");
        sites.Start([.. East, "w1"]);

        AssertRefuses(sites, "e1", "until a majority of the nodes of west has answered");
    });

    [Fact]
    public void Wiped_primary_bootstraps_a_group_of_which_the_other_site_has_no_data() => Run(6, sites =>
    {
        WriteAndWipeEast(sites);
        sites.Groups = [Notes, Copies];
        sites.Start(East);

        sites.Write("e1", 5, 1, group: Copies);
        AssertRefuses(sites, "e1", Lost);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Intact_primary_bootstraps_a_new_group_while_the_standby_is_down(bool hasWipedNode) => Run(7, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(West);
        sites.AwaitStoredSilence(East);
        sites.Crash(East);
        if (hasWipedNode)
            sites.World["e3"].Disk.Wipe();
        sites.Groups = [Notes, Copies];
        sites.Start(East);

        sites.Write("e1", 5, 1, group: Copies);
    });

    [Fact]
    public void Wiped_node_does_not_bootstrap_a_group_that_only_it_had_while_the_standby_is_down() => RunStopped(11, sites =>
    {
        sites.World["e3"].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.groups.{Copies}.members = {ListOf(["e3"])}"));
        sites.Start(["e1", "e2", .. West]);
        sites.Groups = [Notes, Copies];
        sites.Start("e3");
        sites.Write("e3", 1, 1, group: Copies);
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        sites.Crash(West);
        sites.Wipe("e3");
        sites.Start("e3");
        sites.World.RunFor(TimeSpan.FromSeconds(20));

        var refused = sites.Await(sites["e3", Copies].Execute<int>(new Note(99)));
        Assert.Contains("does not bootstrap copies again", refused.Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Promoted_site_bootstraps_a_new_group_while_the_old_primary_is_down() => Run(8, sites =>
    {
        WriteAndWipeEast(sites);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Crash(West);
        sites.Groups = [Notes, Copies];
        sites.Start(West);

        sites.Write("w1", 5, 1, group: Copies);
    });

    [Fact]
    public void Wiped_primary_bootstraps_its_local_groups_while_the_standby_is_down() => RunStopped(
        9,
        sites =>
        {
            sites.Start(East);

            sites.Write("e1", 5, 1, group: Copies);
        },
        "akka.smr.site.local-groups = [copies]",
        Notes,
        Copies);

    [Fact]
    public void Backup_at_a_standby_or_a_halted_site_is_rejected_with_the_role_of_the_site() => Run(10, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        AssertRejected("w1", requiresLeader: true, "The site west is the standby.");
        Assert.Single(sites.Await(sites["w1"].Backup(Stream.Null)).Groups);

        PromoteWestAndHaltEast(sites);

        AssertRejected("e1", requiresLeader: true, "The site east has halted");
        AssertRejected("e1", requiresLeader: false, "The site east has halted");

        void AssertRejected(string node, bool requiresLeader, string role)
        {
            var rejected = Assert.Throws<SmrRejectedException>(
                () => sites.Await(sites[node].Backup(Stream.Null, new BackupOptions { RequireLeader = requiresLeader })));
            Assert.Equal(SmrRejection.NotPrimary, rejected.Reason);
            Assert.Contains(role, rejected.Message, StringComparison.Ordinal);
        }
    });

    private static void WriteAndWipeEast(SiteWorld sites)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Wipe(East);
    }

    private static void PromoteWestAndHaltEast(SiteWorld sites)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.AwaitRole(East, SiteRole.Halted);
    }

    private static void AssertRefuses(SiteWorld sites, string node, string reason)
    {
        sites.World.RunFor(TimeSpan.FromSeconds(10));
        var refused = sites.Await(sites[node].Execute<int>(new Note(99)));
        Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
        Assert.Contains(reason, refused.Detail, StringComparison.Ordinal);
    }
}
