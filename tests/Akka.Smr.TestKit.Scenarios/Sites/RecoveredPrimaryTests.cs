using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The primary is recovered while nodes of the standby are down.</summary>
public sealed class RecoveredPrimaryTests
{
    [Fact]
    public void Standby_that_was_down_during_two_recoveries_follows_without_a_rejoin() => Run(1, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
        sites.World.RunFor(TimeSpan.FromSeconds(2));
        sites.Crash([.. West, "e1"]);
        sites.Wipe("e2");
        sites.Start("e2");
        Recover(sites, "e3");
        sites.Write("e3", 3, 1);
        sites.Crash("e2");
        Recover(sites, "e3");
        sites.Write("e3", 4, 1);

        sites.Start(West);

        sites.AwaitNotes(West, [1, 2, 3, 4]);
    });

    [Fact]
    public void Standby_whose_only_lost_entry_is_that_of_an_election_follows_without_a_rejoin() => Run(4, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
        sites.World.RunFor(TimeSpan.FromSeconds(2));
        var kept = sites.Await(sites["e3"].Status()).LastLogIndex;
        sites.Crash(East);
        sites.Start("e1", "e2");
        sites.Until(() => sites["w1"].Status(), status => status.LastLogIndex > kept);
        sites.Crash("e1", "e2");
        sites.Start("e3");
        Recover(sites, "e3");
        sites.Write("e3", 3, 1);

        sites.AwaitNotes(West, [1, 2, 3]);
    });

    [Fact]
    public void Node_that_was_down_during_a_rejoin_gets_its_waiver_from_the_other_nodes() => Run(2, sites =>
    {
        LoseNote3(sites);
        sites.Crash("w3");
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(["w1", "w2"], [1, 2, 4]);

        sites.Start("w3");

        sites.AwaitNotes(West, [1, 2, 4]);
    });

    [Fact]
    public void Rejoin_does_not_cover_a_later_recovery_even_if_its_discard_epoch_is_higher() => Run(3, sites =>
    {
        var context = SiteContext.Of(sites.World["w1"].System);
        LoseNote3(sites, beforeStandbyReturns: () =>
        {
            // This is the record of a rejoin at which another group had an epoch from a clock that was ahead.
            var record = context.View.Record with { IsRejoined = true, DiscardEpoch = long.MaxValue / 2 };
            var request = new SiteRequest(1, SiteStep.Update, record);
            sites.World["w1"].System.ActorSelection("/system/smr-site").Tell(request);
            sites.World.RunFor(TimeSpan.FromSeconds(2));
            Assert.Equal(record.DiscardEpoch, context.View.Record.DiscardEpoch);
        });

        sites.World.RunFor(TimeSpan.FromSeconds(5));

        sites.AwaitNotes(West, [1, 2, 3]);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Running_standby_keeps_a_table_copy_that_its_journal_lacks_if_the_recovery_has_lost_it(bool isLost) => RunStopped(5, sites =>
    {
        sites.Machine = Props.Create<Disks.ScrubTests.Rows>();
        sites.Start([.. East, .. West]);
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        Checkpoint("w1");
        sites.Link.Partition();
        if (isLost)
            sites.World.Network.Across(["e3"], ["e1", "e2"]).Partition();
        sites.Write("e1", 2, 1);
        Checkpoint("e1");
        sites.Crash("e1", "e2");

        // The copy's last page is stored, and the primary is lost before the replica hears of that.
        var (source, tables) = (sites.World["e1"].Disk.Tables, sites.World["w1"].Disk.Tables);
        var name = $"{Assert.Single(tables.List())}-copy";
        using (ITableFile original = source.Open(Assert.Single(source.List()), cacheBytes: 0), copy = tables.Open(name, cacheBytes: 0))
            copy.Write(file => Checkpoints.Seal(file, TableSummary.Of(original)!, Checkpoints.RootOf(original)));
        Recover(sites, "e3");
        sites.Link.Heal();

        if (isLost)
        {
            sites.AwaitStatus("w1", static status => status.Problems.Any(
                static problem => problem.Contains("on w1: ", StringComparison.Ordinal)
                    && problem.Contains("cannot show that it has all", StringComparison.Ordinal)));
            sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        }

        var index = sites.Write("e3", 3, 1);
        sites.Until(() => sites["w1"].Status(), status => status.AppliedIndex >= index);

        void Checkpoint(string node)
        {
            sites.World.RunFor(TimeSpan.FromSeconds(2));
            Assert.True(sites.Await(sites[node].TakeSnapshot()).IsDone);
            sites.World.RunFor(TimeSpan.FromSeconds(2));
        }
    });

    /// <summary>Recovers e3, which lacks a note that the standby has, and waits until the standby reports that.</summary>
    private static void LoseNote3(SiteWorld sites, Action? beforeStandbyReturns = null)
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
        sites.Crash("e3");
        sites.Write("e1", 3, 1);
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.Crash("e1", "e2");
        sites.Start("e3");
        sites.AwaitRole(["e3"], SiteRole.Primary);
        sites.Link.Partition();
        Recover(sites, "e3");
        sites.Write("e3", 4, 1);
        beforeStandbyReturns?.Invoke();
        sites.Link.Heal();
        sites.AwaitStatus("w1", static status => status.Problems.Any(
            static problem => problem.Contains("lacks its entries from index", StringComparison.Ordinal)));
    }

    private static void Recover(SiteWorld sites, string node)
    {
        var plan = sites.Until(() => sites[node].InspectSurvivors(), static plan => plan is { Obstacle: null, NeedsRecovery: true });
        sites.Await(sites[node].Recover(plan, RecoveryWorld.Confirmed));
    }
}
