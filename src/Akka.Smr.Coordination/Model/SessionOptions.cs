namespace Akka.Smr.Coordination.Sessions;

/// <summary>Options that control when a session expires.</summary>
public sealed record SessionOptions
{
    internal static readonly TimeSpan MinTimeToLive = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(1);
    internal static readonly TimeSpan MaxLockDelay = TimeSpan.FromHours(1);

    /// <summary>
    /// The time that the session survives without a keep-alive, on the group's clock: from 1 second to 1 day; null for the configured
    /// default. A shorter time lets other nodes take over sooner after a crash, but the session is also lost sooner during a process pause
    /// or while the group has no leader.
    /// </summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>
    /// The time for which the session's keys remain after it expires without being closed, so that the holder's in-flight requests can
    /// arrive before a new holder starts. At most 1 hour; null for the configured default.
    /// </summary>
    public TimeSpan? LockDelay { get; init; }
}
