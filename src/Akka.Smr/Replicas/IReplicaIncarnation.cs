using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// The view that a <see cref="ReplicaComponent"/> has of its incarnation: the Raft core, the replica's identity and role, and the
/// operations that all components share. It exposes no component and no child actor; those are constructor arguments.
/// </summary>
internal interface IReplicaIncarnation
{
    /// <summary>The state and services that outlive this incarnation.</summary>
    ReplicaContext Host { get; }

    /// <summary>The Raft core, for reading only. Inputs go through <see cref="Step"/>.</summary>
    RaftReplica Core { get; }

    /// <summary>The feature level that a node's release needs to copy this log, including the entries that are not applied yet.</summary>
    int RequiredLevel => Math.Max(Core.VersionSeen, FeatureLevels.Previous);

    /// <summary>The identity of this member.</summary>
    Identity Self { get; }

    /// <summary>Whether this member is a witness, which votes but has no state machine.</summary>
    bool IsWitness { get; }

    /// <summary>The role that the core has last reported.</summary>
    RoleKind Role { get; }

    /// <summary>Whether the incarnation has ended. The core then gets no more inputs, and no leader is reported.</summary>
    bool HasEnded { get; }

    /// <summary>The current leader, or null if it is unknown.</summary>
    LeaderKnown? Leader { get; }

    /// <summary>The group of which this replica is a member. The default while it is not in the configuration, as after removal.</summary>
    GroupId OwnGroup { get; }

    /// <summary>The group's forks. The state machine reports them before any result that comes from a snapshot.</summary>
    ForkHistory Forks { get; }

    /// <summary>The forks and the state of the events, by which a replica of an earlier epoch decides whether to drop its log.</summary>
    LogAncestry Ancestry { get; }

    /// <summary>Whether the replica may have tables that are ahead of its log, and has not loaded them yet.</summary>
    bool HasUnreadTables { get; }

    /// <summary>Whether this replica copies a log that is ordered elsewhere: at the primary site, or by validators.</summary>
    bool IsCopy { get; }

    /// <summary>The replica from which it copies; null for none.</summary>
    Actor.IActorRef? CopySource { get; }

    /// <summary>Passes an input to the core and executes the resulting effects. Throws if called while effects are executed.</summary>
    void Step(in Input input);

    /// <summary>Starts a <see cref="ReplicaTimer"/> for one of many items. Cancel it by its key in the host's timers.</summary>
    void Schedule(object key, TimeSpan delay, Action callback);

    /// <summary>Returns a new number that correlates a request to the core with its result.</summary>
    long NextNumber();

    /// <summary>Proposes an entry of the leader's own, and returns true if it has entered the log.</summary>
    bool TryLog(EntryKind kind, ReadOnlyMemory<byte> payload = default)
    {
        var before = Core.LastEntry;
        Step(Input.Proposed(new[] { new Proposal(NextNumber(), kind, payload) }));
        return Core.LastEntry != before;
    }

    /// <summary>Sends the replies that have been collected.</summary>
    void SendAnswers();

    /// <summary>
    /// Records the sender of the current message as the address of a member. Returns false if the sender may be a copy of that member. The
    /// message must then be dropped.
    /// </summary>
    bool AdmitSender(Identity member);

    /// <summary>Ends the incarnation, unless it has ended already, and answers all pending requests.</summary>
    /// <param name="fault">The cause.</param>
    /// <param name="detail">A description of the cause and the remedy.</param>
    /// <param name="isPermanent">Whether the next incarnation would fail in the same way.</param>
    void End(ReplicaFault fault, string detail, bool isPermanent = false);
}
