namespace Akka.Smr.Hosting.Testing;

/// <summary>A node of a <see cref="HostedCluster"/>. Get it from the services if nodes must differ, for example in their roles.</summary>
/// <param name="Name">The node's name: <c>n1</c>, <c>n2</c> and so on.</param>
/// <param name="Address">The address of its actor system, which stays the same across restarts.</param>
/// <param name="DataFolder">Its temporary folder, which outlives its restarts.</param>
public sealed record HostedNode(string Name, string Address, string DataFolder);
