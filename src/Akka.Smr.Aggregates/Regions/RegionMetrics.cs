using System.Diagnostics.Metrics;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Observability;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// The metrics of one region on one node. The region's actor writes them. Listeners of the meter and the health checks read them.
/// </summary>
internal sealed class RegionMetrics(string region, string node)
{
    private static readonly GaugeSet<RegionMetrics> Gauges = new();

    private readonly KeyValuePair<string, object?>[] _tags = [new("smr.region", region), new("smr.node", node)];
    private volatile RegionPlan _plan = new();
    private volatile IReadOnlyList<ShardLoad> _loads = [];
    private volatile IReadOnlyList<(int Shard, int Count)> _locks = [];
    private volatile int _buffered;

    static RegionMetrics()
    {
        OfRegion("smr.region.shards", "{shard}", "Shards that hold slices.", static region => region.Plan.Slices.Distinct().Count());
        OfRegion("smr.region.nodes", "{node}", "Nodes in the placement plan.", static region => region.Plan.Nodes.Count);
        OfRegion("smr.region.replicas", "{replica}", "Replicas that the plan places on this node.",
            static region => region.Plan.Groups.Count(group => group.Needs(region.Node)));
        OfRegion("smr.region.moves", "{move}", "Replica moves in progress.",
            static region => region.Plan.Groups.Count(static group => group.IsMoving));
        OfRegion("smr.region.handovers", "{handover}", "Splits and merges in progress.", static region => region.Plan.Handovers.Count);
        OfRegion("smr.region.paused", "", "1 if rebalancing is paused, otherwise 0.", static region => region.Plan.IsHeld ? 1 : 0);
        OfRegion("smr.region.suspended", "", "1 if a restore or recovery has suspended the timers and effects, otherwise 0.",
            static region => region.Plan.IsSuspended ? 1 : 0);
        OfRegion("smr.region.partial_transactions", "", "1 if a shard on this node has lost a part of a transaction, otherwise 0.",
            static region => region.PartialTransactions is null ? 0 : 1);
        OfRegion("smr.region.buffered", "{request}", "Requests that wait for the region to start or for their aggregate to move.",
            static region => region._buffered);
        OfShard("smr.shard.aggregates", "{aggregate}", "Aggregates in a shard, as last measured.", static load => load.Aggregates);
        OfShard("smr.shard.size", "By", "The estimated serialized size of a shard, as last measured.", static load => load.Bytes);
        Gauges.Define(
            "smr.shard.locks", "{lock}", "Aggregates of a shard that transactions have locked, as last measured.",
            static regions => regions.SelectMany(static each => each._locks.Select(locks => each.Measure(locks.Shard, locks.Count))));
    }

    /// <summary>This node's name.</summary>
    public string Node => node;

    /// <summary>False on a node that has only a proxy of the region.</summary>
    public bool HostsReplicas { get; init; }

    /// <summary>On a proxy whose node holds a slot, the metrics of the <see cref="RegionSlotHolder"/>; otherwise null.</summary>
    public RegionMetrics? OfSlot { get; set; }

    /// <summary>This node's view of the region: that of its slot, once that has a plan.</summary>
    public RegionMetrics OfNode => OfSlot is { Plan.IsFounded: true } slot ? slot : this;

    /// <inheritdoc cref="ShardNameGuard.Conflict" />
    public string? NameConflict { get; set; }

    /// <summary>Describes the parts of transactions that this node's shards have lost, until that is accepted; null for none.</summary>
    public string? PartialTransactions { get; set; }

    /// <summary>The requests that wait for this node's <see cref="StartComparison"/>.</summary>
    public PurgedIdHold PurgedIds { get; set; } = PurgedIdHold.None;

    /// <summary>The plan that this node follows.</summary>
    public RegionPlan Plan
    {
        get => _plan;
        set
        {
            if (!_plan.IsFounded)
                WasMemberAtStart = value.Groups.Any(group => group.Members.Contains(node));
            _plan = value;
        }
    }

    /// <summary>True if this node is a member of a group in the first plan that it has followed since it started.</summary>
    public bool WasMemberAtStart { get; private set; }

    /// <summary>The last measured number of locks in the shards of which this node is the preferred leader.</summary>
    public IReadOnlyList<(int Shard, int Count)> Locks
    {
        get => _locks;
        set => _locks = value;
    }

    /// <summary>Records the last measurements of the shards of which this node is the preferred leader.</summary>
    public void Measured(IReadOnlyList<ShardLoad> loads) => _loads = loads;

    /// <summary>Records the number of buffered requests.</summary>
    public void Buffering(int requests) => _buffered = requests;

    public void StartReporting() => Gauges.Add(this);

    public void StopReporting() => Gauges.Remove(this);

    private static void OfRegion(string name, string unit, string description, Func<RegionMetrics, long> read) =>
        Gauges.Define(name, unit, description, regions => regions.Select(each => new Measurement<long>(read(each), each._tags)));

    private static void OfShard(string name, string unit, string description, Func<ShardLoad, long> read) =>
        Gauges.Define(
            name, unit, description,
            regions => regions.SelectMany(each => each._loads.Select(load => each.Measure(load.Shard, read(load)))));

    private Measurement<long> Measure(int shard, long value)
    {
        KeyValuePair<string, object?>[] tags = [.. _tags, new("smr.group", Routing.RegionGroups.NameOf(region, shard))];
        return new Measurement<long>(value, tags);
    }
}
