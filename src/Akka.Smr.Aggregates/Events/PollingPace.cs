using Akka.Actor;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Paces one caller that polls. Each pause is a quarter of the time so far, within limits.</summary>
internal sealed class PollingPace(ActorSystem system)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(200);

    private readonly TaskClock _clock = new(system);
    private readonly TimeSpan _started = new TaskClock(system).Now;

    public TimeSpan Elapsed => _clock.Now - _started;

    public Task Pause(CancellationToken cancellation) =>
        _clock.Delay(TimeSpan.FromTicks(Math.Clamp(Elapsed.Ticks / 4, MinPause.Ticks, MaxPause.Ticks)), cancellation);
}
