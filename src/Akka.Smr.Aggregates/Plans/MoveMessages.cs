using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>To be done outside: make a node a member of a group.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Address">Where it is.</param>
/// <param name="At">Where the members are.</param>
internal sealed record AddReplica(int Group, string Node, string Address, IReadOnlyList<string> At) : IRegionMessage;

/// <summary>The answer to <see cref="AddReplica"/>: it has caught up, and counts.</summary>
internal sealed record ReplicaAdded(int Group, string Node) : IRegionMessage;

/// <summary>To be done outside: take a member out of a group.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="Node">The member's name.</param>
/// <param name="At">Where the members are.</param>
internal sealed record RemoveReplica(int Group, string Node, IReadOnlyList<string> At) : IRegionMessage;

/// <summary>The answer to <see cref="RemoveReplica"/>: it counts no more.</summary>
internal sealed record ReplicaRemoved(int Group, string Node) : IRegionMessage;

/// <summary>A node's: the group does not know its replica, for its disk was lost. It is taken out, and there is room for a new member.</summary>
internal sealed record ReplicaLost(int Group, string Node) : IRegionMessage;

/// <summary>An operator's: nothing is to move by itself, or everything may again. The answer is the plan.</summary>
internal sealed record HoldPlan(bool IsHeld) : IRegionMessage;

/// <summary>An operator's: a node is to give up its members, or may have some again. The answer is the plan.</summary>
internal sealed record DismissNode(string Node, bool IsLeaving) : IRegionMessage;

/// <summary>An operator's: a member is to go from one node to another. The answer is the plan.</summary>
internal sealed record MoveMember(int Group, string From, string To) : IRegionMessage;
