using Akka.Smr.Aggregates.Plans;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Keeps the coordinator's effects in step with the plan. Invariant: outside a recovery, a group has one <see cref="AddReplica"/> for its
/// <see cref="RegionGroup.Joining"/>, and one <see cref="RemoveReplica"/> for its <see cref="RegionGroup.Removing"/>.
/// </summary>
internal sealed class MoveEffects(StateMachineApi api, ReplicatedEffects effects, Akka.Serialization.Serialization serialization)
{
    /// <summary>Starts the effects of a group that has none.</summary>
    public void Start(RegionPlan plan, RegionGroup group)
    {
        StartAddition(plan, group);
        StartRemoval(plan, group);
    }

    public void StartAddition(RegionPlan plan, RegionGroup group)
    {
        if (group.Joining is { } joining && plan.Find(joining) is { } target)
            effects.Run(new AddReplica(group.Number, target.Name, target.Address, plan.AddressesOf(group)));
    }

    /// <summary>A node that is still joining may become a voter, and then the leader, during an early removal.</summary>
    public void StartRemoval(RegionPlan plan, RegionGroup group)
    {
        var asked = group.Joining is { } joining ? group with { Members = [.. group.Members, joining] } : group;
        if (group.Removing is { } member)
            effects.Run(new RemoveReplica(group.Number, member, plan.AddressesOf(asked)));
    }

    /// <summary>Removes the effects of a group, except those that the running command has started. Their outcomes are unknown.</summary>
    public void Stop(int group)
    {
        foreach (var (id, payload) in api.Effects.ToList())
        {
            var message = UserPayload.Decode(serialization, payload);
            if (((message as AddReplica)?.Group ?? (message as RemoveReplica)?.Group) == group)
                api.RemoveEffect(id);
        }
    }
}
