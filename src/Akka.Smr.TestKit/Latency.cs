namespace Akka.Smr.TestKit;

/// <summary>A probability distribution of durations, sampled with integer arithmetic.</summary>
public readonly record struct Latency
{
    private readonly long _min;
    private readonly long _spread;
    private readonly bool _longTail;

    private Latency(TimeSpan min, TimeSpan spread, bool longTail)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(min, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(spread, TimeSpan.Zero);
        (_min, _spread, _longTail) = (min.Ticks, spread.Ticks, longTail);
    }

    /// <summary>No delay.</summary>
    public static Latency None => default;

    /// <summary>A constant delay.</summary>
    public static Latency Of(TimeSpan always) => new(always, TimeSpan.Zero, false);

    /// <summary>A delay that is uniformly distributed between the two values.</summary>
    public static Latency Between(TimeSpan min, TimeSpan max) => new(min, max - min, false);

    /// <summary>
    /// A delay of at least <paramref name="min"/>, where each further <paramref name="halfLife"/> is half as likely as the one before.
    /// Mostly short and occasionally very long, like real networks and disks.
    /// </summary>
    public static Latency LongTail(TimeSpan min, TimeSpan halfLife) => new(min, halfLife, true);

    internal long Sample(SeededRandom random)
    {
        if (_spread == 0)
            return _min;
        if (!_longTail)
            return _min + random.Next(0, _spread + 1);
        // The number of leading zeros in random bits is geometrically distributed. This gives a piecewise approximation of an exponential
        // distribution without a logarithm.
        var halvings = ulong.LeadingZeroCount(random.NextUInt64() | 1);
        return _min + (long)halvings * _spread + random.Next(0, _spread);
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        if (_spread == 0)
            return new TimeSpan(_min).ToString("c");
        return _longTail
            ? $"{new TimeSpan(_min):c}+half-life {new TimeSpan(_spread):c}"
            : $"{new TimeSpan(_min):c}..{new TimeSpan(_min + _spread):c}";
    }
}
