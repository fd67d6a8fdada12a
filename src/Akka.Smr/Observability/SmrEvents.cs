namespace Akka.Smr.Observability;

/// <summary>
/// The base type of the events that a local replica publishes on the actor system's event stream. Subscribe to this type to receive all of
/// them: <c>system.EventStream.Subscribe(self, typeof(SmrEvent))</c>. The events of one group arrive in order. They describe this replica's
/// view, not the group's.
/// </summary>
/// <param name="Group">The group's name.</param>
public abstract record SmrEvent(string Group);

/// <summary>The replica's role, term or known leader has changed.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Role">The Raft role: "Follower", "PreCandidate", "Candidate" or "Leader".</param>
/// <param name="Term">The current term.</param>
/// <param name="Leader">The name of the leader; null if none is known.</param>
public sealed record SmrRoleChanged(string Group, string Role, long Term, string? Leader) : SmrEvent(Group);

/// <summary>
/// The replica has a fault and participates only as far as the fault allows, if at all. The process may need a restart; see
/// <see cref="ReplicaFault"/>.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Detail">A description of the fault and its remedy.</param>
public sealed record SmrReplicaFaulted(string Group, ReplicaFault Kind, string Detail) : SmrEvent(Group);

/// <summary>The replica has recovered from its fault and participates again.</summary>
/// <param name="Group">The group's name.</param>
public sealed record SmrReplicaRecovered(string Group) : SmrEvent(Group);

/// <summary>This replica has taken a snapshot and stored it durably.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Index">The last entry that it covers.</param>
/// <param name="Bytes">The size of the snapshot.</param>
public sealed record SmrSnapshotTaken(string Group, long Index, long Bytes) : SmrEvent(Group);

/// <summary>
/// This replica has failed to take a snapshot. It keeps running, retains its log, and retries later. See
/// <see cref="GroupStatus.SnapshotFault"/>.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="Index">The last entry that it would have covered.</param>
/// <param name="Reason">A description of the failure and its remedy.</param>
public sealed record SmrSnapshotFailed(string Group, long Index, string Reason) : SmrEvent(Group);

/// <summary>A new configuration is active on this replica. It may not be committed yet.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Members">All members of the new configuration.</param>
public sealed record SmrMembershipChanged(string Group, IReadOnlyList<GroupMember> Members) : SmrEvent(Group);

/// <summary>
/// A replica's result contradicts the leader's receipt or the other replicas' digests: the state machine has changed or is not
/// deterministic, or memory or storage is corrupt.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="Index">The applied index at which they differ.</param>
/// <param name="Member">The name of the member that differs from the receipt or the majority, as far as that can be determined.</param>
public sealed record SmrDiverged(string Group, long Index, string Member) : SmrEvent(Group);
