using Akka.Actor;

namespace Akka.Smr.Node.Slots;

/// <summary>Runs a group's replica on this node for as long as it lives; see <see cref="SlotTenure.Holder"/>.</summary>
internal sealed class GroupSlotHolder(GroupSlotHolder.Replica replica) : UntypedActor
{
    private IReadOnlyList<string> _addresses = [];

    protected override void PreStart() => replica.Group.StartReplica(replica.Settings, replica.StateMachine, replica.Effects);

    protected override void PostStop() => replica.Group.StopReplica(_addresses, isSuspension: true);

    protected override void OnReceive(object message)
    {
        if (message is not SlotMembers slots)
        {
            Unhandled(message);
            return;
        }

        _addresses = slots.Addresses;
        replica.Group.UpdateSlots(slots);
    }

    /// <summary>The arguments of <see cref="RunningGroup.StartReplica"/>. The settings have the slot's member name and storage.</summary>
    internal sealed record Replica(RunningGroup Group, GroupSettings Settings, Props StateMachine, Props? Effects);
}
