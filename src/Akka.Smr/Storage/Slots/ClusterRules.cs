namespace Akka.Smr.Storage.Slots;

/// <summary>Describes the holder's Akka cluster in a renewal or release, because a cluster has no id.</summary>
/// <param name="Oldest">The addresses of the oldest members that are up and reachable; empty if the holder is in no cluster.</param>
/// <param name="Spares">The number of members that could take over the slot.</param>
internal sealed record ClusterNote(IReadOnlyList<string> Oldest, int Spares)
{
    public const int MaxOldest = 3;
}

/// <summary>
/// The pure rules that keep the slots of a group in one Akka cluster. They decide only which node claims: the fence makes any claim safe.
/// </summary>
internal static class ClusterRules
{
    /// <summary>The time for which a released slot is left to the spares of its cluster.</summary>
    public static readonly TimeSpan Reservation = TimeSpan.FromSeconds(3);

    /// <summary>The time within which a node sees a renewal of a running holder.</summary>
    public static readonly TimeSpan RenewalWait = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Returns the value of <see cref="SlotView.IsForeign"/>. A holder that was in this cluster never becomes foreign, so that a takeover
    /// does not wait for the nodes that a partition has removed.
    /// </summary>
    /// <param name="slot">The slot.</param>
    /// <param name="earlier">The same slot in the last survey.</param>
    /// <param name="cluster">The addresses of this node and of all members of its cluster.</param>
    public static bool IsForeign(SlotView slot, SlotView earlier, IReadOnlySet<string> cluster)
    {
        if (slot.Claim is not { } claim)
            return false;
        var wasOwn = earlier.Claim?.Process == claim.Process && !earlier.IsForeign;
        return !wasOwn && !cluster.Overlaps([claim.Address, .. slot.Cluster?.Oldest ?? []]);
    }

    /// <summary>Returns the first slot that a running node of another cluster holds; null for none.</summary>
    public static SlotView? FindRival(IReadOnlyList<SlotView> slots) => slots.FirstOrDefault(IsRival);

    /// <summary>Returns true if other clusters hold more slots than this one, or as many and the first.</summary>
    public static bool IsOutranked(IReadOnlyList<SlotView> slots)
    {
        var lead = slots.Count(IsOwn) - slots.Count(IsRival);
        return lead < 0 || (lead == 0 && slots.FirstOrDefault(static slot => IsOwn(slot) || IsRival(slot)) is { IsForeign: true });
    }

    /// <summary>Returns the choice of <see cref="SlotRules"/>, or no choice if the slots may belong to another cluster.</summary>
    /// <param name="choice">The choice.</param>
    /// <param name="slots">All slots, in order.</param>
    /// <param name="isUp">False for a named node that does not know its cluster yet. It may still return to its own slot.</param>
    public static SlotChoice Restrict(SlotChoice choice, IReadOnlyList<SlotView> slots, bool isUp)
    {
        var isReturn = !isUp && choice.Claim is { } claim && slots[choice.Slot - 1].Claim?.Address == claim.Address;
        var mayBeOthers = IsOutranked(slots) || (!slots.Any(IsOwn) && slots.Any(MayHaveLiveCluster));
        return choice.IsStored || isReturn || !mayBeOthers ? choice : default;
    }

    /// <summary>Names the other cluster, with the consequence and the remedy.</summary>
    public static string Describe(SlotView rival, bool isOutranked)
    {
        var members = rival.Cluster is { } note ? $", in the cluster of {string.Join(", ", note.Oldest)}" : "";
        var consequence = isOutranked ? "This node takes no slot until that cluster has stopped." : "Stop that cluster.";
        return FormattableString.Invariant($"Another Akka cluster uses this database: {rival.Holder} holds slot {rival.Slot}{members}. ")
            + $"{consequence} If both clusters are to run, give each its own database. If they are to be one, check how their nodes join.";
    }

    private static bool IsOwn(SlotView slot) => slot is { Holder: not null, IsForeign: false };

    private static bool IsRival(SlotView slot) => IsOfOtherCluster(slot) && slot is { Holder: not null, IsActive: true };

    private static bool IsOfOtherCluster(SlotView slot) => slot is { IsForeign: true, Cluster: not { Oldest.Count: 0 } };

    /// <summary>The spares of a cluster that has held the only slot, or has lost all holders at once, need time for their claims.</summary>
    private static bool MayHaveLiveCluster(SlotView slot) => IsOfOtherCluster(slot) && slot switch
    {
        { IsReleased: true } => slot.Cluster?.Spares > 0 && slot.UnchangedFor < Reservation,
        { IsActive: true } => slot.Cluster?.Spares > 0 && slot.UnchangedFor < SlotExpiry.Timeout + RenewalWait,
        _ => slot.UnchangedFor < RenewalWait,
    };
}
