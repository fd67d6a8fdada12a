using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// The part of a <see cref="SlotKeeper"/> that starts a <see cref="SlotHandOver"/> if another zone should have this node's slot. Each spare
/// gets one chance, so that a spare that cannot keep the slot causes no further takeovers.
/// </summary>
internal sealed class SlotSpread(IActorContext context, GroupSettings settings, SlotNodes nodes, NodeZones zones)
{
    /// <summary>The message to a spare's keeper that a slot has been released for it.</summary>
    public const string Released = "released";

    private readonly HashSet<string> _offered = [];
    private List<(UniqueAddress Node, MemberStatus Status)> _members = [];
    private List<SlotClaim?> _claims = [];
    private TimeSpan _checkAt;
    private TimeSpan _claimsAt;

    /// <summary>False while a slot that this node has released is left to the spare.</summary>
    public bool MayClaim => Now >= _claimsAt;

    private TimeSpan Now => context.System.Scheduler.MonotonicClock;

    /// <summary>Handles the result of a survey.</summary>
    /// <param name="slots">The slots.</param>
    /// <param name="holder">See <see cref="SlotTenure.Holder"/>; null if this node has a problem, or must keep its slot.</param>
    public void Observe(IReadOnlyList<SlotView> slots, IActorRef? holder)
    {
        if (settings.Zone.Length == 0)
            return;
        List<(UniqueAddress, MemberStatus)> members = [.. nodes.MembersWithRole().Select(static node => (node.UniqueAddress, node.Status))];
        List<SlotClaim?> claims = [.. slots.Select(static slot => slot.Claim)];
        var isSettled = holder is not null && nodes.AreSettled(slots) && members.SequenceEqual(_members) && claims.SequenceEqual(_claims);
        _members = members;
        _claims = claims;
        _offered.IntersectWith(nodes.Addresses);
        if (isSettled && Now < _checkAt)
            return;
        _checkAt = Now + ZoneRules.SettlingTime(settings.ReadyAfter);
        if (isSettled && zones.FindSuccessor(slots) is { } spare && !_offered.Contains(spare))
            context.ActorOnSameDispatcher(SlotHandOver.Props(settings, holder!, spare));
    }

    /// <summary>Notes that this node leaves its slot to a spare. Returns the action that tells the spare of the release.</summary>
    public Action Offer(string spare)
    {
        _offered.Add(spare);
        _claimsAt = Now + SpareRules.Precedence;
        return () => context.ActorSelection(context.Self.Path.ToStringWithAddress(Address.Parse(spare))).Tell(Released, context.Self);
    }
}
