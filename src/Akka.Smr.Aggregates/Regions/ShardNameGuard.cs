using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Keeps a region's shards apart from the other groups on this node whose names have the same form.</summary>
internal sealed class ShardNameGuard(Smr smr, RegionGroups groups, IActorRef region, IActorRef coordinator)
{
    // A restore or a recovery may lose a reservation, so it is repeated for each version of the plan.
    private Reservation? _reserved;
    private bool _isReserving;

    /// <summary>Describes the name that both a group and a shard of the latest plan have; null if there is none.</summary>
    public string? Conflict { get; private set; }

    /// <summary>
    /// Claims the names of a plan's shards, and returns the plan for this node to follow. Returns null if a group has the name of a shard
    /// with data. The empty target of a split is only left out, so that the other shards stay in service.
    /// </summary>
    public RegionPlan? Admit(RegionPlan plan)
    {
        var name = groups.Settings.Name;
        var refused = plan.Groups.Select(shard => (Shard: shard, Conflict: groups.Node.TryClaim(groups.NameOf(shard.Number))))
            .Where(static claim => claim.Conflict is not null).ToList();
        var (taken, conflict) = (refused.ConvertAll(static claim => claim.Shard), refused.FirstOrDefault().Conflict);
        if (conflict is not null && conflict != Conflict)
            smr.System.Log.Error("Region {0}: {1}", name, conflict);
        Conflict = conflict;
        if (taken.Exists(static shard => !shard.IsUnused))
            return null;
        return taken.Count == 0 ? plan : plan with
        {
            Groups = [.. plan.Groups.Except(taken)],
            Handovers = [.. plan.Handovers.Where(handover => !taken.Exists(shard => shard.Number == handover.To))],
        };
    }

    /// <summary>Tells the coordinator group which numbers a split must skip, unless it knows them.</summary>
    public void ReserveIfDue(RegionPlan plan)
    {
        if (_isReserving || !plan.IsFounded)
            return;
        int[] numbers = [.. smr.GroupsOutsideRegions.Select(groups.NumberOf).OfType<int>().Order()];
        if (numbers.Length == 0 || (_reserved?.PlanVersion == plan.Version && numbers.SequenceEqual(_reserved.Numbers)))
            return;
        _isReserving = true;
        coordinator.Submit(
            ProxyApi.Idempotent(new ReserveShardNumbers(numbers)), MessageKind.Command,
            new ActorCompletion(region, new Reservation(plan.Version, numbers)));
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed)
    {
        if (completed.About is not Reservation reservation)
            return false;
        (_isReserving, _reserved) = (false, completed.Result.IsDone ? reservation : null);
        return true;
    }

    private sealed record Reservation(long PlanVersion, int[] Numbers);
}
