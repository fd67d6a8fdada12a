namespace Akka.Smr.Sites.Core.Calls;

/// <summary>The work for which an operator's call waits. A call passes through some of the phases, in this order.</summary>
internal enum CallPhase
{
    New,

    /// <summary>Asks all nodes what they have.</summary>
    Inspecting,

    /// <summary>Waits until this site's replicas have read their storage.</summary>
    AwaitingStorage,

    /// <summary>Asks the third site whether the lease can replace the operator's confirmation.</summary>
    ReadingLease,

    /// <summary>Has the primary take a cut, which shows that all its groups work.</summary>
    TakingTrialCut,

    /// <summary>Waits until all replicas have that cut.</summary>
    AwaitingTrialCut,

    /// <summary>Has the primary stop the moves in its regions.</summary>
    Preparing,

    /// <summary>Stores the call's term as a promise. No call with a lower term gets past <see cref="Beginning"/> afterwards.</summary>
    Reserving,

    /// <summary>Stores that this site is becoming the primary. This is the first step that changes a role.</summary>
    Beginning,

    /// <summary>Has the old primary take a cut after it has stopped taking commands.</summary>
    TakingFinalCut,

    /// <summary>Waits until a majority of each group's replicas has that cut.</summary>
    AwaitingFinalCut,

    /// <summary>Stores the decision, which every later call of this change adopts.</summary>
    Deciding,

    /// <summary>Takes the lease from the other site, at the third site.</summary>
    ClaimingLease,

    /// <summary>Waits until the other site's leases have ended.</summary>
    AwaitingLease,

    /// <summary>Checks that the third site still has the claim.</summary>
    ConfirmingClaim,

    Founding,

    Moving,

    /// <summary>Stores that this site takes commands.</summary>
    Completing,

    /// <summary>Returns the regions to service.</summary>
    Adopting,

    /// <summary>Stores the call's last record.</summary>
    Finishing,

    /// <summary>Asks the successors what they have kept, if no cut has determined that.</summary>
    ReadingForks,
}
