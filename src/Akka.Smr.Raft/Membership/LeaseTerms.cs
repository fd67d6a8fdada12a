namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The group's parameters for lease reads (§6.4.1); unrelated to Raft terms. They are replicated, because a lease is safe only if every
/// voter withholds its vote for as long as the leader relies on the lease.
/// </summary>
/// <param name="Duration">The time for which a voter withholds its vote after a message from its leader.</param>
/// <param name="MaxDrift">The part of the duration that the leader leaves unused, to allow for clocks that run at different rates.</param>
public sealed record LeaseTerms(TimeSpan Duration, TimeSpan MaxDrift)
{
    /// <summary>The maximum lease duration. After a leader fails, no new one can be elected until its lease has expired.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(1);

    /// <summary>
    /// True if the duration is positive and at most <see cref="MaxDuration"/>, and the drift is non-negative and less than the duration.
    /// </summary>
    public bool AreValid => Duration > TimeSpan.Zero && Duration <= MaxDuration && MaxDrift >= TimeSpan.Zero && MaxDrift < Duration;
}
