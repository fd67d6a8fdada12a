using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>
/// The addresses of a plan that one node may use. A copied plan has the addresses of its source, and every node of the clone has arrived
/// with the first move or later. So a node uses an address only if that address was confirmed at some time since its own arrival.
/// </summary>
/// <remarks>A node may use the address of every node that arrived later, so any two nodes can connect without group 0.</remarks>
internal sealed class PlannedAddresses
{
    private readonly RegionPlan _plan;

    // Null if no node has ever moved, so that no address can be that of a source.
    private readonly HashSet<string>? _usable;

    /// <param name="plan">The node's plan.</param>
    /// <param name="arrivedAt">The plan version since which the node is part of this region; null while that is unknown.</param>
    /// <param name="listed">The addresses that the operator has given to the node, and its own.</param>
    public PlannedAddresses(RegionPlan plan, long? arrivedAt, IEnumerable<string> listed)
    {
        _plan = plan;

        // A plan from a lagging replica may be from before the first move.
        if (arrivedAt > plan.Version)
            arrivedAt = null;
        var present = plan.Nodes.Where(static node => !node.IsAddressWithheld).ToList();
        var confirmed = present.Where(node => arrivedAt < (node.UnconfirmedSince ?? long.MaxValue)).Select(static node => node.Address);
        _usable = arrivedAt is not null && !plan.HasMovedNodes ? null : [.. confirmed, .. listed];
        Unconfirmed = [.. present.Select(static node => node.Address).Where(address => !MayUse(address))];
    }

    /// <summary>The version of the node's plan.</summary>
    public long Version => _plan.Version;

    /// <summary>True until the node has a plan with shards, by which it can judge their addresses.</summary>
    public bool AwaitsPlan => !_plan.IsFounded && _usable is not null;

    /// <summary>The addresses that wait for a heartbeat of their nodes. Without one, the plan withholds them from all nodes.</summary>
    public IReadOnlyList<string> Unconfirmed { get; }

    /// <summary>The usable addresses of each group in use. A member that is joining is left out, because it may have no data yet.</summary>
    public IEnumerable<IReadOnlyList<string>> OfGroupsInUse =>
        from planned in _plan.Groups
        where !planned.IsUnused
        let joining = planned.Joining is { } name ? _plan.Find(name)?.Address : null
        select _plan.AddressesOf(planned).Where(address => address != joining && MayUse(address)).ToList();

    /// <summary>Returns a node's usable address, given a stored one; null if it has none.</summary>
    /// <remarks>An outdated member list keeps the former address of a moved node usable, so its address in the plan comes first.</remarks>
    public string? Update(string node, string stored) => MovedAddressOf(node)
        ?? (MayUse(stored) ? stored : _plan.Find(node)?.Address is { } planned && MayUse(planned) ? planned : null);

    /// <summary>Returns a group's usable addresses, given stored ones, which may be from before a move.</summary>
    public IReadOnlyList<string> Update(int group, IReadOnlyList<string> stored) =>
        stored.Count > 0 && stored.All(MayUse)
            ? [.. stored.Union((_plan.Find(group)?.Members ?? []).Select(MovedAddressOf).OfType<string>())]
            : [.. stored.Union(_plan.AddressesOf(group)).Where(MayUse)];

    /// <summary>Returns false if an address may belong to the source of a clone.</summary>
    public bool MayUse(string address) => _usable?.Contains(address) != false;

    private string? MovedAddressOf(string node) =>
        _plan.Find(node) is { ArrivedAt: not null, Address: var address } && MayUse(address) ? address : null;
}
