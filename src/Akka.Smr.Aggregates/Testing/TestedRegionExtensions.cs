using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Adds subscribers to the regions of a test on several nodes.</summary>
public static class TestedRegionExtensions
{
    /// <summary>
    /// Returns a copy of the region that runs a subscriber on every node. A simulation delivers one batch in ten twice. It fails unless the
    /// subscriber has caught up at the end.
    /// </summary>
    /// <param name="region">The result of <c>AggregateTest.Region</c>.</param>
    /// <param name="create">
    /// Creates the subscriber at each start of a node. In a simulation, it may await only calls of that node's <see cref="Smr"/>.
    /// </param>
    /// <param name="otherRegions">The names of further regions of the test that the subscriber reads.</param>
    public static TestedRegion WithSubscriber(this TestedRegion region, Func<Smr, EventSubscriber> create, params string[] otherRegions)
    {
        ArgumentNullException.ThrowIfNull(region);
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(otherRegions);
        return ((RegionUnderTest)region).WithSubscriber(create, otherRegions);
    }
}
