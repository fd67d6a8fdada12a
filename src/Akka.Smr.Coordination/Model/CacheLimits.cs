namespace Akka.Smr.Coordination.Model;

/// <summary>What is configured for caches.</summary>
/// <param name="TimeToLive">Of the session in whose name a node has keys in memory.</param>
/// <param name="KeepFor">So long they stay there without being read.</param>
internal sealed record CacheLimits(TimeSpan TimeToLive, TimeSpan KeepFor);
