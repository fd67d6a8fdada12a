namespace Akka.Smr.Aggregates.Placement;

/// <summary>A transfer of slices from one shard of a region to another, with all data of their aggregates.</summary>
/// <param name="Number">Increases with each handover of the region.</param>
/// <param name="From">The group number of the source shard.</param>
/// <param name="To">The group number of the target shard.</param>
/// <param name="Slices">The slices, in ascending order.</param>
public sealed record RegionHandover(long Number, int From, int To, IReadOnlyList<int> Slices);
