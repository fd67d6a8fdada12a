namespace Akka.Smr.Coordination.Sessions;

/// <summary>How a session lives and dies.</summary>
public sealed record SessionOptions
{
    internal static readonly TimeSpan ShortestTimeToLive = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan LongestTimeToLive = TimeSpan.FromDays(1);
    internal static readonly TimeSpan LongestLockDelay = TimeSpan.FromHours(1);

    /// <summary>
    /// How long it lives without a sign of life, by the group's clock: a second to a day; null for what is configured. The shorter, the sooner others go on
    /// after its holder's death, and the sooner it is lost in a pause or without a leader.
    /// </summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>
    /// How long its keys outlive it when it has died without being closed, so that what its holder has sent may arrive before somebody else begins: at most
    /// an hour; null for what is configured.
    /// </summary>
    public TimeSpan? LockDelay { get; init; }
}
