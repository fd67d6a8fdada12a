namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>The omission of one rule, which the explorer must find.</summary>
public enum FailoverMistake
{
    None,
    MembersRunWithoutDecision,
    LostWritesAreNotRepeated,
    ReportsOmitSeenClaims,
    SuccessorNeedsNoWitness,
    HolderReturnsToFormerPrimary,
    LostMemberKeepsStorageId,
    RewriteIsNotRecorded,
    ShortHolderReportsUnknown,
    ErasedHolderStaysSilent,
    SpareDisplacesRunningHolder,
    FingerprintOmitsTimeline,
    SuccessorReportsComplete,
    DecisionAwaitsNoSpare,
    RegionCountsOnlyMajorityOfSlots,
}
