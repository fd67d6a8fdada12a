namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// What the rules of a lease need of the group that keeps it. Each call may throw whatever it likes: only an answer says something. All of them end
/// soon after they are cancelled.
/// </summary>
internal interface ILeaseStore
{
    /// <summary>Who has a lease, by all that was acknowledged before; null for nobody.</summary>
    Task<LeaseOwner?> Read(string lease, CancellationToken patience);

    /// <summary>Begins to show signs of life.</summary>
    /// <param name="timeToLive">How long the group waits for the next one.</param>
    /// <param name="timeToStop">How long what was claimed stays taken after that.</param>
    /// <param name="patience">Ends the waiting.</param>
    Task<ILeaseSession> Open(TimeSpan timeToLive, TimeSpan timeToStop, CancellationToken patience);

    /// <summary>
    /// Takes a lease for as long as a session lives, if nobody has changed it since it was read. Gives the fencing token, which is greater than that
    /// of all owners before; null if somebody has.
    /// </summary>
    /// <param name="lease">The lease.</param>
    /// <param name="owner">Who takes it.</param>
    /// <param name="readAt">The <see cref="LeaseOwner.Revision"/> that was read; 0 if nobody had it.</param>
    /// <param name="session">The session.</param>
    /// <param name="patience">Ends the waiting, not the claim.</param>
    Task<long?> Claim(string lease, string owner, long readAt, ILeaseSession session, CancellationToken patience);

    /// <summary>Ends when a claim does not stand any more although its session lives: somebody has come under the same name, or has deleted it by hand.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="token">What the claim gave.</param>
    /// <param name="patience">Ends the waiting by an exception.</param>
    Task Overtaken(string lease, long token, CancellationToken patience);
}

/// <summary>Who has a lease.</summary>
/// <param name="Name">The owner's name.</param>
/// <param name="Revision">Of the claim.</param>
internal sealed record LeaseOwner(string Name, long Revision);

/// <summary>Signs of life of this process, under which it may have a lease.</summary>
internal interface ILeaseSession
{
    /// <summary>Whether the group certainly takes it for alive, now and by this process's clock, after any pause as well.</summary>
    bool IsAlive { get; }

    /// <summary>Cancelled when <see cref="IsAlive"/> ends, as soon as this process runs.</summary>
    CancellationToken Ended { get; }

    /// <summary>Ends it, and with it what was claimed. Throws if the group has not said so; it ends by itself then, when its time is over.</summary>
    Task Close();
}
