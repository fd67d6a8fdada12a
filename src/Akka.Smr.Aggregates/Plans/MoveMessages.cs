using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The effect that adds a node to a group.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Address">The node's address.</param>
/// <param name="At">The addresses of the current members.</param>
internal sealed record AddReplica(int Group, string Node, string Address, IReadOnlyList<string> At) : IRegionMessage;

/// <summary>The reply to <see cref="AddReplica"/>: the replica has caught up and is a voter.</summary>
internal sealed record ReplicaAdded(int Group, string Node) : IRegionMessage;

/// <summary>The effect that removes a member from a group.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="Node">The member's name.</param>
/// <param name="At">The addresses of the current members.</param>
internal sealed record RemoveReplica(int Group, string Node, IReadOnlyList<string> At) : IRegionMessage;

/// <summary>The reply to <see cref="RemoveReplica"/>: the node is no longer a member.</summary>
internal sealed record ReplicaRemoved(int Group, string Node) : IRegionMessage;

/// <summary>
/// A node's report that the group does not recognize its replica, because its storage was lost. The member is removed so that a new one can
/// be added.
/// </summary>
internal sealed record ReplicaLost(int Group, string Node) : IRegionMessage;

/// <summary>A leader's report of a member that its plan does not list, because a cancelled addition has taken effect late.</summary>
internal sealed record UnplannedMember(int Group, string Node) : IRegionMessage;

/// <summary>Adds a node to a group's <see cref="Placement.RegionGroup.KeptOn"/>, and cancels the group's move to that node.</summary>
internal sealed record ReplicaKept(int Group, string Node) : IRegionMessage;

/// <summary>Undoes <see cref="ReplicaKept"/>.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="Node">The node's name.</param>
/// <param name="IsEmpty">True if the replica is known to have no data, so that its storage may be erased.</param>
internal sealed record ReplicaReleased(int Group, string Node, bool IsEmpty) : IRegionMessage;

/// <summary>An operator's command to pause or resume automatic moves. The reply is the plan.</summary>
internal sealed record PauseMoves(bool IsHeld) : IRegionMessage;

/// <summary>An operator's command to drain a node, or to allow it replicas again. The reply is the plan.</summary>
internal sealed record DismissNode(string Node, bool IsLeaving) : IRegionMessage;

/// <summary>Like <see cref="DismissNode"/> for the nodes of some pods, including those that register later.</summary>
internal sealed record DismissPods(IReadOnlyList<string> Pods, bool IsLeaving) : IRegionMessage;

/// <summary>An operator's command to move a replica from one node to another. The reply is the plan.</summary>
internal sealed record MoveMember(int Group, string From, string To) : IRegionMessage;
