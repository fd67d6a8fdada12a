using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Decides when an append that is not full is held back, so that later entries share its message and its flush (§10.2.2). Holding only
/// delays a message, so it cannot affect safety. Each hold has a deadline, so no rule depends on an acknowledgement that may be lost.
/// </summary>
internal static class AppendPacing
{
    // A spare follower replaces a needed one that takes this many times as long. Followers of similar speed keep their roles.
    private const int SwitchFactor = 2;

    /// <summary>Returns the time until which a streaming follower's unsent entries are held, or null to send them now.</summary>
    public static TimeSpan? HoldUntil(RaftState state, Progress follower, LogIndex lastSendable)
    {
        var hold = follower.IsSpare ? state.Options.SpareFollowerDelay : TimeSpan.Zero;

        // On a link with a long round trip, no acknowledgement would end the hold early.
        if (!follower.Window.IsEmpty && IsNear(state, follower) && hold < state.Options.MaxAppendHold)
            hold = state.Options.MaxAppendHold;
        var until = follower.SentAt + hold;
        return until > state.Now.Monotonic && !IsAwaitedByReads(state, follower) && !IsFull(state, follower.Next, lastSendable)
            ? until
            : null;
    }

    /// <summary>True if the leader forms a quorum with live followers that have acknowledged an append within a hold.</summary>
    public static bool HasNearQuorum(RaftState state, Followers followers)
    {
        var all = followers.All;
        var near = 0UL;
        for (var slot = 0; slot < all.Length; slot++)
        {
            var isNear = IsNear(state, all[slot]) && LiveMajorityRule.IsLiveAt(state.Now.Monotonic, state, all[slot]);
            near |= all[slot].IsSelf || isNear ? 1UL << slot : 0;
        }

        return followers.Quorum.Commits(near);
    }

    /// <summary>
    /// Chooses the fastest followers that form a quorum with the leader, and marks the other voters as spare. No follower is spare during a
    /// membership change, or if too few followers acknowledge in time. Witnesses and learners are neither chosen nor spare.
    /// </summary>
    public static void ChooseSpares(RaftState state, Followers followers)
    {
        if (state.Options.SpareFollowerDelay == TimeSpan.Zero)
            return;
        var all = followers.All;
        var needed = followers.Quorum.Configuration is { IsJoint: false, Intent: null } ? FastestQuorum(state, followers) : ulong.MaxValue;
        for (var slot = 0; slot < all.Length; slot++)
            all[slot].IsSpare = !Contains(needed, slot) && IsDataVoter(all[slot].Member) && !HasReaders(state, all[slot]);
    }

    /// <summary>Returns the slots of the leader and the chosen followers, or all slots if they form no quorum.</summary>
    private static ulong FastestQuorum(RaftState state, Followers followers)
    {
        var all = followers.All;
        var chosen = 0UL;
        for (var slot = 0; slot < all.Length; slot++)
            chosen |= all[slot].IsSelf ? 1UL << slot : 0;
        while (!followers.Quorum.Commits(chosen))
        {
            var best = -1;
            for (var slot = 0; slot < all.Length; slot++)
            {
                if (!Contains(chosen, slot) && IsPrompt(state, all[slot])
                    && (best < 0 || CostOf(state, all[slot]) < CostOf(state, all[best])))
                    best = slot;
            }

            if (best < 0)
                return ulong.MaxValue;
            chosen |= 1UL << best;
        }

        return chosen;
    }

    private static bool Contains(ulong slots, int slot) => ((slots >> slot) & 1) != 0;

    private static bool IsNear(RaftState state, Progress follower) => follower.FastestAck < state.Options.MaxAppendHold;

    private static bool IsDataVoter(Member member) => member is { IsVoter: true, IsWitness: false };

    /// <summary>False for a follower that is catching up, or that owes an acknowledgement for longer than a spare one is delayed.</summary>
    private static bool IsPrompt(RaftState state, Progress follower) =>
        IsDataVoter(follower.Member) && follower.State == ProgressState.Replicate && follower.Window.HasRoom
        && !(follower.StuckSince + state.Options.SpareFollowerDelay <= state.Now.Monotonic);

    // A follower with readers gets its appends at once anyway, so it wins a tie. If it is slower, commands must not wait for it.
    private static long CostOf(RaftState state, Progress follower) =>
        HasReaders(state, follower) ? follower.AckTime.Ticks : (follower.AckTime.Ticks + 1) * (follower.IsSpare ? SwitchFactor : 1);

    private static bool HasReaders(RaftState state, Progress follower) =>
        follower.ReadAt + state.Options.HeartbeatInterval > state.Now.Monotonic;

    /// <summary>True if the follower serves reads, and lacks committed entries that those reads must see (§6.4).</summary>
    private static bool IsAwaitedByReads(RaftState state, Progress follower) =>
        follower.Next <= state.Commit && HasReaders(state, follower);

    /// <summary>
    /// True if the entries fill an append. They also count as full beyond the trailing limits, because a snapshot could then remove them
    /// from the log, and the follower would need that snapshot.
    /// </summary>
    private static bool IsFull(RaftState state, LogIndex first, LogIndex last)
    {
        var (options, count) = (state.Options, last.Value - first.Value + 1);
        if (count >= options.MaxAppendEntries || count > options.TrailingEntries)
            return true;
        var maxBytes = Math.Min(options.MaxAppendBytes, options.TrailingBytes);
        var fitting = state.Log.Slice(first, last, (int)count, maxBytes).Span;
        return fitting.Length < count || fitting[0].Size >= maxBytes;
    }
}
