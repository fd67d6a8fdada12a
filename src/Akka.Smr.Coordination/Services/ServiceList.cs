namespace Akka.Smr.Coordination.Services;

/// <summary>The matching instances of a service at one revision.</summary>
/// <param name="Instances">
/// The instances, nearest first: those on the same node, then those in the same zone, then the rest. Equally near instances are ordered
/// differently on each node, which spreads the load.
/// </param>
/// <param name="Revision">The store's revision at which the list was read.</param>
public sealed record ServiceList(IReadOnlyList<ServiceInstance> Instances, long Revision)
{
    /// <summary>The revision at which each instance was last modified. Used to compare two lists.</summary>
    internal IReadOnlyList<long> ModRevisions { get; init; } = [];
}
