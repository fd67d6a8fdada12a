using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>The replicas of a region on this node: they come and go as the plan says.</summary>
internal sealed class Lodgings(Smr smr, RegionSettings settings, RegionGroups groups, ShardActors actors)
{
    /// <summary>Begins the replicas that are missing, and ends those of groups that count this node no more.</summary>
    public void Follow(RegionPlan before, RegionPlan plan)
    {
        foreach (var given in before.Groups.Where(group => group.IsUnused && plan.Find(group.Number) is null && smr.HasReplica(groups.NameOf(group.Number))))
            smr.EndReplica(groups.NameOf(given.Number), before.AddressesOf(given));
        foreach (var group in plan.Groups)
        {
            var isHere = smr.HasReplica(groups.NameOf(group.Number));
            if (group.Needs(settings.NodeName) && !isHere)
                TryBegin(group, plan);
            else if (isHere && !group.Needs(settings.NodeName) && plan.IsFounded)
                smr.EndReplica(groups.NameOf(group.Number), plan.AddressesOf(group));
        }
    }

    private void TryBegin(RegionGroup group, RegionPlan plan)
    {
        try
        {
            Begin(group, plan);
        }
        catch (ConfigurationException refused)
        {
            // The other shards go on. It is tried again when the plan changes.
            smr.System.Log.Error(refused, "Region {0}: group {1} can't run on this node: {2}", settings.Name, group.Number, refused.Message);
        }
    }

    private void Begin(RegionGroup group, RegionPlan plan)
    {
        var replica = groups.ForReplica(group, plan);
        groups.Proxy(group.Number, [.. replica.Members.Select(static member => member.Address)]);
        if (group.Number == 0)
            smr.BeginReplica(replica, Props.Create(static () => new PlanKeeper()), Mover.Props(groups));
        else
            smr.BeginReplica(replica, actors.Machine(group.Number, plan), actors.Effects);
    }
}
