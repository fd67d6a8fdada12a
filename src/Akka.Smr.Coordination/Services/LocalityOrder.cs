using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Services;

/// <summary>Sorts service instances in the order in which a node should prefer them.</summary>
/// <param name="node">The node's address.</param>
/// <param name="zone">The node's zone; empty for none.</param>
internal sealed class LocalityOrder(string node, string zone)
{
    public IEnumerable<T> Order<T>(IEnumerable<T> found, Func<T, ServiceInstance> instanceOf) =>
        found.OrderBy(one => Distance(instanceOf(one))).ThenBy(one => TieBreakHash(instanceOf(one).Id)).ThenBy(
            one => instanceOf(one).Id, StringComparer.Ordinal);

    private int Distance(ServiceInstance instance) => instance switch
    {
        _ when instance.Node == node => 0,
        _ when zone.Length > 0 && instance.Zone == zone => 1,
        _ => 2,
    };

    // Without the final mixing step, similar ids would sort the same way on all nodes.
    private uint TieBreakHash(string id)
    {
        var hash = Fnv.Hash32(id, Fnv.Hash32(node));
        hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
        return hash ^ (hash >> 13);
    }
}
