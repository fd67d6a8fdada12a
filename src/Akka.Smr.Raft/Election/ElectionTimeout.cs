using System.Numerics;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Election;

/// <summary>
/// Computes randomized election timeouts (§3.4) as a pure function of seed, member, term and attempt, so that members time out at different
/// moments and a run is reproducible. The timeout range is divided into one slot per position in the <see cref="CampaignOrder"/>, and a
/// timeout is drawn only from the second quarter of its slot. Members whose timers start together, as after a split vote, therefore time
/// out at least three quarters of a slot apart.
/// </summary>
internal static class ElectionTimeout
{
    /// <summary>
    /// Returns a timeout in [min, max), extended for lower priority, and never shorter than a lease that the group relies on (§6.4.1).
    /// </summary>
    public static TimeSpan Of(RaftOptions options, CampaignOrder order, MemberId member, Term term, int attempt, LeaseTerms? lease)
    {
        var spread = options.ElectionTimeoutMax - options.ElectionTimeoutMin;
        return VoteRule.StickyFor(options, lease) + DrawInSlot(
            spread, order, options.Seed, member, term, attempt) + (order.PrioritySteps * options.PriorityDelay);
    }

    /// <summary>
    /// Returns the short delay after a hint that the leader has failed. It is just long enough that the members that got the hint do not
    /// all campaign at once.
    /// </summary>
    public static TimeSpan AfterHint(RaftOptions options, CampaignOrder order, MemberId member, Term term, int attempt) =>
        Within((options.ElectionTimeoutMax - options.ElectionTimeoutMin) / 4, options, order, member, term, attempt);

    /// <summary>Returns the short delay after startup, when it is not yet known whether there is a leader.</summary>
    public static TimeSpan AfterStart(RaftOptions options, CampaignOrder order, MemberId member, Term term) =>
        Within(options.ElectionTimeoutMin / 4, options, order, member, term, attempt: 0);

    /// <summary>
    /// Returns how long a candidate waits at least after the write of its own vote. The voters get twice the time of that write, and so
    /// does each earlier member of the order to announce its next term after a split vote. A paused process also measures a slow write, so
    /// that time counts only up to the longest election timeout.
    /// </summary>
    public static TimeSpan AfterWrite(RaftOptions options, CampaignOrder order, TimeSpan write) =>
        2 * (1 + order.Position) * (write < options.ElectionTimeoutMax ? write : options.ElectionTimeoutMax);

    private static TimeSpan Within(TimeSpan spread, RaftOptions options, CampaignOrder order, MemberId member, Term term, int attempt) =>
        DrawInSlot(spread, order, options.Seed, member, term, attempt) + (order.PrioritySteps * options.PriorityDelay / 4);

    private static TimeSpan DrawInSlot(TimeSpan spread, CampaignOrder order, ulong seed, MemberId member, Term term, int attempt)
    {
        var draw = Mix(Mix(Mix(Mix(seed) ^ (ulong)member.Value) ^ (ulong)term.Value) ^ (ulong)attempt);
        var slot = spread / order.Count;
        var quarter = slot / 4;
        return (slot * order.Position) + quarter + TimeSpan.FromTicks((long)Math.BigMul(draw, (ulong)quarter.Ticks, out _));
    }

    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return BitOperations.RotateLeft(value ^ (value >> 31), 17);
    }
}
