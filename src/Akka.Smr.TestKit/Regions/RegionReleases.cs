using System.Reflection;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>The releases of a cluster with regions. All have the same regions, each with an aggregate of its own.</summary>
internal sealed class RegionReleases(SimulatedRelease first) : NodeReleases(first)
{
    /// <summary>The regions of the release that was deployed last. Any of them can call a node with another release.</summary>
    public IReadOnlyList<TestedRegion> Regions => Target.Regions;

    public override void Check(SimulatedRelease release)
    {
        if (release.Effects is not null)
            throw new ArgumentException("A release of regions has no Effects of its own. Pass them to AggregateTest.Region.");
        if (!NamesOf(release).SequenceEqual(NamesOf(Target)))
        {
            throw new ArgumentException(
                $"The release has the regions [{string.Join(", ", NamesOf(release))}], but the cluster runs "
                + $"[{string.Join(", ", NamesOf(Target))}]. Pass all of them to SimulatedRelease.OfRegions, changed or not.");
        }
    }

    public override bool HaveSameVersion(SimulatedRelease one, SimulatedRelease other) =>
        one.Regions.All(region => VersionOf(region) == VersionOf(other.Regions.Named(region.Name)));

    private static IEnumerable<string> NamesOf(SimulatedRelease release) =>
        release.Regions.Select(static region => region.Name).Order(StringComparer.Ordinal);

    private static int VersionOf(TestedRegion region) =>
        region.Aggregate.Type.GetCustomAttribute<StateMachineVersionAttribute>()?.Version ?? 1;
}
