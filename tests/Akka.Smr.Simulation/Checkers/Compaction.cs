namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks that entries are compacted only after a durable record points to a durable snapshot that covers them (§5.1).</summary>
internal static class Compaction
{
    /// <summary>A replica compacts its log up to an index.</summary>
    public static void OnCompact(int disk, long durableSnapshot, long upTo)
    {
        if (durableSnapshot < upTo)
            throw new RuleViolationException(
                nameof(Compaction), $"disk {disk} lets go of everything up to {upTo}, and its snapshot ends at {durableSnapshot}");
    }
}
