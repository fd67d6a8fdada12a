namespace Akka.Smr.Raft;

/// <summary>The way in which a linearizable read is confirmed.</summary>
internal enum ReadMode : byte
{
    /// <summary>By a heartbeat round that is sent after the read arrived (§6.4).</summary>
    ReadIndex,

    /// <summary>
    /// By the leader's lease, if the group has enabled leases and the lease is valid; otherwise like <see cref="ReadIndex"/> (§6.4.1).
    /// </summary>
    Lease,
}
