namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Tracks a counter that clients on all nodes increment and read with bounded queries, and computes the minimum value that each reply must
/// show. It checks the returned state, not the index that the replica reports for the read.
/// </summary>
internal sealed class BoundedReadChecker(SimulatedWorld world)
{
    // The nemesis makes clocks drift by up to 0.2%, and a timeout can expire between two scheduler ticks.
    private static readonly TimeSpan Slack = TimeSpan.FromMilliseconds(1);

    private readonly List<(TimeSpan AcknowledgedAt, long Index, ulong Value)> _raised = [];

    /// <summary>The number of checked replies, by kind of guarantee.</summary>
    public SortedDictionary<string, long> Checked { get; } = new(StringComparer.Ordinal)
    {
        ["own writes read"] = 0,
        ["recent state read"] = 0,
        ["past state read"] = 0,
        ["past state gone"] = 0
    };

    /// <summary>Describes the first reply that was too stale. Null if there was none.</summary>
    public string? Violation { get; private set; }

    /// <summary>The counter's value at some log indexes: the first increment, an earlier one and the latest ones.</summary>
    public IEnumerable<(long Index, ulong Value)> Past =>
        _raised.Take(1).Concat(_raised.TakeLast(20).Take(1)).Concat(_raised.TakeLast(3)).Select(raised => (raised.Index, raised.Value));

    /// <summary>Records an acknowledged increment.</summary>
    public void Raised(StoreRaised raised) => _raised.Add((world.Now, raised.Index, raised.Value));

    /// <summary>Picks a bound for a query sent now, and returns it with a check for the reply.</summary>
    public (ReadBound Bound, Action<ulong> Judge) Next(SeededRandom random)
    {
        if (random.Next(2) == 0)
        {
            // Picks one of the latest writes of any client, because clients may pass an index to each other.
            var (_, index, value) = _raised.Count == 0 ? default : _raised[Math.Max(0, _raised.Count - 1 - random.Next(3))];
            return (ReadBound.AtLeast(index), seen => Check("own writes read", $"index {index}", value, seen));
        }

        var age = random.Next(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(2));
        var limit = world.Now - (age * 1.01) - Slack;
        var least = _raised.Where(raised => raised.AcknowledgedAt < limit).Select(raised => raised.Value).DefaultIfEmpty().Max();
        return (ReadBound.NoOlderThan(age), seen => Check("recent state read", $"a state no older than {age} at {world.Now}", least, seen));
    }

    private void Check(string kind, string asked, ulong least, ulong seen)
    {
        Checked[kind]++;
        if (seen < least)
            Violation ??= $"who asked for {asked} was shown {seen}, and {least} had been acknowledged";
    }
}
