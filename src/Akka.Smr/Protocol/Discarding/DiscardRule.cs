using Akka.Smr.Protocol.Discarding.Earlier;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Discarding;

/// <summary>
/// Decides whether a log may be dropped for a successor of its group. That is so only if the successor provably has its commands and
/// events, or if an operator's call has given up this very log. It is a pure function, which <c>AncestrySliceTests</c> explores.
/// </summary>
/// <remarks>The log must not grow after the call, so a running replica stops within the same message.</remarks>
internal static class DiscardRule
{
    /// <summary>Returns the verdict on a log.</summary>
    /// <param name="own">The log.</param>
    /// <param name="successor">The other group.</param>
    /// <param name="ancestry">The ancestry from a running replica of that group; null if none has arrived.</param>
    /// <param name="consent">The operator's calls.</param>
    public static DiscardVerdict Decide(LocalLog own, GroupId successor, LogAncestry? ancestry, Consent consent)
    {
        if (!successor.Succeeds(own.Group))
            return new(successor.Id == own.Group.Id ? DiscardReason.NoSuccessor : DiscardReason.OtherGroup);
        if (own.Last?.Index == LogIndex.Zero && own.Committed == LogIndex.Zero)
            return new(DiscardReason.Contained);
        if (consent.IsMember || consent.IsNamed || IsWaived(own.Group, successor, ancestry, consent))
            return new(DiscardReason.GivenUp);
        if (ancestry is not { Forks.Count: > 0 })
            return new(DiscardReason.AwaitsAncestry);
        if (IsEndedByOwnPromotion(own.Group, ancestry, consent.Site) || EarlierForks.IsGivenUp(own.Group, successor, ancestry, consent))
            return new(DiscardReason.GivenUp);
        if (own.HasOtherHistory)
            return new(DiscardReason.TwoHistories);
        return LogComparison.Compare(own, ancestry) switch
        {
            LogRelation.Prefix or LogRelation.Overwritten when own.HasUnreadTables => new(DiscardReason.AwaitsTables),
            LogRelation.Prefix or LogRelation.Overwritten => DecideByEvents(own.Group, ancestry),
            LogRelation.PresumedPrefix when consent.AcceptsPresumption => DecideByEvents(own.Group, ancestry),
            LogRelation.Diverged => new(DiscardReason.Diverged, LogComparison.FirstMissing(own, ancestry)),
            LogRelation.Rival => new(DiscardReason.Rival),
            _ => new(DiscardReason.Unproven),
        };
    }

    private static bool IsWaived(GroupId own, GroupId successor, LogAncestry? ancestry, Consent consent) =>
        consent is { Waiver: { } waiver, MayHaveServedSinceRejoin: false } && waiver.Covers(own, successor, ancestry);

    /// <summary>A promotion gives up what its site's copies have after the cut, also on the nodes that are down.</summary>
    private static bool IsEndedByOwnPromotion(GroupId own, LogAncestry ancestry, string site) =>
        site.Length > 0 && ancestry.ForkAfter(own) is >= 0 and var at && ancestry.Forks[at].Kept?.PromotedSite == site;

    private static DiscardVerdict DecideByEvents(GroupId own, LogAncestry ancestry)
    {
        if (ancestry.Forks.Skip(ancestry.ForkAfter(own)).Any(static fork => fork.Kept is { HasLostEvents: true }))
            return new(DiscardReason.LostEvents);
        return new(ancestry.Events switch
        {
            EventCoverage.Complete => DiscardReason.Contained,
            EventCoverage.Missing => DiscardReason.AwaitsEvents,
            _ => DiscardReason.AwaitsAncestry,
        });
    }
}
