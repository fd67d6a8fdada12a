using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Discarding.Earlier;

/// <summary>
/// Gives a fork below <see cref="Feature.ComparableForks"/> the meaning that it had in version 1.3.0. Such a fork records only the last
/// kept entry, so these rules may discard a command that the successor lacks. None of them applies to a fork with a <see cref="KeptLog"/>.
/// </summary>
internal static class EarlierForks
{
    /// <summary>Compares a log with the fork that has ended its epoch.</summary>
    public static LogRelation Compare(EntryId last, RestoreIndexGap gap) =>
        last.Index.Value <= gap.After && last.Term.Value <= gap.AfterTerm ? LogRelation.PresumedPrefix : LogRelation.Diverged;

    /// <summary>Compares a log with forks that do not name their earlier epochs. Each epoch has its own range of terms.</summary>
    public static LogRelation CompareByGaps(EntryId last, LogAncestry successor) =>
        successor.Forks.Any(fork => Abandons(fork.Gap, last)) ? LogRelation.Diverged
        : successor.Forks.FirstOrDefault(fork => fork.Earlier == default && IsOfEpochBefore(fork.Gap, last)) is { IsMerged: false } ending
            ? Compare(last, ending.Gap)
        : LogRelation.Unknown;

    /// <summary>Returns true if a site's stored record or decision stands for the consent that such a fork cannot have.</summary>
    public static bool IsGivenUp(GroupId own, GroupId successor, LogAncestry ancestry, Consent consent)
    {
        if (consent.IsLeftByPromotion && HaveEnded(own, ancestry))
            return true;
        var forks = ancestry.Forks;
        for (var i = 0; i < forks.Count; i++)
        {
            var founded = i + 1 < forks.Count ? forks[i + 1].Earlier : successor;
            if (IsEarlier(forks[i]) && founded.Succeeds(own) && founded.Epoch <= consent.DiscardEpoch)
                return true;
        }

        return false;
    }

    /// <summary>Returns true if the fork by which a log of this epoch is judged records no terms.</summary>
    public static bool HaveEnded(GroupId own, LogAncestry ancestry) => ancestry.NearestFork(own) is { } fork && IsEarlier(fork);

    private static bool IsEarlier(Fork fork) => fork is { Kept: null, IsMerged: false };

    private static bool IsOfEpochBefore(RestoreIndexGap gap, EntryId entry) =>
        entry.Term.Value / RestoreIndexGap.TermGap == gap.AfterTerm / RestoreIndexGap.TermGap && gap.AfterTerm > 0;

    private static bool Abandons(RestoreIndexGap gap, EntryId entry) =>
        gap.Contains(entry.Index.Value) || (entry.Index.Value <= gap.After && gap.AfterTerm > 0 && entry.Term.Value > gap.AfterTerm);
}
