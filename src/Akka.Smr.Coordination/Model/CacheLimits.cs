namespace Akka.Smr.Coordination.Model;

/// <summary>The cache settings.</summary>
/// <param name="TimeToLive">The time to live of the session under which a node caches keys.</param>
/// <param name="KeepFor">The time for which keys stay cached without being read.</param>
internal sealed record CacheLimits(TimeSpan TimeToLive, TimeSpan KeepFor);
