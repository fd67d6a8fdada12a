using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>Records which client believed that it held the lock, and when.</summary>
internal sealed class HoldingBook
{
    private readonly SortedDictionary<long, Belief> _beliefs = [];
    private readonly List<(string Who, Holding Holding)> _holders = [];

    public int Taken => _beliefs.Count;

    /// <summary>The node that acquired the lock last, or null if it was never acquired.</summary>
    public string? Last => _beliefs.Count > 0 ? _beliefs.Values.Last().Who : null;

    /// <summary>
    /// Registers the given holder if it is new, then records every holder that currently believes that it holds the lock.
    /// </summary>
    public void Look(TimeSpan now, string who, Holding holding)
    {
        if (!_holders.Exists(one => one.Holding == holding))
            _holders.Add((who, holding));
        _holders.RemoveAll(one => !one.Holding.IsHeld());
        foreach (var one in _holders)
            Saw(one.Who, one.Holding.Token, now);
    }

    /// <summary>Records that a client believed that it held the lock at the given time.</summary>
    public void Saw(string who, long token, TimeSpan at)
    {
        var belief = _beliefs.GetValueOrDefault(token) ?? new Belief(who, token, at, at);
        Assert.True(belief.Who == who, $"{belief.Who} and {who} have the same token, {token}.");
        _beliefs[token] = belief with { First = at < belief.First ? at : belief.First, Last = at > belief.Last ? at : belief.Last };
    }

    /// <summary>
    /// Checks that each holder stopped believing that it held the lock before the holder with the next greater token started.
    /// </summary>
    public void Judge()
    {
        foreach (var (before, after) in _beliefs.Values.Zip(_beliefs.Values.Skip(1)))
            Assert.True(before.Last < after.First, $"Two thought to hold the lock: {before}, and {after}.");
    }

    private sealed record Belief(string Who, long Token, TimeSpan First, TimeSpan Last);
}
