using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Model;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots;

/// <summary>Passes what a <see cref="SlotKeeper"/> has read on to the node's status, and to its replica or proxy.</summary>
internal sealed class SlotReporter(ActorSystem system, GroupSettings settings, SlotNodes nodes, IActorRef proxy)
{
    private IReadOnlyList<MemberAddress> _members = [];
    private IActorRef? _recipient;

    /// <param name="slots">The slots.</param>
    /// <param name="problem">See <see cref="FollowStatus.Move"/>.</param>
    /// <param name="failover">See <see cref="FollowStatus.Failover"/>.</param>
    /// <param name="holder">See <see cref="SlotTenure.Holder"/>.</param>
    public void Report(IReadOnlyList<SlotView> slots, string? problem, string? failover, IActorRef? holder)
    {
        List<SlotStatus> statuses = [.. slots.Select(static slot => new SlotStatus(slot.Slot, slot.Claim?.Member, slot.Holder))];
        var status = new FollowStatus(FollowMode.Slots, slots.Count) { Slots = statuses, Spares = nodes.Spares(slots), Move = problem };
        FollowReports.Of(system).Report(settings.Owner, status with { Failover = failover });

        var addresses = nodes.Addresses;
        var held = statuses.FindAll(slot => slot.Holder is { } address && addresses.Contains(address));
        var members = held.ConvertAll(static slot => new MemberAddress(slot.Member!, slot.Holder!));
        if (Equals(holder, _recipient) && members.SequenceEqual(_members))
            return;
        _recipient = holder;
        _members = members;
        var founders = held.Count(slot => slot.Number <= settings.BootstrapExpect);
        var update = new SlotMembers(members, founders == settings.BootstrapExpect ? members[..founders] : []);
        if (holder is not null)
            holder.Tell(update, ActorRefs.NoSender);
        else if (members.Count > 0)
            proxy.UpdateMembers(update.Addresses);
    }
}
