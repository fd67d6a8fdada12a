using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>Asks the session manager to open a session.</summary>
/// <param name="TimeToLive">The time that the session survives without a keep-alive.</param>
/// <param name="LockDelay">The time for which its keys remain after it expires.</param>
/// <param name="Opened">Completed with the new session.</param>
internal sealed record SessionOpening(TimeSpan TimeToLive, TimeSpan LockDelay, Promise<Session> Opened) : ILocalMessage
{
    /// <summary>Applies the defaults. Throws <see cref="ArgumentException"/> if a duration is out of range.</summary>
    public static SessionOpening Of(SessionOptions asked, SessionLimits configured, Promise<Session> opened)
    {
        var timeToLive = asked.TimeToLive ?? configured.TimeToLive;
        if (timeToLive < SessionOptions.MinTimeToLive || timeToLive > SessionOptions.MaxTimeToLive)
            throw new ArgumentException(
                $"The session's TimeToLive (how long it survives without a keep-alive) must be between 1 second and 1 day, but was "
                + $"{timeToLive}.", nameof(asked));
        var lockDelay = asked.LockDelay ?? configured.LockDelay;
        if (lockDelay < TimeSpan.Zero || lockDelay > SessionOptions.MaxLockDelay)
            throw new ArgumentException(
                $"The session's LockDelay (how long its keys remain after it expires) must be between zero and 1 hour, but was "
                + $"{lockDelay}.", nameof(asked));
        return new SessionOpening(timeToLive, lockDelay, opened);
    }
}
