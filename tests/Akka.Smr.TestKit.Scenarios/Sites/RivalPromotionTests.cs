using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>After an interrupted switch-over, west and then east are promoted, each while the other is stopped.</summary>
public sealed class RivalPromotionTests
{
    private const string Contested = "Neither site serves";

    private static readonly PromotionOptions WholeLogs = Confirmed with { AcceptInconsistentCut = true };
    private static readonly TimeSpan Error = TimeSpan.FromMinutes(1);

    public enum ClockFault
    {
        None,
        AheadInSwitchOver,
        AheadInFirstPromotion,
        AheadSinceFirstPromotion,
        BehindInSecondPromotion,
    }

    [Fact]
    public void Later_promotion_continues_if_a_clock_goes_wrong_only_after_the_sites_have_met() => Run(1, sites =>
    {
        PromoteBoth(sites, ClockFault.None);

        sites.Start(West);

        sites.AwaitRole(West, SiteRole.Halted);
        sites.World.RunFor(TimeSpan.FromSeconds(3));
        sites.World["w3"].Clock.Skew(TimeSpan.FromHours(1));
        sites.World.RunFor(TimeSpan.FromSeconds(3));
        sites.Write("e1", 4, 1);
        Assert.Equal([1, 3, 4], sites.Read("e1"));
    });

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Site_that_has_the_members_continues_above_the_indexes_of_its_rival(bool hasMoved, bool isReversed) => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        if (hasMoved)
            sites.InterruptAfterMoves("w1");
        else
            sites.InterruptSwitchOver("w1");
        if (isReversed)
            sites.InterruptSwitchOver("e1");
        var (rival, kept) = hasMoved ? (East, West) : (West, East);
        sites.Crash(kept);
        Promote(sites, rival[0]);
        var lost = sites.Write(rival[0], 2, 1);
        sites.Crash(rival);
        sites.Start(kept);
        sites.AwaitRole(kept, hasMoved || isReversed ? SiteRole.TakingOver : SiteRole.HandingOver);

        Promote(sites, kept[0]);

