namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Numbers the shards that a region adds after a fork. A new shard's feed starts at 1, so its number must differ from that of every lost
/// shard. Another fork from the same state has left no trace in that state, and only the clock tells the two apart.
/// </summary>
/// <param name="UsesClock">True if the coordinator group has <see cref="Feature.ShardNumbersByClock"/>.</param>
internal readonly record struct ShardNumbers(bool UsesClock)
{
    // A shard's number has 31 bits, so it counts the seconds since 2025. The maximum leaves room for forks after a wrong clock.
    private const long EpochUnixSeconds = 1_735_689_600;
    private const int MaxSeconds = 2_000_000_000;

    /// <summary>Returns the last number that a fork skips.</summary>
    /// <param name="last">The <see cref="LastOf"/> the kept plan.</param>
    /// <param name="utcMicroseconds">The time of the fork.</param>
    /// <param name="withoutClock">The result if the clock is not used, or is behind the numbers.</param>
    public int LastSkipped(int last, long utcMicroseconds, int withoutClock) =>
        NumberAt(utcMicroseconds) is var number && number > last ? number : withoutClock;

    /// <summary>
    /// Returns the last number that a plan has used or skipped. A fork that preceded the feature, such as a restore with a stopped standby,
    /// has recorded a lower one. Its time is in the plan's version.
    /// </summary>
    public int LastOf(RegionPlan plan, int recorded) => Math.Max(recorded, NumberAt(plan.Version));

    private int NumberAt(long utcMicroseconds) =>
        UsesClock ? (int)Math.Clamp((utcMicroseconds / TimeSpan.MicrosecondsPerSecond) - EpochUnixSeconds, 0, MaxSeconds) : 0;
}
