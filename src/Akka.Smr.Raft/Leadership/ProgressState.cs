namespace Akka.Smr.Raft.Leadership;

/// <summary>The mode in which a leader replicates to one follower.</summary>
internal enum ProgressState : byte
{
    /// <summary>One append at a time, until the matching index is known.</summary>
    Probe,

    /// <summary>Pipelined appends, as many as the window allows.</summary>
    Replicate,

    /// <summary>No appends, because a snapshot is being transferred.</summary>
    Snapshot,
}
