namespace Akka.Smr.Storage.Slots;

/// <summary>The pure rules for how often a node reads the slots, and whether it leaves a vacant one to another spare.</summary>
internal static class SpareRules
{
    /// <summary>The shortest time between two surveys.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which a vacant slot is left to the spares that are to claim earlier.</summary>
    public static readonly TimeSpan Precedence = TimeSpan.FromSeconds(3);

    // The interval grows for each this many slots, and spares.
    private const int Step = 4;

    /// <summary>Returns the time between surveys. The load on the database grows only with the slots, and not with the nodes.</summary>
    /// <param name="slots">The number of slots.</param>
    /// <param name="earlierSpares">The number of spares that are to claim before this node; zero on a holder.</param>
    /// <param name="isSettled">True if every slot has a holder that is up and reachable in the cluster.</param>
    public static TimeSpan SurveyInterval(int slots, int earlierSpares, bool isSettled)
    {
        var interval = (isSettled ? SlotExpiry.RenewalInterval : MinInterval) * (1 + ((slots - 1) / Step));
        var scaled = interval * Math.Pow(2, Math.Min(earlierSpares / Step, 8));
        return scaled < TimeSpan.FromMinutes(1) ? scaled : TimeSpan.FromMinutes(1);
    }

    /// <summary>
    /// Returns true if earlier spares are to take the vacant slots; see <see cref="ZoneRules.Order"/>. Among equals, the newest is first.
    /// In a rollout, an old node would soon give the slot up again, and may be unable to run the group's version.
    /// </summary>
    public static bool LeavesToEarlier(int vacantSlots, int earlierSpares, TimeSpan vacantFor) =>
        earlierSpares >= vacantSlots && vacantFor < Precedence;

    /// <summary>
    /// Returns true if a process whose replica has failed leaves the vacant slots to the other spares. Those do not know of the fault, and
    /// may first wait for this process. In the end it claims, because a diverged member still votes and stores entries.
    /// </summary>
    public static bool LeavesToAll(int vacantSlots, int otherSpares, TimeSpan vacantFor) =>
        otherSpares >= vacantSlots && vacantFor < (2 * Precedence) + SlotExpiry.RenewalInterval;
}
