using Akka.Actor;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Node.Slots;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Makes this node one of a region's nodes for as long as it lives, under the name of a slot. The region's own actor stays a proxy, so that
/// no request is lost when the node gains or loses a slot. A second <see cref="RegionActor"/>, which gets no requests, runs the replicas.
/// </summary>
internal sealed class RegionSlotHolder(RegionSlotHolder.Region region, SlotGrant grant) : UntypedActor
{
    private RegionGroups Groups => region.Groups;

    /// <summary>Lets this node claim a slot of a region. The proxy of its coordinator group must have been started.</summary>
    public static void Claim(Smr smr, RegionSettings settings, ShardActors actors, RegionMetrics proxyMetrics)
    {
        var region = new Region(new RegionGroups(smr, settings), actors, proxyMetrics);
        region.Groups.Node.ClaimSlot(
            region.Groups.ForCoordinator(), settings.ExpectNodes, grant => Props.Create<RegionSlotHolder>(region, grant));
    }

    protected override void PreStart()
    {
        var smr = Smr.Get(Context.System);
        Groups.UseSlot(grant);
        Groups.Node.StartReplica(Groups.ForCoordinator(), Groups.CoordinatorProps(), ReplicaMoveExecutor.Props(Groups));
        var settings = Groups.Settings;
        var replicas = new LocalReplicaManager(smr, settings, Groups, region.Actors);
        var metrics = new RegionMetrics(settings.Name, grant.Member) { HostsReplicas = true };
        var coordinator = smr.Client(Groups.NameOf(0)).Proxy;

        // The nodes address each other by the path of this actor. The proxy logs the changes of the plan.
        var props = RegionActor.Props(settings, new EntityMessageExtractor(null), Groups, coordinator, replicas, metrics, ActorRefs.Nobody);
        Context.ActorOnSameDispatcher(props, "region");
        region.ProxyMetrics.OfSlot = metrics;
    }

    protected override void PostStop()
    {
        region.ProxyMetrics.OfSlot = null;
        foreach (var number in Groups.Node.StartedGroups.Select(Groups.NumberOf).OfType<int>())
            Groups.Node.SuspendReplica(Groups.NameOf(number), region.ProxyMetrics.Plan.AddressesOf(number));
    }

    protected override void OnReceive(object message)
    {
        if (message is SlotMembers slots)
            Groups.Node.UpdateSlots(Groups.NameOf(0), slots);
        else
            Unhandled(message);
    }

    /// <summary>What all holders of a region on one node share.</summary>
    /// <param name="Groups">The groups of the holders. The coordinator's replica keeps them from one slot to the next.</param>
    /// <param name="Actors">The actors of the shards.</param>
    /// <param name="ProxyMetrics">The metrics of the region's own actor.</param>
    internal sealed record Region(RegionGroups Groups, ShardActors Actors, RegionMetrics ProxyMetrics);
}
