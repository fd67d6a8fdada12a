using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit.Network;

/// <summary>Akka.NET's deadline failure detector, using the node's own clock.</summary>
internal sealed class SimulatedDeadlineDetector : DeadlineFailureDetector
{
    /// <remarks>Akka.Remote calls it by reflection.</remarks>
    public SimulatedDeadlineDetector(Config config, EventStream events)
        : base(config.GetTimeSpan("acceptable-heartbeat-pause"), config.GetTimeSpan("heartbeat-interval"), DetectorClock.Of(events))
    {
    }
}

/// <summary>Akka.NET's phi accrual failure detector, using the node's own clock.</summary>
internal sealed class SimulatedPhiDetector : PhiAccrualFailureDetector
{
    /// <remarks>Akka.Remote and Akka.Cluster call it by reflection.</remarks>
    public SimulatedPhiDetector(Config config, EventStream events)
        : base(
            config.GetDouble("threshold"),
            config.GetInt("max-sample-size"),
            config.GetTimeSpan("min-std-deviation"),
            config.GetTimeSpan("acceptable-heartbeat-pause"),
            config.GetTimeSpan("expected-response-after", config.GetTimeSpan("heartbeat-interval", TimeSpan.FromSeconds(1))),
            DetectorClock.Of(events))
    {
    }
}

/// <summary>
/// Finds the clock for a failure detector. Detectors are created from their type names, by actors or by the thread that starts a system.
/// </summary>
internal static class DetectorClock
{
    /// <param name="events">The argument that Akka.NET passes to a detector. It gives no access to the actor system.</param>
    public static Clock Of(EventStream events)
    {
        ArgumentNullException.ThrowIfNull(events);
        var process = Incarnation.IsAnyStarting
            ? Incarnation.Starting
            : SimulatedScheduler.ProcessOf(((ActorRefWithCell)ActorCell.GetCurrentSelfOrNoSender()!).Underlying.System);
        return () => process.Node.Clock.MonotonicTicks / TimeSpan.TicksPerMillisecond;
    }
}
