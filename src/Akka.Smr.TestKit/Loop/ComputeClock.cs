using Akka.Actor;

namespace Akka.Smr.TestKit.Loop;

/// <summary>Advances with each reading. Handlers take no virtual time, so otherwise no compute step would be worth a worker.</summary>
internal sealed class ComputeClock : ITimeProvider
{
    private long _readings;

    public DateTimeOffset Now => SimulatedWorld.Epoch + MonotonicClock;

    public TimeSpan MonotonicClock => TimeSpan.FromMilliseconds(++_readings);

    public TimeSpan HighResMonotonicClock => MonotonicClock;
}