        Assert.InRange(sites.Write(kept[0], 3, 1), lost + 1, long.MaxValue);
        sites.Start(rival);
        sites.AwaitRole(rival, SiteRole.Halted);
        sites.Await(sites.Site(rival[0]).Rejoin(discardLostCommands: true));
        sites.AwaitNotes([.. East, .. West], [1, 3]);
    });

    [Fact]
    public void Repeated_promotion_of_a_site_that_was_handing_over_forks_once() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.InterruptSwitchOver("w1");
        sites.Crash(West);
        sites.Until(() => sites.Site("e1").InspectPromotion(), static plan => plan.Obstacle is null);
        sites.AwaitCanceled(sites.Site("e1").Promote(WholeLogs, new StopAt("taking commands.")));
        var founded = sites.Until(() => sites["e2"].InspectSurvivors(), static plan => plan is { Epoch: > 0, NeedsRecovery: false });
        Assert.Equal(SiteRole.Promoting, sites.Site("e2").Role);

        Promote(sites, "e2");

        Assert.Equal(founded.Epoch, sites.Await(sites["e2"].InspectSurvivors()).Epoch);
        Assert.Equal([1], sites.Read("e2"));
    });

    [Fact]
    public void Repeated_promotion_ignores_the_cut_of_a_node_that_was_down_while_its_site_was_the_primary() => Run(1, sites =>
    {
        SwitchOverWithoutW3(sites);
        sites.InterruptSwitchOver("e1");
        sites.Crash(East);
        using var cancellation = new CancellationTokenSource();
        _ = sites.Site("w1").Promote(WholeLogs, cancellationToken: cancellation.Token);
        sites.AwaitRole(["w1"], SiteRole.Promoting);
        cancellation.Cancel();
        sites.Start("w3");
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        Promote(sites, "w1");

        Assert.Equal([1, 2], sites.Read("w1"));
    });

    [Fact]
    public void Standby_without_a_new_cut_ignores_one_from_before_it_was_the_primary() => Run(1, sites =>
    {
        SwitchOverWithoutW3(sites);
        _ = sites.Site("e1").SwitchOver();
        sites.AwaitRole(["w1"], SiteRole.Standby);
        sites.Crash(East);
        sites.Start("w3");
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        Promote(sites, "w1");

        Assert.Equal([1, 2], sites.Read("w1"));
    });

    [Fact]
    public void Site_with_a_later_epoch_rejoins_only_after_a_wipe() => Run(1, sites =>
    {
        GiveUpLaterEpochOfWest(sites);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Until(() => sites["w1"].Status(), static status => status.FaultKind == ReplicaFault.Superseded);

        var refusal = sites.Rejection(sites.Site("w1").Rejoin(discardLostCommands: true));

        Assert.StartsWith("west would not follow east. On w1, w2, w3, the data of notes", refusal, StringComparison.Ordinal);
        sites.Wipe(West);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(West, [1, 3]);
    });

    [Fact]
    public void Rejoin_waits_for_replicas_that_are_reading_their_storage_and_names_all_their_nodes() => Run(1, sites =>
    {
        GiveUpLaterEpochOfWest(sites);
        Array.ForEach(West, node => sites.World[node].Disk.ReadLatency = Latency.Of(TimeSpan.FromMilliseconds(300)));
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);

        var refusal = sites.Rejection(sites.Site("w1").Rejoin(discardLostCommands: true));

        Assert.StartsWith("west would not follow east. On w1, w2, w3, the data of notes", refusal, StringComparison.Ordinal);
    });

    [Fact]
    public void Rejoin_changes_nothing_if_no_replica_has_read_its_storage_in_time() => Run(1, sites =>
    {
        GiveUpLaterEpochOfWest(sites);
        Array.ForEach(West, node => sites.World[node].Disk.ReadLatency = Latency.Of(TimeSpan.FromMilliseconds(2800)));
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);

        var refusal = sites.Rejection(sites.Site("w1").Rejoin(discardLostCommands: true));

        Assert.StartsWith("The replicas of notes at west are still reading their storage.", refusal, StringComparison.Ordinal);
        Assert.Equal(SiteRole.Halted, sites.Site("w1").Role);
    });

    [Theory]
    [InlineData(ClockFault.AheadInSwitchOver, true)]
    [InlineData(ClockFault.AheadInFirstPromotion, true)]
    [InlineData(ClockFault.AheadInFirstPromotion, false)]
    [InlineData(ClockFault.AheadSinceFirstPromotion, true)]
    [InlineData(ClockFault.BehindInSecondPromotion, false)]
    public void Both_sites_halt_until_one_is_promoted_again_if_a_clock_was_wrong(ClockFault fault, bool keepsEast) => Run(1, sites =>
    {
        PromoteBoth(sites, fault);

        sites.Start(West);

        Assert.False(sites.Await(sites["w1"].Query<int[]>(new GetNotes())).IsDone);
        sites.AwaitRole([.. East, .. West], SiteRole.Halted);
        foreach (var node in new[] { "e1", "w1" })
        {
            Assert.StartsWith(Contested, sites.Await(sites.Site(node).Status()).Problems[0], StringComparison.Ordinal);
            Assert.Contains(Contested, sites.Await(sites[node].Execute<int>(new Note(9))).Detail, StringComparison.Ordinal);
            Assert.Contains(Contested, sites.Rejection(sites.Site(node).Rejoin(discardLostCommands: true)), StringComparison.Ordinal);
            Assert.Contains(Contested, sites.Rejection(sites.Site(node).Promote(WholeLogs)), StringComparison.Ordinal);
        }

        var (kept, givenUp) = keepsEast ? (East, West) : (West, East);
        sites.Crash([.. East, .. West]);
        sites.Start(kept);
        sites.AwaitRole(kept, SiteRole.Halted);
        Promote(sites, kept[0]);
        sites.Write(kept[0], 4, 1);
        sites.Wipe(givenUp);
        sites.Start(givenUp);
        sites.AwaitRole(givenUp, SiteRole.Halted);
        sites.Await(sites.Site(givenUp[0]).Rejoin(discardLostCommands: true));
        sites.AwaitNotes([.. East, .. West], [1, keepsEast ? 3 : 2, 4]);
    });

    [Fact]
    public void Interrupted_promotion_with_a_wrong_clock_cannot_be_repeated_while_its_rival_is_up() => Run(1, sites =>
    {
        PromoteBoth(sites, ClockFault.AheadInFirstPromotion, interruptsFirst: true);

        sites.Start(West);

        sites.AwaitRole(East, SiteRole.Halted);
        sites.AwaitStatus("w1", static status => status.Problems[0].StartsWith(Contested, StringComparison.Ordinal));
        Assert.Contains(Contested, sites.Rejection(sites.Site("w1").Promote(WholeLogs)), StringComparison.Ordinal);
    });

    [Fact]
    public void Halted_site_is_promoted_although_its_groups_have_different_epochs_in_the_future() => Run(
        1,
        sites =>
        {
            sites.World.Network.Across(["w1"], ["w2"], ["w3"]).Delay(Latency.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(20)));
            PromoteBoth(sites, ClockFault.AheadInFirstPromotion);
            sites.Start(West);
            sites.AwaitRole(West, SiteRole.Halted);
            sites.Crash(East);

            Promote(sites, "w1");

            sites.Write("w1", 4, 1, group: Copies);
            Assert.Equal([1, 2], sites.Read("w1"));
        },
        groups: [Notes, Copies]);

    private static void Promote(SiteWorld sites, string node)
    {
        sites.Until(() => sites.Site(node).InspectPromotion(), static plan => plan.Obstacle is null);
        sites.Await(sites.Site(node).Promote(WholeLogs));
    }

    /// <summary>Makes west the primary, and writes the second note there. The stopped w3 has a cut with only the first.</summary>
    private static void SwitchOverWithoutW3(SiteWorld sites)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.InterruptSwitchOver("w1");
        sites.Crash("w3");
        sites.Await(sites.Site("w1").SwitchOver());
        sites.Write("w1", 2, 1);
        sites.AwaitStatus("e1", static status => status is { CutAt: not null, LagEntries: 0 });
    }

    /// <summary>Leaves east as the primary, and west stopped with an epoch from a clock that was ahead.</summary>
    private static void GiveUpLaterEpochOfWest(SiteWorld sites)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.Crash(East);
        Array.ForEach(West, node => sites.World[node].Clock.Skew(TimeSpan.FromHours(1)));
        Promote(sites, "w1");
        sites.Write("w1", 2, 1);
        sites.Start(East);
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Crash(West);
        Promote(sites, "e1");
        sites.Write("e1", 3, 1);
    }

    private static void PromoteBoth(SiteWorld sites, ClockFault fault, bool interruptsFirst = false)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        SkewIf(fault == ClockFault.AheadInSwitchOver, West, Error);
        sites.InterruptSwitchOver("w1");
        SkewIf(fault == ClockFault.AheadInSwitchOver, West, TimeSpan.Zero);

        sites.Crash(East);
        SkewIf(fault is ClockFault.AheadInFirstPromotion or ClockFault.AheadSinceFirstPromotion, West, Error);
        if (interruptsFirst)
        {
            _ = sites.Site("w1").Promote(WholeLogs);
            sites.AwaitRole(West, SiteRole.Promoting);
        }
        else
        {
            Promote(sites, "w1");
            sites.Write("w1", 2, 1);
        }

        SkewIf(fault == ClockFault.AheadInFirstPromotion, West, TimeSpan.Zero);

        sites.Crash(West);
        sites.Start(East);
        sites.AwaitRole(East, SiteRole.HandingOver);
        SkewIf(fault == ClockFault.BehindInSecondPromotion, East, -Error);
        Promote(sites, "e1");
        sites.Write("e1", 3, 1);
        SkewIf(fault == ClockFault.BehindInSecondPromotion, East, TimeSpan.Zero);

        // Afterwards no term is in the future.
        if (fault != ClockFault.AheadInFirstPromotion)
            sites.World.RunFor(Error);

        void SkewIf(bool applies, string[] nodes, TimeSpan offset) =>
            Array.ForEach(applies ? nodes : [], node => sites.World[node].Clock.Skew(offset));
    }
}
