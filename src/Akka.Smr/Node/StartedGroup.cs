namespace Akka.Smr;

/// <summary>A group that was started on this node.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Node">This node's name in the group, which its metrics carry as <c>smr.node</c>.</param>
/// <param name="HasReplica">True if a replica of the group runs on this node; false if it has only the group's ref.</param>
public sealed record StartedGroup(string Name, string Node, bool HasReplica);
