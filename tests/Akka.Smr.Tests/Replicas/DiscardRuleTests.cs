using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>The cases of <see cref="DiscardRule"/> that its explorer does not reach.</summary>
public sealed class DiscardRuleTests
{
    private static readonly GroupId Earlier = new(Guid.AllBitsSet, 0);
    private static readonly GroupId Successor = Earlier with { Epoch = 30_000 };
    private static readonly RestoreIndexGap Gap = new(20, 999) { AfterTerm = 3 };

    // Term 1 has the indexes 1 to 9, and term 3 those up to 20.
    private static readonly Fork Recorded = new(Earlier, Gap) { Kept = new KeptLog(TermsOf((1, 1, 11), (10, 3, 33)), Committed: 12) };

    private static readonly LocalLog Prefix = new(Earlier, Id(9, 1)) { Committed = new(9), Terms = TermsOf((1, 1, 11)) };

    [Fact]
    public void Log_with_the_same_term_from_another_leader_is_kept()
    {
        Assert.Equal(DiscardReason.Contained, Decide(Prefix, Recorded).Reason);
        Assert.Equal(DiscardReason.Diverged, Decide(Prefix with { Terms = TermsOf((1, 1, 12)) }, Recorded).Reason);
        Assert.Equal(DiscardReason.TwoHistories, Decide(Prefix with { HasOtherHistory = true }, Recorded).Reason);
    }

    [Theory]
    [InlineData(9, 12, true)]
    [InlineData(9, 9, false)]
    [InlineData(10, 12, false)]
    public void Overwritten_tail_is_dropped_only_if_the_kept_entry_is_committed_and_the_own_is_not(long own, long kept, bool isDropped)
    {
        var log = new LocalLog(Earlier, Id(25, 2)) { Committed = new(own), Terms = TermsOf((1, 1, 11), (10, 2, 22)) };

        var verdict = Decide(log, Recorded with { Kept = Recorded.Kept! with { Committed = kept } });

        Assert.Equal(isDropped ? new(DiscardReason.Contained) : new DiscardVerdict(DiscardReason.Diverged, 10), verdict);
    }

    [Fact]
    public void Log_is_kept_if_the_fork_has_forgotten_its_term_or_its_tables_are_ahead()
    {
        Assert.Equal(DiscardReason.Unproven, Decide(Prefix, Recorded with { Kept = Recorded.Kept!.WithNewestTerms(1) }).Reason);
        Assert.Equal(DiscardReason.Unproven, Decide(Prefix, Recorded with { IsMerged = true }).Reason);
        Assert.Equal(DiscardReason.Unproven, Decide(Prefix with { Committed = new(13) }, Recorded).Reason);
        Assert.Equal(DiscardReason.AwaitsTables, Decide(Prefix with { HasUnreadTables = true }, Recorded).Reason);
    }

    [Fact]
    public void Empty_log_is_dropped_unless_its_tables_are_ahead_of_the_fork()
    {
        var empty = new LocalLog(Earlier, default(EntryId));

        Assert.True(Decide(empty, Recorded).Discards);
        Assert.False(Decide(empty.WithTablesAt(500), Recorded).Discards);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(22, true)]
    [InlineData(23, false)]
    public void Entries_after_the_last_command_do_not_count_unless_the_tables_are_ahead_of_them(long tables, bool isDropped)
    {
        var log = new LocalLog(Earlier, Id(22, 4)) { Committed = new(22), Terms = TermsOf((1, 1, 11), (10, 3, 33), (21, 4, 44)) };

        Assert.Equal(isDropped, Decide(log.WithTablesAt(tables).UpTo(Id(20, 3)), Recorded).Discards);
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(false, "west", true)]
    [InlineData(true, null, false)]
    [InlineData(true, "", false)]
    [InlineData(true, "west", false)]
    public void Waiver_does_not_cover_a_log_that_may_have_served_since_the_rejoin(bool hasServed, string? promotedSite, bool isDropped)
    {
        var consent = new Consent { Site = "west", MayHaveServedSinceRejoin = hasServed, Waiver = Waiver.For(Successor, [Earlier]) };
        var further = new Fork(Successor, new(2000, 2999)) { Kept = Recorded.Kept! with { PromotedSite = promotedSite ?? "" } };
        var ancestry = new LogAncestry(LogLineage.Unknown, promotedSite is null ? [Recorded] : [Recorded, further]);
        var running = promotedSite is null ? Successor : Successor with { Epoch = 40_000 };

        Assert.Equal(isDropped, DiscardRule.Decide(new LocalLog(Earlier, Id(21, 3)), running, ancestry, consent).Discards);
    }

