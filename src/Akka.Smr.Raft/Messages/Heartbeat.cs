using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Messages;

/// <summary>
/// Signals that the leader is alive (§3.4). It is separate from appends so that it is answered immediately even while the storage is busy,
/// and so that the heartbeats of many groups can be batched.
/// </summary>
/// <param name="Session">Identifies the leader's progress record for this follower.</param>
/// <param name="Round">The heartbeat round. Round numbers only increase within a term (§6.4).</param>
/// <param name="Commit">The leader's commit index, or this follower's match index if that is less.</param>
/// <param name="ClusterTimeTicks">The leader's cluster time.</param>
internal sealed record Heartbeat(long Session, long Round, LogIndex Commit, long ClusterTimeTicks) : Message
{
    /// <summary>
    /// True if the response is not urgent, so that it may be delayed briefly and batched with those of other groups for the same node.
    /// </summary>
    public bool MayWait { get; init; }

    /// <summary>
    /// True for the last heartbeat before the group quiesces. The leader sends no more until there is work to do, and a follower that is
    /// fully caught up quiesces too.
    /// </summary>
    public bool Sleep { get; init; }

    /// <summary>The index up to which the follower may commit the entries that it has verified and stored; zero for none.</summary>
    public LogIndex Announced { get; init; }

    /// <inheritdoc />
    public override string ToString() => Sleep ? $"Sleep(s{Session}, commit {Commit})" : $"Heartbeat(s{Session} r{Round}, commit {Commit})";
}

/// <summary>The response to <see cref="Heartbeat"/>, sent as soon as the term is durable.</summary>
/// <param name="Session">Copied from the request.</param>
/// <param name="Round">Copied from the request; zero if that is from an earlier term.</param>
/// <param name="Verified">
/// The index up to which the follower's log is verified against this leader, durable or not. Reveals lost appends.
/// </param>
/// <param name="LeasePromiseTicks">
/// The time for which the follower withholds its vote from now on, under its active lease parameters; zero for none (§6.4.1).
/// </param>
/// <param name="SupportedVersion">The follower's <see cref="RaftReplica.AnnouncedVersion"/>.</param>
internal sealed record HeartbeatResponse(long Session, long Round, LogIndex Verified, long LeasePromiseTicks, int SupportedVersion)
    : Message
{
    /// <summary>Copied from the request.</summary>
    public bool MayWait { get; init; }

    /// <summary>True if the follower can do without heartbeats while the group is idle.</summary>
    public bool MaySleep { get; init; }

    /// <summary>True if the follower's state machine has diverged; see <see cref="Input.Diverged"/>.</summary>
    public bool IsDiverged { get; init; }

    /// <summary>The lowest index of a snapshot with which the follower asks to replace its diverged state; zero for none.</summary>
    public LogIndex WantedSnapshot { get; init; }

    /// <summary>
    /// The follower's incarnation while it replaces a discarded log; otherwise zero. It no longer has what earlier ones acknowledged.
    /// </summary>
    public long RepairIncarnation { get; init; }

    /// <inheritdoc />
    public override string ToString() => $"HeartbeatOk(s{Session} r{Round}, verified {Verified})";
}
