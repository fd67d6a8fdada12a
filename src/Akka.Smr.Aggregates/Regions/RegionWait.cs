using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Names the nodes for which a region that has not started waits, and the setting that selects them. Thread-safe.</summary>
internal static class RegionWait
{
    public static string Describe(RegionGroups groups, RegionPlan plan)
    {
        if (groups.Node.WaitOf(groups.NameOf(0)) is { } wait)
            return wait;
        var settings = groups.Settings;
        var section = $"akka.smr.regions.{settings.Name}";
        var count = $"{plan.Nodes.Count} of {settings.BootstrapNodes} nodes have registered.";
        if (settings.ExpectNodes == 0)
        {
            var listed = settings.Members
                .Where(member => !plan.Nodes.Any(node => node.Name == member.Name || node.Address == member.Address));
            return $"{count}{WaitsFor(listed.Select(static member => member.Name))} Check that all nodes in {section}.members are running "
                + "and can reach each other.";
        }

        var up = groups.Node.UpNodesWith(settings.Role).Except(plan.Nodes.Select(static node => node.Address));
        return $"{count}{WaitsFor(up)} Check that as many nodes as {section}.expect-nodes says run the region, have any role "
            + "that it requires, and are up in the Akka cluster.";
    }

    private static string WaitsFor(IEnumerable<string> nodes) =>
        string.Join(", ", nodes) is { Length: > 0 } names ? $" It waits for {names}." : "";
}
