namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>
/// Checks one list with one writer. An acknowledged value must be in it once, a rejected one never, and any other at most once.
/// </summary>
internal sealed class ListOracle
{
    private readonly List<int> _list = [];

    // The values that were sent, and have neither been seen nor rejected.
    private readonly HashSet<int> _open = [];
    private int _last;

    public int Length => _list.Count;

    public int NextValue()
    {
        _open.Add(++_last);
        return _last;
    }

    public void Reject(int value) => _open.Remove(value);

    /// <summary>
    /// Returns the violation in a linearizable observation, or null. The oracle adopts the observation, so it reports a fault once.
    /// </summary>
    public string? Observe(Tail seen, int? acknowledged = null)
    {
        var violation = Check(seen, acknowledged);
        var first = (int)seen.First;
        _list.AddRange(new int[Math.Max(0, first - Length)]);
        _list.RemoveRange(first, Length - first);
        _list.AddRange(seen.Values);
        _open.ExceptWith(seen.Values);
        return violation;
    }

    private string? Check(Tail seen, int? acknowledged)
    {
        if (seen.First + seen.Values.Length < Length)
            return $"Writes are lost: the list had {Length} values, and is now {seen}.";
        if (seen.First > Length)
            return $"Values cannot be accounted for: the list had {Length}, and is now {seen}.";
        foreach (var (offset, value) in seen.Values.Index())
        {
            var position = (int)seen.First + offset;
            if (position < Length && _list[position] != value)
                return $"Position {position} has changed from {_list[position]} to {value}.";
            if (position >= Length && !_open.Remove(value))
                return $"{value} was applied twice, after its rejection, or without being sent: {seen}.";
        }

        return acknowledged is { } written && _open.Contains(written) ? $"{written} was acknowledged, but is not in {seen}." : null;
    }
}
