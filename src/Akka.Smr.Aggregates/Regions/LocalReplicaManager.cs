using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Starts and stops this node's replicas of a region to match the plan.</summary>
/// <remarks>
/// Group 0 cannot rely on the plan alone. After a restart a node has no plan or an old one, and no newer plan may exist until this node has
/// voted. The local replica of group 0 is therefore not stopped until the group has answered a command from this node. If the group does
/// not answer, a replica is started from whatever is in local storage.
/// </remarks>
internal sealed class LocalReplicaManager(Smr smr, RegionSettings settings, RegionGroups groups, ShardActors actors)
{
    private readonly OrphanedShardTracker _leftovers = new(settings.NodeName, settings.EraseAfter);
    private bool _isEnlisted;

    private TimeSpan Now => smr.System.Scheduler.MonotonicClock;

    /// <summary>
    /// Starts missing replicas, stops those of groups that no longer include this node, and updates the member addresses of the others.
    /// </summary>
    public void Follow(RegionPlan before, RegionPlan plan)
    {
        _leftovers.Follow(plan, Now);
        WarnOfListOfOne(before, plan);
        foreach (var given in before.Groups.Where(group => group.IsUnused && plan.Find(group.Number) is null && smr.HasReplica(groups.NameOf(group.Number))))
            smr.EndReplica(groups.NameOf(given.Number), before.AddressesOf(given));
        foreach (var group in plan.Groups)
        {
            var isHere = smr.HasReplica(groups.NameOf(group.Number));
            if (group.Needs(settings.NodeName) && !isHere && group.Number != _leftovers.InHand)
                TryBegin(group.Number, groups.ForReplica(group, plan), plan);
            else if (isHere && !group.Needs(settings.NodeName) && plan.IsFounded && (group.Number > 0 || _isEnlisted))
                smr.EndReplica(groups.NameOf(group.Number), plan.AddressesOf(group));
            else if (isHere && group.Number > 0 && !plan.AddressesOf(group).SequenceEqual(before.AddressesOf(group.Number)))
                smr.Relist(groups.ForReplica(group, plan));
        }
    }

    /// <summary>Called after a heartbeat has completed or failed, and after the plan in its reply has been applied.</summary>
    public void AfterEnlisting(bool isDone, RegionPlan plan)
    {
        if (_isEnlisted)
            return;
        _isEnlisted = isDone;
        if (isDone)
            Follow(plan, plan);
        else if (!smr.HasReplica(groups.NameOf(0)))
            TryBegin(0, groups.ForKeepers() with { Bootstrap = BootstrapMode.Join }, plan);
    }

    /// <summary>Starts a <see cref="ShardDataCleaner"/> for the next shard that moved away long enough ago, if there is one.</summary>
    public void Sweep(IActorContext region, RegionPlan plan)
    {
        if (_leftovers.Begin(Now) is { } shard)
            region.ActorBeside(ShardDataCleaner.Props(groups, plan, shard));
    }

    /// <summary>Called when the cleaner has stopped. Its shard may be waiting to start on this node again.</summary>
    public void AfterSweeping(bool isClean, RegionPlan plan)
    {
        _leftovers.End(isClean, Now);
        Follow(plan, plan);
    }

    /// <summary>
    /// Warns of a member list with a single node. A longer list bootstraps a second region only if all its seed nodes have lost their
    /// storage.
    /// </summary>
    private void WarnOfListOfOne(RegionPlan before, RegionPlan plan)
    {
        if (settings.Members is [var only] && only.Name == settings.NodeName && before.AddressesOf(0).Count <= 1 && plan.Find(0) is { Members.Count: > 1 } keepers)
        {
            smr.System.Log.Warning(
                "Region {0}: the member list contains only this node. If it starts with empty storage, it would bootstrap a second region. List the current members of group 0: {1}.",
                settings.Name, string.Join(", ", keepers.Members));
        }
    }

    private void TryBegin(int number, GroupSettings replica, RegionPlan plan)
    {
        try
        {
            Begin(number, replica, plan);
        }
        catch (ConfigurationException refused)
        {
            // The other shards continue. The start is retried when the plan changes.
            smr.System.Log.Error(refused, "Region {0}: group {1} cannot start on this node: {2}", settings.Name, number, refused.Message);
        }
    }

    private void Begin(int number, GroupSettings replica, RegionPlan plan)
    {
        groups.Proxy(number, [.. replica.Members.Select(static member => member.Address)]);
        if (number == 0)
            smr.BeginReplica(replica, Props.Create(static () => new PlacementCoordinator()), ReplicaMoveExecutor.Props(groups));
        else
            smr.BeginReplica(replica, actors.Machine(number, plan), actors.Effects);
    }
}
