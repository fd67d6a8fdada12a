using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Roles;

/// <summary>
/// Base class of the Raft roles (§3.3). Every handler returns the next role, which may be the same instance. A transition creates a new
/// object, and role-specific state is discarded with the old one. The term rule has already been applied, so messages arrive in the current
/// term, except for pre-votes, which carry a requested term.
/// </summary>
internal abstract class Role(RaftState state)
{
    public abstract RoleKind Kind { get; }

    /// <summary>The time at which <see cref="OnTimer"/> is due.</summary>
    public abstract TimeSpan Deadline { get; }

    /// <summary>True if pre-votes and votes are refused because the leader is alive (§4.2.3).</summary>
    public virtual bool IsSticky => VoteRule.IsSticky(State);

    /// <summary>True if the replica is quiesced: it sends no messages and expects none until <see cref="OnActivity"/>.</summary>
    public virtual bool IsQuiesced => false;

    protected RaftState State { get; } = state;

    /// <summary>Called before a request to the group is handled. Ends or postpones quiescence.</summary>
    public virtual void OnActivity()
    {
    }

    public abstract Role OnTimer();

    public Role OnMessage(Envelope envelope) => envelope.Body switch
    {
        AppendEntries message => OnAppendEntries(envelope.From, message),
        AppendResponse message => OnAppendResponse(envelope.From, message),
        Heartbeat message => OnHeartbeat(envelope.From, message),
        HeartbeatResponse message => OnHeartbeatResponse(envelope.From, message),
        RequestVote message => OnRequestVote(envelope.From, message),
        RequestVoteResponse message => OnRequestVoteResponse(envelope.From, message),
        PreVote message => OnPreVote(envelope.From, envelope.Term, message),
        PreVoteResponse message => OnPreVoteResponse(envelope.From, envelope.Term, message),
        TimeoutNow => OnTimeoutNow(envelope.From),
        InstallSnapshot message => OnInstallSnapshot(envelope.From, message),
        InstallSnapshotResponse message => OnInstallSnapshotResponse(envelope.From, message),
        ReadIndexRequest message => OnReadIndexRequest(envelope.From, message),
        ReadIndexResponse message => OnReadIndexResponse(envelope.From, message),
    };

    public virtual Role OnProposed(ReadOnlyMemory<Proposal> proposals)
    {
        State.Effects.Add(Effect.Refused(proposals, RefusalReason.NotLeader, State.Leader));
        return this;
    }

    public virtual Role OnReadRequested(ReadOnlyMemory<long> waiters, ReadMode mode)
    {
        State.Effects.Add(Effect.ReadFailed(waiters, RefusalReason.NotLeader, State.Leader));
        return this;
    }

    public virtual Role OnChangeRequested(long waiter, MembershipIntent intent, bool force)
    {
        State.Effects.Add(Effect.ChangeDone(waiter, ChangeOutcome.Refused, RefusalReason.NotLeader, State.Leader));
        return this;
    }

    public virtual Role OnTransferRequested(long waiter, MemberId to)
    {
        State.Effects.Add(Effect.TransferDone(waiter, ChangeOutcome.Refused, RefusalReason.NotLeader, State.Leader));
        return this;
    }

    /// <summary>Called when a record is durable. The state has already been updated.</summary>
    public virtual Role OnPersisted() => this;

    public virtual Role OnApplied() => this;

    /// <summary>Called when the storage stops responding.</summary>
    public virtual Role OnStorageStalled() => this;

    public virtual Role OnSnapshotSendEnded(MemberId to, TransferId transfer, bool succeeded) => this;

    /// <summary>Called when a requested snapshot has failed. The state has already been updated.</summary>
    public virtual Role OnSnapshotNotTaken() => this;

    public virtual Role OnPeerHint(MemberId member, PeerHintKind kind) => this;

    /// <summary>Called when all chunks of a transfer are locally durable (§5.3).</summary>
    public virtual Role OnSnapshotStaged(TransferId transfer)
    {
        if (State.Staging is not { } meta || meta.Transfer != transfer)
            return this;

        State.Staging = null;
        return SnapshotInstallation.TryInstall(State, meta) ? new Follower(State) : this;
    }

    /// <summary>Called at the end of every step after which this role is still current.</summary>
    public virtual Role OnStepEnd()
    {
        State.Machine.IssueApplies();
        return this;
    }

    /// <summary>Called when another role replaces this one. Notifies this role's waiters.</summary>
    public virtual void OnExit()
    {
    }

    public abstract Role Clone(RaftState state);

    public abstract void Encode(IStateWriter writer);

    /// <summary>Any candidate may get the vote, even one that is not in the local configuration, which may be outdated (§4.2.2).</summary>
    protected virtual Role OnRequestVote(Identity from, RequestVote message)
    {
        var granted = VoteRule.Grants(State, from, message.Last, message.Force);
        if (granted)
            State.Vote(from);
        State.Send(from, new RequestVoteResponse(granted));
        return this;
    }

    protected virtual Role OnAppendEntries(Identity from, AppendEntries message) => new Follower(State).OnAppendEntries(from, message);

    protected virtual Role OnHeartbeat(Identity from, Heartbeat message) => new Follower(State).OnHeartbeat(from, message);

    protected virtual Role OnInstallSnapshot(Identity from, InstallSnapshot message) =>
        new Follower(State).OnInstallSnapshot(from, message);

    protected virtual Role OnAppendResponse(Identity from, AppendResponse message) => this;

    protected virtual Role OnHeartbeatResponse(Identity from, HeartbeatResponse message) => this;

    protected virtual Role OnInstallSnapshotResponse(Identity from, InstallSnapshotResponse message) => this;

    protected virtual Role OnRequestVoteResponse(Identity from, RequestVoteResponse message) => this;

    protected virtual Role OnPreVoteResponse(Identity from, Term term, PreVoteResponse message) => this;

    /// <summary>The message is meant for a follower that has caught up. In any other role it is stale.</summary>
    protected virtual Role OnTimeoutNow(Identity from) => this;

    protected virtual Role OnReadIndexRequest(Identity from, ReadIndexRequest message)
    {
        State.Send(from, new ReadIndexResponse(message.Incarnation, message.Context, false, LogIndex.Zero));
        return this;
    }

    protected virtual Role OnReadIndexResponse(Identity from, ReadIndexResponse message) => this;

    private Role OnPreVote(Identity from, Term requestedTerm, PreVote message)
    {
        // A grant echoes the requested term. A refusal carries the current term, which the sender adopts (§9.6).
        if (VoteRule.WouldGrant(State, requestedTerm, message.Last, IsSticky))
            State.Send(from, requestedTerm, new PreVoteResponse(true));
        else
            State.Send(from, new PreVoteResponse(false));
        return this;
    }
}
