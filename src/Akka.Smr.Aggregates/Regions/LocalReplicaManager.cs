using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>The replicas of a region on this node: they come and go as the plan says.</summary>
/// <remarks>
/// Group 0 can't rely on that. After a restart a node has no plan, or an old one, and there may be no newer one until this very node has voted. So until the
/// group has answered a command from here, its replica is not ended; and if it does not answer, one is begun on whatever this disk has.
/// </remarks>
internal sealed class LocalReplicaManager(Smr smr, RegionSettings settings, RegionGroups groups, ShardActors actors)
{
    private readonly OrphanedShardTracker _leftovers = new(settings.NodeName, settings.EraseAfter);
    private bool _isEnlisted;

    private TimeSpan Now => smr.System.Scheduler.MonotonicClock;

    /// <summary>Begins the replicas that are missing, ends those of groups that count this node no more, and tells the others who has moved.</summary>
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

    /// <summary>This node has tried to say that it is there, and has followed the answer if there was one.</summary>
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

    /// <summary>Has a <see cref="ShardDataCleaner"/> look after the next shard that has been away for long enough, if there is one.</summary>
    public void Sweep(IActorContext region, RegionPlan plan)
    {
        if (_leftovers.Begin(Now) is { } shard)
            region.ActorBeside(ShardDataCleaner.Props(groups, plan, shard));
    }

    /// <summary>The janitor has ended. Its shard may have been waiting to come back.</summary>
    public void AfterSweeping(bool isClean, RegionPlan plan)
    {
        _leftovers.End(isClean, Now);
        Follow(plan, plan);
    }

    /// <summary>A longer list founds nothing unless all of its first nodes have lost their disks.</summary>
    private void WarnOfListOfOne(RegionPlan before, RegionPlan plan)
    {
        if (settings.Members is [var only] && only.Name == settings.NodeName && before.AddressesOf(0).Count <= 1 && plan.Find(0) is { Members.Count: > 1 } keepers)
        {
            smr.System.Log.Warning(
                "Region {0}: the list of members names this node alone. Started with an empty disk, it would found a second region. List those who keep the plan now: {1}.",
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
            // The other shards go on. It is tried again when the plan changes.
            smr.System.Log.Error(refused, "Region {0}: group {1} can't run on this node: {2}", settings.Name, number, refused.Message);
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
