namespace Akka.Smr.Topics.Model;

/// <summary>
/// Kafka's leader epochs. They let a client notice that a log was truncated, which no election does here. So only a fork starts an epoch.
/// All batches are served with the current one.
/// </summary>
internal static class LeaderEpochs
{
    private const long Year2020Ms = 1_577_836_800_000;

    /// <summary>Follows the clock, because clients order positions by epoch, even across a second restore of one backup.</summary>
    public static int Current(long forkedAtMs) =>
        forkedAtMs == 0 ? 0 : (int)Math.Clamp((forkedAtMs - Year2020Ms) / TimeSpan.MillisecondsPerSecond, 1, int.MaxValue);
}
