namespace Akka.Smr.Raft;

/// <summary>The reason why a replica stopped.</summary>
internal enum HaltReason : byte
{
    /// <summary>A write failed or its outcome is unknown. The host must recover the replica from storage, as a follower.</summary>
    StorageFailed,

    /// <summary>An invariant is violated. The core or its host has a bug, and continuing could lose data.</summary>
    InvariantBroken,

    /// <summary>The storage belongs to another group or member.</summary>
    WrongIdentity,

    /// <summary>Recovered or received data is corrupt.</summary>
    Damaged,

    /// <summary>
    /// Another replica contradicts committed entries of this one, so members have lost data that they had acknowledged. The log is kept,
    /// and the replica halts again whenever it is started.
    /// </summary>
    TwoHistories,
}
