using Xunit;

namespace Akka.Smr.TestSupport.Locks;

/// <summary>Records which client believed that it held the lock, and when.</summary>
public sealed class LockHolderHistory
{
    private readonly SortedDictionary<long, HoldInterval> _intervals = [];
    private readonly List<(string Who, AcquiredLock Holding)> _holders = [];

    /// <summary>
    /// Registers the given holder if it is new, then records every holder that currently believes that it holds the lock.
    /// </summary>
    public void Sample(TimeSpan now, string node, AcquiredLock holding)
    {
        if (!_holders.Exists(one => one.Holding == holding))
            _holders.Add((node, holding));
        _holders.RemoveAll(one => !one.Holding.IsHeld());
        foreach (var one in _holders)
            RecordHeld(one.Who, one.Holding.Token, now);
    }

    /// <summary>Records that a client believed that it held the lock at the given time.</summary>
    public void RecordHeld(string node, long token, TimeSpan at)
    {
        var interval = _intervals.GetValueOrDefault(token) ?? new HoldInterval(node, token, at, at);
        Assert.True(interval.Who == node, $"{interval.Who} and {node} have the same token, {token}.");
        _intervals[token] =
            interval with { First = at < interval.First ? at : interval.First, Last = at > interval.Last ? at : interval.Last };
    }

    /// <summary>
    /// Checks that each holder stopped believing that it held the lock before the holder with the next greater token started.
    /// </summary>
    public void Verify()
    {
        foreach (var (before, after) in _intervals.Values.Zip(_intervals.Values.Skip(1)))
            Assert.True(before.Last < after.First, $"Two thought to hold the lock: {before}, and {after}.");
    }

    private sealed record HoldInterval(string Who, long Token, TimeSpan First, TimeSpan Last);
}