    [Theory]
    [InlineData(20, 3, true)]
    [InlineData(15, 2, true)]
    [InlineData(21, 3, false)]
    [InlineData(15, 4, false)]
    public void Fork_that_records_only_its_gap_keeps_its_meaning(long index, long term, bool isDropped)
    {
        var log = new LocalLog(Earlier, Id(index, term));
        var (presumes, rejoined) = (new Consent { AcceptsPresumption = true }, new Consent { DiscardEpoch = Successor.Epoch });
        var ancestry = new LogAncestry(LogLineage.Unknown, [new Fork(default, Gap)]) { Events = EventCoverage.Complete };

        Assert.Equal(isDropped, DiscardRule.Decide(log, Successor, ancestry, presumes).Discards);
        Assert.False(DiscardRule.Decide(log, Successor, ancestry, rejoined with { DiscardEpoch = 29_000 }).Discards);
        Assert.True(DiscardRule.Decide(log, Successor, ancestry, rejoined).Discards);
        Assert.True(DiscardRule.Decide(log, Successor, ancestry, new Consent { IsLeftByPromotion = true }).Discards);
    }

    [Fact]
    public void Consent_of_the_previous_release_does_not_cover_a_fork_with_terms()
    {
        var consent = new Consent { DiscardEpoch = long.MaxValue, IsLeftByPromotion = true, AcceptsPresumption = true };

        Assert.False(Decide(new LocalLog(Earlier, Id(21, 3)), Recorded, consent).Discards);
    }

    [Fact]
    public void Header_keeps_all_terms_of_the_newest_forks_and_rejects_a_truncated_list()
    {
        var promoted = Recorded with { Kept = Recorded.Kept! with { PromotedSite = "wëst", HasLostEvents = true } };
        Fork[] forks = [new(Earlier, Gap), .. Enumerable.Repeat(Recorded, ForkHistory.MaxForksWithTerms), promoted];
        var history = forks.Aggregate(ForkHistory.None, static (before, fork) => before.Add(fork, []));
        var bytes = new SnapshotHeader(default, []) { Forks = history, FeatureLevel = Feature.ComparableForks.Level }.Encode();

        var read = SnapshotHeader.Decode(bytes).Forks.Forks;

        Assert.Equal([null, 1, 2, 2, 2, 2], read.Select(static fork => fork.Kept?.Terms.Starts.Length));
        Assert.Equal(promoted, read[^1]);
        Assert.All(
            Enumerable.Range(0, bytes.Length),
            length => Assert.Throws<InvalidDataException>(() => SnapshotHeader.Decode(bytes.AsSpan(0, length))));
    }

    private static DiscardVerdict Decide(LocalLog own, Fork fork, Consent? consent = null) => DiscardRule.Decide(
        own, Successor, new LogAncestry(LogLineage.Unknown, [fork]) { Events = EventCoverage.Complete }, consent ?? new Consent());

    private static EntryId Id(long index, long term) => new(new LogIndex(index), new Term(term));

    private static LogLineage TermsOf(params (long Index, long Term, ulong Hash)[] starts) =>
        LogLineage.TryCreate([.. starts.Select(static start => new EntryFingerprint(Id(start.Index, start.Term), start.Hash))])!;
}
