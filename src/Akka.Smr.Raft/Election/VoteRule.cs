using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Election;

/// <summary>Decides which candidate gets a vote (§3.4, §3.6.1) and which vote requests are ignored (§4.2.3, §9.6).</summary>
internal static class VoteRule
{
    /// <summary>
    /// True if the vote of the current term is granted. A member votes once per term, and only for a log that is at least as up to date as
    /// its own (§3.6.1), and as any that it has discarded.
    /// </summary>
    public static bool Grants(RaftState state, Identity candidate, EntryId last, bool force) =>
        (state.Hard.Vote == candidate || (state.Hard.Vote == Identity.None && state.Leader == Identity.None))
        && last.IsAtLeastAsUpToDateAs(state.Log.Last)
        && ReachesFloor(state, last)
        && (force || !IsSticky(state));

    /// <summary>True if a vote would be granted in the requested term. A pre-vote changes no state (§9.6).</summary>
    public static bool WouldGrant(RaftState state, Term asked, EntryId last, bool isSticky) =>
        ReachesFloor(state, last) && asked > state.Term && last.IsAtLeastAsUpToDateAs(state.Log.Last) && !isSticky && !HasJustVoted(state);

    /// <summary>
    /// True if this member has just voted, so that its candidate may already be the leader although no message from it has arrived yet. The
    /// candidate gets the minimum election timeout to announce itself before another member is granted a pre-vote (§3.4, §9.6). A real vote
    /// is never refused for this reason: when one is requested, there is already a later term and a quorum that granted the pre-vote.
    /// </summary>
    public static bool HasJustVoted(RaftState state) =>
        state.VotedAt is { } voted && state.Now.Monotonic < voted + state.Options.ElectionTimeoutMin;

    /// <summary>
    /// True if leader stickiness applies: this member received a message from the leader within the minimum election timeout or within the
    /// lease that it promised, or it has restarted and may have forgotten such a promise (§4.2.3, §6.4.1).
    /// </summary>
    public static bool IsSticky(RaftState state)
    {
        if (state.Now.Monotonic < state.WithholdVotesUntil)
            return true;
        return state.LeaderContactAt is { } lastContact && state.Now.Monotonic < lastContact + StickyFor(state.Options, state.Lease);
    }

    /// <summary>
    /// The duration of leader stickiness after a message from the leader, which is also the minimum wait before campaigning. It is the
    /// minimum election timeout, or the lease that the group relies on if that is longer (§4.2.3, §6.4.1).
    /// </summary>
    public static TimeSpan StickyFor(RaftOptions options, LeaseTerms? lease) =>
        lease is { } terms && terms.Duration > options.ElectionTimeoutMin ? terms.Duration : options.ElectionTimeoutMin;

    private static bool ReachesFloor(RaftState state, EntryId last) => last.IsAtLeastAsUpToDateAs(state.Floor.Id);
}
