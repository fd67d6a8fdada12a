namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>A holder's note in its renewals, so that a failover cannot erase a takeover unnoticed.</summary>
/// <param name="Seen">For each slot, the number of the newest claim that the holder has seen.</param>
/// <param name="HasStarted">True once the holder has been allowed to run the member.</param>
internal sealed record WitnessNote(IReadOnlyList<long> Seen, bool HasStarted);

/// <summary>
/// The pure rules for a takeover without a release. A failover may erase it. The former holder, which was only paused, would then find its
/// claim and report a complete slot, although its successor has voted. So the successor starts only when every majority of reports that
/// includes the former holder also includes a <i>witness</i>: a holder that has seen the new claim.
/// </summary>
internal static class WitnessRules
{
    /// <summary>Returns the <see cref="SlotClaim.Predecessors"/> of a new claim.</summary>
    /// <param name="slot">The slot before the claim.</param>
    /// <param name="address">The claimant's address. An earlier process at that address has ended.</param>
    /// <param name="cluster">The addresses of the cluster's members; null if the claimant is in none.</param>
    public static string PredecessorsOf(SlotView slot, string address, IReadOnlySet<string>? cluster)
    {
        var earlier = Unwitnessed(slot).Where(one => cluster?.Contains(one) != false);
        var all = slot is { Claim: { } claim, IsReleased: false } ? earlier.Append(claim.Address) : earlier;
        return string.Join(' ', all.Distinct().Where(one => one != address));
    }

    /// <summary>Returns true if the holder of a slot may run its member for the first time.</summary>
    /// <param name="view">The view, which shows the holder's claim.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="cluster">
    /// The addresses of the cluster's members, without those that have sent the <see cref="NoticeOf"/>; null if the holder is in none.
    /// </param>
    public static bool MayStart(FailoverView view, int slot, IReadOnlySet<string>? cluster)
    {
        var own = view.Slots[slot - 1];
        if (!view.Server.HasStandby || !view.IsProtected || own.Claim is not { Predecessors.Length: > 0 } claim)
            return true;
        var others = view.Slots.Where(other => other.Slot != slot).ToList();
        if (others.Count(other => IsWitness(other) && other.Witness!.HasStarted) >= (view.Slots.Count + 1) / 2)
            return true;

        // Otherwise no node of the cluster may hold a claim without knowing of this one.
        return cluster is not null && !cluster.Overlaps(claim.Predecessors.Split(' '))
            && others.TrueForAll(other => !cluster.Overlaps(Unwitnessed(other)) && (IsWitness(other) || IsGone(other)));

        bool IsWitness(SlotView other) => other.Witness?.Seen.ElementAtOrDefault(slot - 1) >= claim.Number;

        bool IsGone(SlotView other) => other.Claim is null || other.IsReleased || !cluster.Contains(other.Claim.Address);
    }

    /// <summary>Returns the slots whose holders may wait for a node's notice, because it has lost a slot and so stores no note.</summary>
    public static IEnumerable<SlotView> AwaitingNotice(FailoverView view, string address) =>
        view.Server.HasStandby && view.Slots.Any(slot => Unwitnessed(slot).Contains(address))
            ? view.Slots.Where(static slot => Unwitnessed(slot).Length > 0)
            : [];

    /// <summary>Returns the message with which a node says that it has seen a slot's claim. Its later reports list that claim.</summary>
    public static string NoticeOf(FailoverView view, int slot) =>
        FormattableString.Invariant($"seen {view.Timeline} {slot} {view.Slots[slot - 1].Claim?.Number}");

    private static string[] Unwitnessed(SlotView slot) => slot is { Claim: { } claim, Witness: not { HasStarted: true } }
        ? claim.Predecessors.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        : [];
}
