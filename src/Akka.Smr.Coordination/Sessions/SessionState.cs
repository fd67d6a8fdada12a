namespace Akka.Smr.Coordination.Sessions;

/// <summary>A session as its keeper sees it. All times are those of the node's monotonic clock.</summary>
internal sealed class SessionState
{
    private readonly TimeSpan _life;

    /// <summary>Of one that the group has opened.</summary>
    /// <param name="session">What its holder has.</param>
    /// <param name="askedAt">When it was asked for: the group can have begun to count no earlier.</param>
    /// <param name="margin">By which part of its time to live it ends earlier for its holder.</param>
    public SessionState(Session session, TimeSpan askedAt, double margin)
    {
        Session = session;
        _life = session.TimeToLive * (1 - margin);
        Interval = session.TimeToLive / 3;
        DueAt = askedAt + Interval;
        session.EndsAt = askedAt + _life;
    }

    public Session Session { get; }

    /// <summary>How often the group is to be told that its holder lives.</summary>
    public TimeSpan Interval { get; }

    /// <summary>When the group is to be told next.</summary>
    public TimeSpan DueAt { get; set; }

    /// <summary>The group has answered what was sent then.</summary>
    public void Heard(TimeSpan sentAt)
    {
        if (sentAt + _life > Session.EndsAt)
            Session.EndsAt = sentAt + _life;
    }
}
