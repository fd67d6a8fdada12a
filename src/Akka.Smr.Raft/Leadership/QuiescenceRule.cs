using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Decides when a leader may quiesce its group. All work must be complete and known to all members, so that no member finds anything
/// missing when it wakes up.
/// </summary>
internal static class QuiescenceRule
{
    /// <summary>True if the log and the members are idle as of the last round.</summary>
    /// <param name="state">The leader's state.</param>
    /// <param name="followers">The followers' progress.</param>
    /// <param name="round">The last round.</param>
    /// <param name="isEarly">True before the idle time has passed. A silent voter may then be about to start, so the leader waits.</param>
    public static bool Allows(RaftState state, Followers followers, long round, bool isEarly)
    {
        if (state.Options.SleepAfter == TimeSpan.Zero
            || state.Machine.Applied != state.Log.Last.Index
            || state.Configurations.Latest is not { IsJoint: false, Intent: null })
            return false;

        foreach (var follower in followers.All)
        {
            var isSkipped = follower.IsSelf || (!isEarly && IsDownVoter(state, follower));
            if (!isSkipped && !IsIdle(state, follower, round))
                return false;
        }

        return true;
    }

    /// <summary>True if the log shows that the group has never had a command. Such a group need not wait for the idle time.</summary>
    public static bool IsUnused(RaftState state)
    {
        if (state.Options.SleepAfter == TimeSpan.Zero || state.Log.Base.Index > LogIndex.Zero)
            return false;
        for (var index = LogIndex.Zero.Next; index <= state.Log.Last.Index; index = index.Next)
        {
            if (!state.Log[index].Kind.IsMaintenance)
                return false;
        }

        return true;
    }

    /// <summary>
    /// True if the follower has all entries that it needs. A voting witness gets entries only as needed for commitment, and needs no more
    /// to quiesce (§11.7.2).
    /// </summary>
    public static bool IsCaughtUp(RaftState state, Progress follower) =>
        follower.Match == state.Log.Last.Index || follower.Member is { IsWitness: true, IsVoter: true };

    /// <summary>
    /// True for a voter that is down. It requests votes when it returns, which wakes the group. A learner never does, so the leader waits
    /// for it.
    /// </summary>
    public static bool IsDownVoter(RaftState state, Progress follower) =>
        follower.Member.IsVoter && follower.Transfer is null
            && follower.ContactAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic;

    private static bool IsIdle(RaftState state, Progress follower, long round) =>
        follower.MayQuiesce
        && follower.AckedRound == round
        && follower.Transfer is null
        && !follower.IsDiverged
        && !follower.IsRepairing
        && IsCaughtUp(state, follower);
}
