using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates;

/// <summary>Reads what operators' tools show of a region that was started on this node. Thread-safe.</summary>
internal sealed class RegionInspector(Smr smr, string region)
{
    private readonly RegionGroups _groups = RegionExtension.Of(smr.System).GroupsOf(region);

    /// <summary>This node's name in the region.</summary>
    public string Node => RegionExtension.Find(smr.System, region)!.Node;

    /// <summary>Returns the names of the regions that were started on a node, sorted.</summary>
    public static IReadOnlyList<string> NamesOn(Smr smr) => RegionExtension.Of(smr.System).Names;

    /// <summary>Returns the name of one of the region's groups.</summary>
    public string NameOf(int number) => _groups.NameOf(number);

    /// <summary>Returns the plan as the nearest replica knows it, which needs no majority. It has no groups if there is none yet.</summary>
    public Task<SmrResult<RegionPlan>> NearestPlan(CancellationToken cancellationToken) => PlanRequest.Ask<RegionPlan>(
        smr.Client(_groups.NameOf(0)), new SmrQuery(new ShowPlan(), ReadConsistency.Local), MessageKind.Query, cancellationToken);

    /// <summary>Returns the client of one of the plan's groups, and starts its proxy if this node has none yet.</summary>
    public SmrClient ClientOf(RegionPlan plan, int number)
    {
        if (number > 0)
            _groups.Proxy(number, plan.AddressesOf(number));
        return smr.Client(_groups.NameOf(number));
    }

    /// <summary>Returns the position before a shard's latest events, and that of its last event.</summary>
    public Task<(long After, long Last)> FeedRange(RegionPlan plan, int shard, int? count, CancellationToken cancellationToken)
    {
        _groups.Connect(shard, plan.AddressesOf(shard));
        return smr.Client(_groups.NameOf(shard)).FeedRange(count, cancellationToken);
    }

    /// <summary>Describes an aggregate. Throws the exceptions of the region's actor reference.</summary>
    public Task<AggregateReport> Inspect(string id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        RegionExtension.Of(smr.System).Start(_groups.Settings, actors: null, extractor: null).Ask<AggregateReport>(
            new ShardingEnvelope(id, new SmrQuery(new InspectAggregate(), consistency)),
            Timeout.InfiniteTimeSpan,
            cancellationToken);
}
