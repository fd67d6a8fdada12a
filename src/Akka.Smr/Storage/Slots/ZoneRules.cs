namespace Akka.Smr.Storage.Slots;

/// <summary>
/// The pure rules that spread slots over zones. They apply only if every spare has a known zone. A spare without one, such as a node of
/// version 2.0.0, goes by age alone, and two spares with different rules would wait for each other.
/// </summary>
/// <param name="zones">The zones of the nodes, by address.</param>
internal sealed class ZoneRules(IReadOnlyDictionary<string, string> zones)
{
    private static readonly TimeSpan MinSettlingTime = TimeSpan.FromSeconds(10);

    /// <summary>Returns how long nodes and holders must stay the same before a hand-over. A rollout's steps are shorter.</summary>
    public static TimeSpan SettlingTime(TimeSpan readyAfter) => 6 * readyAfter > MinSettlingTime ? 6 * readyAfter : MinSettlingTime;

    /// <summary>Returns the order in which spares claim: each next one is the newest in a zone with the fewest slots.</summary>
    /// <param name="spares">The spares, the newest first.</param>
    /// <param name="holders">The holders that stay.</param>
    public List<string> Order(List<string> spares, IEnumerable<string> holders)
    {
        if (!spares.TrueForAll(zones.ContainsKey))
            return spares;
        var counts = CountByZone(holders);
        var ranked = spares.ConvertAll(spare => (Spare: spare, Slots: counts[zones[spare]] = counts.GetValueOrDefault(zones[spare]) + 1));
        return [.. ranked.OrderBy(static one => one.Slots).Select(static one => one.Spare)];
    }

    /// <summary>
    /// Returns the spare to which a holder is to leave its slot; null for none. At most one holder has one, whichever spares each knows.
    /// Each hand-over makes the spread more even, so none undoes another.
    /// </summary>
    /// <param name="holder">The holder.</param>
    /// <param name="slots">All slots, in order.</param>
    /// <param name="spares">The spares, the newest first.</param>
    public string? FindSuccessor(string holder, IReadOnlyList<SlotView> slots, List<string> spares)
    {
        List<string> holders = [.. slots.Select(static slot => slot.Holder).OfType<string>()];
        if (holders.Count < slots.Count || spares.Count == 0 || !holders.Concat(spares).All(zones.ContainsKey))
            return null;
        var counts = CountByZone(holders);
        var most = counts.Values.Max();
        var spare = Order(spares, holders)[0];
        var isChosen = holders.FindLast(one => counts[zones[one]] == most) == holder;
        return isChosen && counts.GetValueOrDefault(zones[spare]) + 1 < most ? spare : null;
    }

    private Dictionary<string, int> CountByZone(IEnumerable<string> holders) =>
        holders.Where(zones.ContainsKey).CountBy(holder => zones[holder]).ToDictionary();
}
