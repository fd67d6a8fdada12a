using Akka.Smr.Model.Health;
using Akka.Smr.Replicas.Incarnations;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Replicas.Repair;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>The phase of a replica, with the data that exists only in that phase. <see cref="ReplicaLifecycle"/> changes it.</summary>
internal closed record ReplicaPhase
{
    /// <summary>The role that the replica reports in place of a Raft role; null while it runs a core.</summary>
    public string? Stage => this switch
    {
        AwaitingSite => RoleNames.Recovering,
        Starting starting => starting.Startup.Stage,
        Dormant dormant => dormant.Replica.Stage,
        BackingOff => RoleNames.Resting,
        Stopped or Corrupt => RoleNames.Stopped,
        _ => null,
    };

    /// <summary>True if the storage is empty and the replica is looking for its group.</summary>
    public bool IsBootstrapping => this is Starting { Startup.IsBootstrapping: true };

    /// <summary>Handles a message that belongs to this phase. Returns false for any other message.</summary>
    public bool Receive(object message) => this switch
    {
        Running running => running.Incarnation.Inbox.Receive(message),
        Starting starting => starting.Startup.Receive(message),
        Dormant dormant => dormant.Replica.Receive(message),
        Corrupt corrupt => corrupt.Replica.Receive(message),
        _ => false,
    };

    /// <summary>The role of the site is not known yet, so the storage must not be read.</summary>
    public sealed record AwaitingSite : ReplicaPhase;

    /// <summary>The replica reads its journal, or finds or bootstraps its group.</summary>
    public sealed record Starting(ReplicaStartup Startup) : ReplicaPhase;

    /// <summary>A Raft core runs.</summary>
    public sealed record Running(ReplicaIncarnation Incarnation) : ReplicaPhase;

    /// <summary>The journal has been read, but a recovery or a restore forbids running a core on it.</summary>
    public sealed record Dormant(DormantReplica Replica) : ReplicaPhase;

    /// <summary>The storage is corrupt, and the replica looks for a member that can repair it.</summary>
    public sealed record Corrupt(CorruptReplica Replica) : ReplicaPhase;

    /// <summary>The replica starts again when its delay is over and its earlier children have stopped.</summary>
    public sealed record BackingOff(bool IsDelayOver = false) : ReplicaPhase;

    /// <summary>The replica does not start again by itself: its fault is permanent, it was deactivated, or its site has halted.</summary>
    public sealed record Stopped(bool IsSiteHalted = false) : ReplicaPhase;
}
