using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Tells group 0 the time at which a member has started the region. The reply is the <see cref="RegionStarts"/>.</summary>
internal sealed record RecordStart(long UtcTicks) : IRegionMessage;

/// <summary>
/// The latest starts of a region's members, in the order in which group 0 has logged them. Every copy of the storage begins with a start
/// that its source lacks, so these tell two clusters with a common past apart.
/// </summary>
/// <param name="Times">The UTC ticks of each start, which also identify it. Empty below <see cref="Feature.SettledErasures"/>.</param>
internal sealed record RegionStarts(IReadOnlyList<long> Times) : IRegionMessage
{
    public const int MaxCount = 100;

    /// <summary>Adds a start, unless it is listed or was dropped as the oldest.</summary>
    public RegionStarts With(long start) =>
        Times.Contains(start) || (Times.Count == MaxCount && start < Times.Min()) ? this : new([.. Times.Append(start).TakeLast(MaxCount)]);
}
