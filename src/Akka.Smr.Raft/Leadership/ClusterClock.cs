namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Replicated time (§6.3). It continues from the last known value at the rate of the leader's monotonic clock, and pauses while there is no
/// leader. A single clock that is wrong or was far ahead therefore cannot expire all sessions at once.
/// </summary>
internal sealed class ClusterClock(long startTicks, Instant since)
{
    public long Read(Instant now) => startTicks + (now.Monotonic - since.Monotonic).Ticks + (now.Skipped - since.Skipped).Ticks;
}
