using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Decides when a leader may serve reads from its lease (§6.4.1). The lease lasts while a quorum withholds its votes. It is counted from
/// the send time of the answered round, not from the arrival of the responses, and is reduced by the maximum clock drift.
/// </summary>
internal static class LeaseRule
{
    /// <summary>
    /// Returns the lease expiry that one response supports, using the shorter of the promised and the configured duration.
    /// </summary>
    public static TimeSpan Until(TimeSpan sentAt, long promisedTicks, LeaseTerms? agreed)
    {
        if (agreed is null || promisedTicks <= 0)
            return TimeSpan.Zero;
        return sentAt + TimeSpan.FromTicks(Math.Min(promisedTicks, agreed.Duration.Ticks)) - agreed.MaxDrift;
    }

    /// <summary>
    /// True if the lease is valid now. After <see cref="Messages.TimeoutNow"/> was sent, there is no lease for the rest of the term.
    /// </summary>
    public static bool IsValid(RaftState state, Followers followers, bool hasSentTimeoutNow) =>
        state.Lease is not null && !hasSentTimeoutNow && state.Now.Monotonic < followers.LeaseUntil();
}
