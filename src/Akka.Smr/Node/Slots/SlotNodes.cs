using Akka.Cluster;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots;

/// <summary>Relates the slots of a group or region to the current members of the Akka cluster.</summary>
internal sealed class SlotNodes(Cluster.Cluster cluster, string role)
{
    public bool IsUp => IsUpOrWeaklyUp(cluster.SelfMember);

    public bool HasLeft => cluster.IsTerminated;

    public string SelfAddress => cluster.SelfAddress.ToString();

    public UniqueAddress Self => cluster.SelfUniqueAddress;

    public bool HasRole => role.Length == 0 || cluster.SelfRoles.Contains(role);

    public HashSet<string> Addresses => [.. cluster.State.Members.Select(static node => node.Address.ToString())];

    /// <summary>The <see cref="Addresses"/>; null unless this node is up, because it may then know none of them.</summary>
    public HashSet<string>? Known => IsUp ? Addresses : null;

    /// <summary>Returns all members that could hold a slot, whatever their state.</summary>
    public IEnumerable<Member> MembersWithRole() => cluster.State.Members.Where(HasTheRole);

    /// <summary>Returns the addresses of the <see cref="MembersWithRole"/>.</summary>
    public IEnumerable<string> WithRole() => MembersWithRole().Select(static node => node.Address.ToString());

    /// <summary>Returns the members that could hold a slot, and are up and reachable.</summary>
    public IEnumerable<Member> Candidates() => Staying().Where(HasTheRole);

    /// <summary>Returns the addresses of the nodes that could claim a slot and hold none, the newest first.</summary>
    public List<string> Spares(IReadOnlyList<SlotView> slots) =>
    [
        .. Candidates().OrderDescending(Member.AgeOrdering)
            .Select(static node => node.Address.ToString()).Except(slots.Select(static slot => slot.Holder).OfType<string>()),
    ];

    /// <summary>Returns the addresses of the holders that are up and reachable.</summary>
    public List<string> StayingHolders(IReadOnlyList<SlotView> slots)
    {
        var staying = Staying().Select(static node => node.Address.ToString()).ToHashSet();
        return [.. slots.Select(static slot => slot.Holder).OfType<string>().Where(staying.Contains)];
    }

    /// <summary>Returns the addresses of the oldest nodes that are up and reachable.</summary>
    public List<string> Oldest(int count) =>
        [.. Staying().Order(Member.AgeOrdering).Take(count).Select(static node => node.Address.ToString())];

    /// <summary>Returns true if nothing suggests that a slot is about to change hands.</summary>
    public bool AreSettled(IReadOnlyList<SlotView> slots) => StayingHolders(slots).Count == slots.Count;

    private static bool IsUpOrWeaklyUp(Member node) => node.Status is MemberStatus.Up or MemberStatus.WeaklyUp;

    private bool HasTheRole(Member node) => role.Length == 0 || node.HasRole(role);

    private IEnumerable<Member> Staying()
    {
        var state = cluster.State;
        return state.Members.Where(node => IsUpOrWeaklyUp(node) && !state.Unreachable.Contains(node));
    }
}
