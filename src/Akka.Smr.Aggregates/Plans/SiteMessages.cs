using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>
/// Removes the other site from the plan, after <see cref="PlaceShards"/> has placed all groups on the new primary. It has no effect outside
/// a recovery. It ends the recovery of a region that has no shards yet. The reply is true.
/// </summary>
/// <param name="Nodes">The names of the nodes to remove. A node that is a member of a group stays.</param>
/// <param name="UnusedShards">The shards that never had a slice, and have stayed at the other site.</param>
internal sealed record AdoptSite(IReadOnlyList<string> Nodes, IReadOnlyList<int> UnusedShards) : IRegionMessage;

/// <summary>The facts that a standby needs to start a shard before it has the plan. A site's cut carries them as JSON.</summary>
/// <param name="InitialShards">The region's initial shard count.</param>
/// <param name="ReplicatesDecisions">True if the shards replicate decisions, or switch to them. A standby of 2.0.0 reads it.</param>
internal sealed record ShardParameters(int InitialShards, bool ReplicatesDecisions);
