namespace Akka.Smr.Raft;

/// <summary>The reason why a request was definitely not executed.</summary>
internal enum RefusalReason : byte
{
    /// <summary>Nothing was refused.</summary>
    None,

    /// <summary>This replica is not the leader. The effect names the leader, if known.</summary>
    NotLeader,

    /// <summary>A limit is reached. Retry later.</summary>
    Overloaded,

    /// <summary>A leadership transfer is in progress.</summary>
    Transferring,

    /// <summary>The command exceeds the maximum command size.</summary>
    TooLarge,

    /// <summary>Another membership change is in progress.</summary>
    ChangeInProgress,

    /// <summary>The leader has not committed anything in its term yet (§4.1).</summary>
    TermNotCommitted,

    /// <summary>The requested membership or transfer target is invalid.</summary>
    Invalid,

    /// <summary>The storage does not respond.</summary>
    StorageStalled,

    /// <summary>The replica has stopped.</summary>
    Halted,

    /// <summary>The request could not be confirmed in time.</summary>
    TimedOut,

    /// <summary>The membership change would leave the group without a majority of live voters.</summary>
    NoLiveMajority,
}
