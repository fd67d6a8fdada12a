namespace Akka.Smr.Aggregates.Placement;

/// <summary>Slices that go from one shard of a region to another, with everything that belongs to their aggregates.</summary>
/// <param name="Number">Grows from one handover of the region to the next.</param>
/// <param name="From">The number of the shard's group that has them.</param>
/// <param name="To">The number of the shard's group that is to have them.</param>
/// <param name="Slices">Which they are, in order.</param>
public sealed record RegionHandover(long Number, int From, int To, IReadOnlyList<int> Slices);
