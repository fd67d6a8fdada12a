using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.StateMachines.Speculation;

/// <summary>Replaces the clock that measures the duration of compute steps. The test kit uses it.</summary>
internal sealed class ComputeClockSetup(ITimeProvider clock) : Setup
{
    private ITimeProvider Clock => clock;

    public static ITimeProvider ClockOf(ActorSystem system) =>
        system.Settings.Setup.Get<ComputeClockSetup>() is { HasValue: true } setup ? setup.Value.Clock : system.Scheduler;
}
