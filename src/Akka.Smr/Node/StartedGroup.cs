namespace Akka.Smr;

/// <summary>A group that was started on this node.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Node">The name of this node in it, which its metrics carry as <c>smr.node</c>.</param>
/// <param name="HasReplica">Whether a replica of it runs here; otherwise there is only the group's ref.</param>
public sealed record StartedGroup(string Name, string Node, bool HasReplica);
