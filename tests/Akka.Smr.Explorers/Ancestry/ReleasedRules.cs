using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Explorers.Ancestry;

/// <summary>The rules of version 1.3.0, as far as the explorer's worlds reach them. They show that the search finds real faults.</summary>
internal static class ReleasedRules
{
    public static bool Discards(Meeting meeting)
    {
        if (meeting.Consent.IsNamed || meeting.Own.Last?.Index.Value == 0)
            return meeting.Own.Last?.Index.Value == 0;
        if (meeting.IsAtStandby && meeting.Successor.Epoch <= meeting.Consent.DiscardEpoch)
            return true;
        if (meeting is not { Own.Last: { } last, Ancestry: { Forks: [.., var newest] } ancestry })
            return false;
        var ending = meeting.IsAtStandby ? newest : ancestry.Forks.FirstOrDefault(fork => fork.Earlier == meeting.Own.Group);
        return ending is { Gap: var gap } && (meeting.IsAtStandby || ancestry.Events == EventCoverage.Complete)
            && last.Index.Value <= gap.After && last.Term.Value <= gap.AfterTerm
            && last.Term.Value / RestoreIndexGap.TermGap == gap.AfterTerm / RestoreIndexGap.TermGap;
    }
}
