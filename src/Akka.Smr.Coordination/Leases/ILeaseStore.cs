namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// The storage operations that a lease needs. Any call may throw any exception, which implies nothing about the outcome. All calls complete
/// soon after they are cancelled.
/// </summary>
internal interface ILeaseStore
{
    /// <summary>Reads the owner of a lease linearizably. Returns null if the lease has no owner.</summary>
    Task<LeaseOwner?> Read(string lease, CancellationToken cancellationToken);

    /// <summary>Opens a session and starts sending keep-alives.</summary>
    /// <param name="timeToLive">The time that the group waits for the next keep-alive.</param>
    /// <param name="timeToStop">The time for which claimed leases remain taken after that.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task<ILeaseSession> Open(TimeSpan timeToLive, TimeSpan timeToStop, CancellationToken cancellationToken);

    /// <summary>
    /// Claims a lease for the lifetime of a session, provided that the lease has not changed since it was read. Returns the fencing token,
    /// which is greater than that of all earlier owners, or null if the lease has changed.
    /// </summary>
    /// <param name="lease">The name of the lease.</param>
    /// <param name="owner">The name of the new owner.</param>
    /// <param name="readAt">The <see cref="LeaseOwner.Revision"/> that was read; 0 if the lease had no owner.</param>
    /// <param name="session">The session.</param>
    /// <param name="cancellationToken">Cancels the wait. The claim may still be applied.</param>
    Task<long?> Claim(string lease, string owner, long readAt, ILeaseSession session, CancellationToken cancellationToken);

    /// <summary>
    /// Completes when a claim is lost although its session is alive: another process claimed the lease under the same owner name, or the
    /// key was deleted manually.
    /// </summary>
    /// <param name="lease">The name of the lease.</param>
    /// <param name="token">The fencing token that the claim returned.</param>
    /// <param name="cancellationToken">Cancels the wait with an exception.</param>
    Task WaitUntilClaimLost(string lease, long token, CancellationToken cancellationToken);
}

/// <summary>The owner of a lease.</summary>
/// <param name="Name">The owner's name.</param>
/// <param name="Revision">The revision of the claim.</param>
internal sealed record LeaseOwner(string Name, long Revision);

/// <summary>A session of this process, under which it can hold a lease.</summary>
internal interface ILeaseSession
{
    /// <summary>
    /// True if, according to this process's current clock, the group certainly considers the session alive. Also correct after a process
    /// pause.
    /// </summary>
    bool IsAlive { get; }

    /// <summary>Cancelled when <see cref="IsAlive"/> becomes false, as soon as this process is running.</summary>
    CancellationToken Ended { get; }

    /// <summary>
    /// Closes the session, which releases its claims. Throws if the group did not confirm; the session then expires on its own.
    /// </summary>
    Task Close();
}
