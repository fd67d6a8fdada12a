namespace Akka.Smr.TestKit;

/// <summary>Validates the regions of a test, and finds them by name.</summary>
internal static class RegionList
{
    public static void Check(IReadOnlyList<TestedRegion> regions)
    {
        ArgumentNullException.ThrowIfNull(regions);
        if (regions.Count == 0 || regions.Any(static region => region is null))
            throw new ArgumentException("Pass at least one region from AggregateTest.Region, and no null.", nameof(regions));
        if (regions.CountBy(static region => region.Name).FirstOrDefault(static name => name.Value > 1).Key is { } repeated)
            throw new ArgumentException($"The region \"{repeated}\" is listed twice. Give each region its own name.", nameof(regions));
    }

    public static TestedRegion Named(this IReadOnlyList<TestedRegion> regions, string region) =>
        regions.FirstOrDefault(listed => listed.Name == region) ?? throw new ArgumentException(
            $"There is no region \"{region}\". This test runs [{string.Join(", ", regions.Select(static listed => listed.Name))}].",
            nameof(region));
}
