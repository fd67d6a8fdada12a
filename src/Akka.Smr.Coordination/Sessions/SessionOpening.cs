using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>To the keeper: somebody wants a session.</summary>
/// <param name="TimeToLive">How long it lives without a sign of life.</param>
/// <param name="LockDelay">How long its keys outlive it.</param>
/// <param name="Opened">Who waits for it.</param>
internal sealed record SessionOpening(TimeSpan TimeToLive, TimeSpan LockDelay, Promise<Session> Opened) : ILocalMessage
{
    /// <summary>Throws <see cref="ArgumentException"/> for a time out of its bounds.</summary>
    public static SessionOpening Of(SessionOptions asked, SessionLimits configured, Promise<Session> opened)
    {
        var timeToLive = asked.TimeToLive ?? configured.TimeToLive;
        if (timeToLive < SessionOptions.ShortestTimeToLive || timeToLive > SessionOptions.LongestTimeToLive)
            throw new ArgumentException($"A session lives for a second to a day without a sign of life, and not for {timeToLive}.", nameof(asked));
        var lockDelay = asked.LockDelay ?? configured.LockDelay;
        if (lockDelay < TimeSpan.Zero || lockDelay > SessionOptions.LongestLockDelay)
            throw new ArgumentException($"The keys of a session outlive it by an hour at most, and not by {lockDelay}.", nameof(asked));
        return new SessionOpening(timeToLive, lockDelay, opened);
    }
}
