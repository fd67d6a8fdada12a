using Akka.Actor;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Mistakes of operators, and faults at unlucky moments.</summary>
public sealed class SiteMistakeTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    [InlineData(450)]
    [InlineData(550)]
    [InlineData(650)]
    public void Old_primary_can_be_promoted_if_the_standby_is_lost_during_a_switch_over(int milliseconds) => Run(1, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes(West, [1, 2]);
        _ = sites.Site("w1").SwitchOver();
        sites.AwaitRole(East, SiteRole.HandingOver);
        sites.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        sites.Crash(West);
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        sites.Await(sites.Site("e1").Promote(Confirmed with { AcceptInconsistentCut = true }));

        sites.Write("e2", 3, 1);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(East, sites.Await(sites["e1"].Status()).Members.Select(static member => member.Name).Order());
        sites.Write("e2", 4, 1);
    });

    [Fact]
    public void Promotion_of_groups_that_are_newer_than_the_cut_is_not_called_consistent() => RunStopped(
        2,
        sites =>
        {
            sites.Groups = [];
            sites.Start([.. East, .. West]);
            sites.AwaitStatus("w1", static status => status.CutAt is not null);
            foreach (var system in East.Concat(West).Select(node => sites.World[node].System))
            {
                foreach (var group in new[] { Notes, Copies })
                    Smr.Get(system).Start(GroupSettings.Create(group, system.Settings.Config), sites.Machine, Props.Empty);
            }

            var index = sites.Write("e1", 1, 2);
            sites.AwaitStatus("w1", status => status.Groups is [{ IsCopying: false }, var notes] && notes.StoredIndex >= index);
            sites.Crash(East);

            Assert.False(sites.Await(sites.Site("w1").InspectPromotion()).HasConsistentCut);
            Assert.Contains("newer than the cut", sites.Rejection(sites.Site("w1").Promote(Confirmed)), StringComparison.Ordinal);
            Assert.False(sites.Await(sites.Site("w1").Promote(Confirmed with { AcceptInconsistentCut = true })).IsConsistent);
            Assert.Equal([1, 2], sites.Read("w2"));
        },
        "akka.smr.site.cut-interval = 2 m");

    [Theory]
    [InlineData("w3", "full")]
    [InlineData("w3", "stalled")]
    [InlineData("w1", "full from the start")]
    public void Standby_advances_while_one_node_cannot_store_its_state(string node, string disk) => Run(3, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        if (disk == "full from the start")
            sites.Wipe(node);
        if (disk == "stalled")
            sites.World[node].Disk.Stall();
        else
            sites.World[node].Disk.Fill();
        if (disk == "full from the start")
            sites.Start(node);
        sites.World.RunFor(TimeSpan.FromSeconds(15));

        sites.Write("e1", 2, 1);

        sites.AwaitNotes(West.Except([node]), [1, 2]);
    });

    [Fact]
    public void New_sites_that_each_name_themselves_the_initial_primary_take_no_commands() => Run(
        4,
        sites =>
        {
            sites.World.RunFor(TimeSpan.FromSeconds(20));

            Assert.All(East.Concat(West), node => Assert.Equal(SiteRole.Starting, sites.Site(node).Role));
        },
        "akka.smr.site.initial-primary = OWN-SITE");

    [Fact]
    public void Primary_whose_disks_have_gone_back_in_time_is_reported_and_the_cut_stays() => Run(5, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.World.RunFor(TimeSpan.FromSeconds(5));
        foreach (var disk in East.Select(node => sites.World[node].Disk))
            (disk.AcknowledgesUnflushed, disk.FlushLag) = (true, Latency.Of(TimeSpan.FromHours(1)));
        sites.Write("e1", 2, 60);
        sites.AwaitNotes(West, Enumerable.Range(1, 61));
        sites.Crash(East);
        sites.World.RunFor(TimeSpan.FromSeconds(5));
        var cutAt = sites.Await(sites.Site("w1").Status()).CutAt;

        sites.Start(East);
        sites.Write("e1", 100, 1);
        Assert.DoesNotContain(61, sites.Read("e1"));
        sites.World.RunFor(TimeSpan.FromSeconds(20));

        var status = sites.Await(sites.Site("w1").Status());
        Assert.Contains(status.Problems, static problem => problem.Contains("has lost committed entries", StringComparison.Ordinal));
        Assert.Equal(cutAt, status.CutAt);

        // The primary's log grows past the standby's.
        sites.Write("e1", 101, 90);
        sites.AwaitStatus("w1", static status => status.Problems.Any(
            static problem => problem.Contains("has another entry at index", StringComparison.Ordinal)));
        sites.AwaitNotes(West, Enumerable.Range(1, 61));
    });

    [Fact]
    public void Initial_primary_that_was_replaced_and_wiped_does_not_bootstrap_while_the_link_is_down() => Run(6, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Await(sites.Site("w1").SwitchOver());
        sites.Wipe(East);
        sites.Link.Partition();

        sites.Start(East);
        sites.World.RunFor(TimeSpan.FromSeconds(10));

        var refused = sites.Await(sites["e1"].Execute<int>(new Note(99)));
        Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
        Assert.Contains("bootstrap-alone", refused.Detail, StringComparison.Ordinal);
        sites.Link.Heal();
        sites.AwaitNotes(East, [1]);
    });

    [Fact]
    public void Group_stays_in_the_cut_while_both_sites_restart_and_start_it_late() => Run(
        7,
        sites =>
        {
            sites.Write("e1", 1, 1, group: Copies);
            sites.AwaitNotes(West, [1], Copies);
            sites.Crash([.. East, .. West]);

            sites.Groups = [Notes];
            sites.Start([.. East, .. West]);
            sites.World.RunFor(TimeSpan.FromSeconds(15));
            sites.Crash([.. East, .. West]);
            sites.Groups = [Notes, Copies];
            sites.Start(West);

            sites.AwaitNotes(West, [1], Copies);
            Assert.True(sites.Await(sites.Site("w1").Promote(Confirmed)).IsConsistent);
        },
        "",
        Notes,
        Copies);

    [Fact]
    public void Group_that_neither_site_runs_any_more_leaves_the_cut() => Run(
        8,
        sites =>
        {
            sites.Write("e1", 1, 1, group: Copies);
            sites.AwaitNotes(West, [1], Copies);
            sites.Crash([.. East, .. West]);

            sites.Groups = [Notes];
            sites.Start([.. East, .. West]);

            sites.Write("e1", 2, 1);
            sites.AwaitNotes(West, [2]);
        },
        "",
        Notes,
        Copies);
}
