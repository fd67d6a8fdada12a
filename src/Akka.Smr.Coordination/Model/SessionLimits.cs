namespace Akka.Smr.Coordination.Model;

/// <summary>What is configured for sessions.</summary>
/// <param name="TimeToLive">Where whoever opens one does not say.</param>
/// <param name="LockDelay">Where whoever opens one does not say.</param>
/// <param name="Margin">By which part of its time to live a session ends earlier for its holder than for the group.</param>
internal sealed record SessionLimits(TimeSpan TimeToLive, TimeSpan LockDelay, double Margin);
