namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// When a leader may let its group sleep: everything that was said is done and known to everybody, so that whoever is woken, or wakes by
/// itself, finds nothing missing.
/// </summary>
internal static class QuiescenceRule
{
    /// <summary>Whether log and members are at rest as of the last round.</summary>
    public static bool Allows(RaftState state, Followers followers, long round)
    {
        if (state.Options.SleepAfter == TimeSpan.Zero
            || state.Applied != state.Log.Last.Index
            || state.Configurations.Latest is not { IsJoint: false, Intent: null })
            return false;

        foreach (var follower in followers.All)
        {
            if (!follower.IsSelf && !IsGone(state, follower) && !IsAtRest(state, follower, round))
                return false;
        }

        return true;
    }

    /// <summary>A witness that votes has no more of the log than it takes to commit; it needs no more to sleep (§11.7.2).</summary>
    public static bool LacksNothing(RaftState state, Progress follower) =>
        follower.Match == state.Log.Last.Index || follower.Member is { IsWitness: true, IsVoter: true };

    /// <summary>A voter that is gone asks for votes when it is back, and so wakes everybody. A learner never does: it is waited for.</summary>
    private static bool IsGone(RaftState state, Progress follower) =>
        follower.Member.IsVoter && follower.Transfer is null && follower.ContactAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic;

    private static bool IsAtRest(RaftState state, Progress follower, long round) =>
        follower.MaySleep
        && follower.AckedRound == round
        && follower.Transfer is null
        && LacksNothing(state, follower);
}
