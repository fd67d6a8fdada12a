namespace Akka.Smr.Raft;

/// <summary>The time of a step, supplied by the host. The core's decisions use only the monotonic part.</summary>
/// <param name="Monotonic">Time since an arbitrary fixed origin. Never less than in the previous step.</param>
/// <param name="UtcTicks">The wall clock, which entries carry for information only.</param>
internal readonly record struct Instant(TimeSpan Monotonic, long UtcTicks = 0)
{
    /// <summary>The time that a simulation has skipped. It advances the cluster time, and nothing else.</summary>
    public TimeSpan Skipped { get; init; }

    /// <inheritdoc />
    public override string ToString() => Monotonic.ToString("c", System.Globalization.CultureInfo.InvariantCulture);
}
