using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Asks a replica for its <see cref="StatusReport"/>.</summary>
internal sealed record GetStatus : ISmrMessage
{
    public static GetStatus Instance { get; } = new();

    /// <summary>The request of a node that judges the group's health.</summary>
    public static GetStatus WithLinks { get; } = new() { ChecksLinks = true };

    /// <summary>True if a follower is to probe the other followers, and to report those that it cannot reach.</summary>
    public bool ChecksLinks { get; init; }

    /// <summary>Starts a scrub with this number, unless the last one has reached it. So a retry starts no second scrub.</summary>
    public long Scrub { get; init; }

    /// <summary>True if that scrub omits the files of the embedded folder, which the scrub of another group has checked.</summary>
    public bool SkipsFolder { get; init; }
}

/// <summary>Asks a replica for its <see cref="DigestAnswer"/> at its applied index.</summary>
internal sealed record GetDigest : ISmrMessage, IReplicaRequest
{
    public static GetDigest Instance { get; } = new();

    bool IReplicaRequest.NeedsState => true;
}

/// <summary>The answer to <see cref="GetStatus"/>.</summary>
internal sealed record StatusReport(GroupStatus Status) : ISmrMessage;

/// <summary>The answer to <see cref="GetDigest"/>.</summary>
internal sealed record DigestAnswer(StateDigest Digest) : ISmrMessage;

/// <summary>Asks a replica to describe the entries that it still holds in a range, at most a thousand at a time.</summary>
internal sealed record GetLog(LogIndex From, LogIndex To) : ISmrMessage, IReplicaRequest;

/// <summary>The answer to <see cref="GetLog"/>.</summary>
internal sealed record LogDescription(IReadOnlyList<LogLine> Lines) : ISmrMessage;

/// <summary>Asks the leader to transfer leadership. <paramref name="To"/> is a member's name, or empty to let the leader choose.</summary>
internal sealed record TransferLeadership(string To) : ISmrMessage, ILeaderRequest
{
    /// <summary>True if a region requests the transfer. Only an operator's transfer starts <c>leader-zone-pause</c>.</summary>
    public bool IsAutomatic { get; init; }
}

/// <summary>Asks a replica to take a snapshot now.</summary>
internal sealed record DemandSnapshot : ISmrMessage, IReplicaRequest
{
    public static DemandSnapshot Instance { get; } = new();

    /// <summary>
    /// Unless null, the replica takes no snapshot. It removes the entries up to this index and all earlier states from its files, and
    /// replies with <see cref="FilesPurged"/>.
    /// </summary>
    public LogIndex? PurgeUpTo { get; init; }

    bool IReplicaRequest.NeedsState => true;
}

/// <summary>The reply to <see cref="DemandSnapshot.PurgeUpTo"/>.</summary>
/// <param name="Obstacle">A sentence that states why a file may still have the data; empty if none has.</param>
/// <param name="IsTransient">True if the obstacle may be gone in a moment.</param>
/// <param name="OtherPlugins">The classes of the replica's journal and snapshot store, unless they are the embedded ones.</param>
internal sealed record FilesPurged(string Obstacle, bool IsTransient, string OtherPlugins) : ISmrMessage;

/// <summary>Asks a diverged replica to replace its state with the leader's.</summary>
internal sealed record ReplaceState : ISmrMessage, IReplicaRequest
{
    public static ReplaceState Instance { get; } = new();
}

/// <summary>Asks a diverged replica to make its results those of the group.</summary>
internal sealed record AcceptResults : ISmrMessage, IReplicaRequest
{
    public static AcceptResults Instance { get; } = new();
}

/// <summary>Asks the leader to change the membership.</summary>
internal sealed record ChangeMembership(MembershipStep Step, string Name, string Address) : ISmrMessage, ILeaderRequest
{
    /// <summary>The new priority, for <see cref="MembershipStep.ChangePriority"/>.</summary>
    public long Priority { get; init; }

    /// <summary>Makes the change even if it leaves no live majority.</summary>
    public bool Force { get; init; }
}

/// <summary>The membership changes that an operator can request.</summary>
internal enum MembershipStep : byte
{
    /// <summary>Adds a voter, after it has caught up as a learner.</summary>
    Add = 0,

    /// <summary>Adds a learner, which receives the log but does not vote.</summary>
    AddLearner = 1,

    /// <summary>Promotes a learner to voter.</summary>
    Promote = 2,

    /// <summary>Removes the member.</summary>
    Remove = 3,

    /// <summary>Adds a witness, a voter without data, after it has caught up.</summary>
    AddWitness = 4,

    /// <summary>Changes a member's election priority.</summary>
    ChangePriority = 5,
}

/// <summary>Asks the leader to change the parameters of lease reads. Null disables them.</summary>
internal sealed record ChangeLease(LeaseTerms? Terms) : ISmrMessage, ILeaderRequest;

/// <summary>Asks the leader to change the commit quorum. Zero stands for a majority.</summary>
internal sealed record ChangeCommitQuorum(int Size) : ISmrMessage, ILeaderRequest;

/// <summary>Asks the leader to change the session limits.</summary>
internal sealed record ChangeSessions(SessionOptions Limits) : ISmrMessage, ILeaderRequest;

/// <summary>The result of an administrative request.</summary>
/// <param name="Succeeded">True if the request has taken effect.</param>
/// <param name="IsUnknown">True if this replica does not know whether it will take effect.</param>
/// <param name="Error">The error message, if it has not succeeded.</param>
/// <param name="Leader">The address of the leader's node, if known. Retry there if this replica is not the leader.</param>
internal sealed record AdministrationDone(bool Succeeded, bool IsUnknown, string Error, string? Leader) : ISmrMessage
{
    /// <summary>The cause of <see cref="Error"/>.</summary>
    public ReasonCode Code { get; init; } = Succeeded ? ReasonCode.None : ReasonCode.Other;

    /// <summary>True if the request was not started, for a transient reason. It should be retried, at the leader if one is named.</summary>
    public bool IsRetryable { get; init; }
}

/// <summary>
/// The digest of a replica's state, sent to its peers at each index that is a multiple of <c>digest-interval-entries</c>.
/// </summary>
internal sealed record DigestReport(string Member, LogIndex Applied, ReadOnlyMemory<byte> Chain) : ISmrMessage;

/// <summary>Asks the leader to end a pending call of <c>Effects.Execute</c> without an answer.</summary>
/// <param name="Caller">The calling aggregate's id; empty for a replicated actor.</param>
/// <param name="Name">The call's name, as the health shows it.</param>
internal sealed record DiscardCall(string Caller, string Name) : ISmrMessage, ILeaderRequest
{
    public static AdministrationDone Done { get; } = new(true, false, "", null);

    /// <summary>The client recognizes this reply by its text, which must therefore never change.</summary>
    public static AdministrationDone NotFound { get; } = new(false, false, "No such call is pending.", null);

    public static AdministrationDone Moved { get; } = new(
        false, false, "The call continues under a new name, because its caller has moved or was erased. List the calls again.", null);

    public static AdministrationDone Unknown { get; } = new(false, true, "Leadership was lost. Repeat the request.", null);
}

/// <summary>Asks the leader of a restored group to resume timers and effects.</summary>
internal sealed record ResumeScheduledWork : ISmrMessage, ILeaderRequest
{
    public static ResumeScheduledWork Instance { get; } = new();
}
