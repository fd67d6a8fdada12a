using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Replaces the clock that measures the work for each slice. Without it, a simulated handler takes no time.</summary>
internal sealed class SliceClockSetup(Func<TimeSpan> readClock) : Setup
{
    private Func<TimeSpan> ReadClock => readClock;

    public static Func<TimeSpan> ClockOf(ActorSystem system) =>
        system.Settings.Setup.Get<SliceClockSetup>() is { HasValue: true } setup
            ? setup.Value.ReadClock
            : () => system.Scheduler.HighResMonotonicClock;
}
