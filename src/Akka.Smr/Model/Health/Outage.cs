namespace Akka.Smr.Model.Health;

/// <summary>The states in which a node, or a group on it, serves nothing. <see cref="LivenessRules"/> judges each.</summary>
internal enum OutageKind
{
    /// <summary>The actor system has terminated.</summary>
    Terminated,

    /// <summary>A member has quarantined the actor system.</summary>
    Quarantined,

    /// <summary>A node that follows the cluster was downed or has left, and its process still runs.</summary>
    RemovedFromCluster,

    /// <summary>A node that follows the cluster has joined it, but the members do not know that.</summary>
    UnknownToCluster,

    /// <summary>Nothing has asked the node to join a cluster.</summary>
    NoWayToJoin,

    /// <summary>The node cannot read the slots, because the database is unreachable, a standby or blocked.</summary>
    DatabaseAway,

    /// <summary>The node takes no slot. The slots belong to other nodes or another cluster, or a table is unsuitable.</summary>
    SlotRefused,

    /// <summary>The storage lacks writes that this process has acknowledged. Only the process knows of them.</summary>
    LostWrites,

    /// <summary>A replica has a fault that ends by itself or by an operator's action on the group, such as a failing disk.</summary>
    ReplicaWaits,

    /// <summary>A replica has a fault of its code or its data, which a restart would repeat or hide.</summary>
    ReplicaFailed,
}

/// <summary>A reason for which a node serves nothing.</summary>
/// <param name="Kind">The state.</param>
/// <param name="Text">The cause and the remedy.</param>
internal sealed record Outage(OutageKind Kind, string Text);
