using Akka.Smr.Protocol.Discarding;
using Xunit;

namespace Akka.Smr.Explorers.Ancestry;

/// <summary>Bounded model checking of the rule by which a replica drops its log for a successor.</summary>
public sealed class AncestrySliceTests
{
    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Ancestry");

    private static readonly string[] Invariants = ["NoSilentLoss", "NoNeedlessStop", "PromotionCovers", "RejoinPredicts", "NoWipe"];

    // The fourth replica can have an entry of an old term without the later entry that has committed it (figure 3.7).
    private static readonly AncestrySlice OneRecovery = new("eeee", Voters: 3, Entries: 3, Forks: 1);
    private static readonly AncestrySlice Rivals = new("eee", Voters: 3, Entries: 1, Forks: 2) { OldEpochsWrite = true, Faults = 1 };
    private static readonly AncestrySlice FurtherFork = new("eew", Voters: 1, Entries: 2, Forks: 3) { Rejoins = true };

    private static readonly AncestrySlice Promotions =
        new("eww", Voters: 1, Entries: 2, Forks: 2) { Recovers = false, Promotes = true, Rejoins = true, Faults = 1 };

    // The only voter of the first epoch misses its site's rejoin and promotion, and then writes again.
    private static readonly AncestrySlice OldMajority =
        new("eew", Voters: 1, Entries: 2, Forks: 2) { Recovers = false, Promotes = true, Rejoins = true, OldEpochsWrite = true };

    [Fact]
    public void One_recovery() => Explore("ancestry-one-recovery", OneRecovery, DiscardReason.Diverged);

    [Fact]
    public void Entries_of_elections_stop_no_replica() =>
        new AncestryModel(new("eee", Voters: 3, Entries: 4, Forks: 1) { ElectionsAreEmpty = true }).Explore();

    [Fact]
    public void Rival_recoveries() => Explore(
        "ancestry-rival-recoveries", Rivals, DiscardReason.Rival, DiscardReason.LostEvents, DiscardReason.Unproven);

    [Fact]
    public void Promotion_with_a_rejoin() => Explore("ancestry-promotion-and-rejoin", Promotions, DiscardReason.GivenUp);

    [Fact]
    public void Old_majority_of_a_promoted_site() =>
        Explore("ancestry-old-majority-after-promotion", OldMajority, DiscardReason.GivenUp, DiscardReason.Diverged);

    [Fact]
    public void Waiver_that_ignores_later_leaders_drops_the_commands_of_an_old_majority()
    {
        var model = new AncestryModel(OldMajority, static meeting =>
            (meeting with { Consent = meeting.Consent with { MayHaveServedSinceRejoin = false } }).Decide().Discards);
        Assert.Contains("breaks NoSilentLoss:", Assert.Throws<InvalidOperationException>(() => model.Explore()).Message);
    }

    [Fact]
    public void Rejoin_before_a_further_fork() =>
        Explore("ancestry-rejoin-and-further-fork", FurtherFork, DiscardReason.GivenUp, DiscardReason.Diverged);

    [Fact]
    public void Released_rules_drop_a_committed_entry_that_has_a_lower_term() => AssertBreaks("NoSilentLoss", OneRecovery);

    [Fact]
    public void Released_rules_drop_events_that_a_recovery_has_lost() => AssertBreaks("NoSilentLoss", Rivals);

    [Fact]
    public void Released_rules_let_a_rejoin_cover_a_later_recovery() => AssertBreaks("NoSilentLoss", FurtherFork);

    [Fact]
    public void Released_rules_stop_a_standby_that_has_missed_two_recoveries() =>
        AssertBreaks("NoNeedlessStop", FurtherFork with { Rejoins = false });

    [Fact]
    public void Released_rules_need_a_wipe() => AssertBreaks("NoWipe", OneRecovery);

    [Fact]
    public void Forks_without_terms_stop_no_replica_needlessly() =>
        new AncestryModel(FurtherFork with { RecordsTerms = false, Entries = 1 }) { Ignored = ["NoSilentLoss"] }.Explore();

    private static void Explore(string name, AncestrySlice slice, params DiscardReason[] expected)
    {
        var model = new AncestryModel(slice);
        Counts.RequireAtLeast(name, model.Explore());
        Assert.Superset(expected.ToHashSet(), model.Reasons);
    }

    private static void AssertBreaks(string invariant, AncestrySlice slice)
    {
        var model = new AncestryModel(slice, ReleasedRules.Discards) { Ignored = [.. Invariants.Except([invariant])] };
        var violation = Assert.Throws<InvalidOperationException>(() => model.Explore());
        Assert.Contains($"breaks {invariant}:", violation.Message, StringComparison.Ordinal);
    }
}
