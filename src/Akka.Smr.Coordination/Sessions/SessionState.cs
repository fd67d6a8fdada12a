namespace Akka.Smr.Coordination.Sessions;

/// <summary>The session manager's state for one session. All times are on the node's monotonic clock.</summary>
internal sealed class SessionState
{
    private readonly TimeSpan _localTimeToLive;

    /// <summary>Starts tracking a session that the group has opened.</summary>
    /// <param name="session">The holder's handle.</param>
    /// <param name="requestedAt">
    /// The time at which the session was requested. The group cannot have started its time to live earlier.
    /// </param>
    /// <param name="margin">The fraction of the time to live by which the session ends earlier for its holder.</param>
    public SessionState(Session session, TimeSpan requestedAt, double margin)
    {
        Session = session;
        _localTimeToLive = session.TimeToLive * (1 - margin);
        Interval = session.TimeToLive / 3;
        DueAt = requestedAt + Interval;
        session.EndsAt = requestedAt + _localTimeToLive;
    }

    public Session Session { get; }

    /// <summary>The interval between keep-alives.</summary>
    public TimeSpan Interval { get; }

    /// <summary>The time of the next keep-alive.</summary>
    public TimeSpan DueAt { get; set; }

    /// <summary>Extends the session after the group has acknowledged a keep-alive that was sent at the given time.</summary>
    public void OnAcknowledged(TimeSpan sentAt)
    {
        if (sentAt + _localTimeToLive > Session.EndsAt)
            Session.EndsAt = sentAt + _localTimeToLive;
    }
}
