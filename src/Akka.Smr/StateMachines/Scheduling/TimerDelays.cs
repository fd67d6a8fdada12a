using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>The rule for the delay of an actor's or an aggregate's timer.</summary>
[ExtensionApi]
internal static class TimerDelays
{
    /// <summary>
    /// Returns zero for an overdue timer. Throws for -1 ms, which may mean "never" as well as "now". Either guess would silently be wrong
    /// for the other, and version 2.0.0 has refused it too.
    /// </summary>
    public static TimeSpan Effective(TimeSpan delay) => delay != Timeout.InfiniteTimeSpan
        ? new TimeSpan(Math.Max(0, delay.Ticks))
        : throw new ArgumentOutOfRangeException(
            nameof(delay), delay,
            "A timer's delay cannot be Timeout.InfiniteTimeSpan, which is -1 ms. Cancel a timer that must never fire. If you have computed "
            + "the delay of an overdue timer, pass TimeSpan.Zero instead.");
}
