using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// The voters of a new configuration must have a live majority. A configuration takes effect when it is appended (§4.1). Without such a
/// majority the group can commit nothing, so it cannot undo the change either. With a smaller commit quorum, they must be enough to
/// elect a leader, or the group would stop with this one.
/// </summary>
internal static class LiveMajorityRule
{
    /// <summary>
    /// Checks a change before it starts. A change that only enlarges a majority passes, and new voters count as live, because the change
    /// waits until they have caught up. Any other voter confirms that it is live by answering a heartbeat round that was sent after the
    /// request arrived: an earlier response does not show that it is still running.
    /// </summary>
    /// <returns>True if the majority is confirmed, false if too few voters are live, and null while responses are outstanding.</returns>
    public static bool? Check(MembershipIntent intent, long round, RaftState state, Followers followers)
    {
        var (keptVoters, newVoters, live, confirmed) = (0, 0, 0, 0);
        foreach (var member in intent.Members)
        {
            if (!member.IsIncomingVoter)
                continue;
            if (followers.Find(member.Identity) is not { Member.IsVoter: true } voter)
            {
                newVoters++;
                continue;
            }

            keptVoters++;
            if (!IsLive(state, voter))
                continue;
            live++;
            confirmed += voter.IsSelf || voter.AckedRound >= round ? 1 : 0;
        }

        var needed = QuorumSizes.ToElect(keptVoters + newVoters, intent.CommitQuorum) - newVoters;

        // A leader with a commit quorum may lack an election quorum, and new voters would then wait forever.
        var keepsQuorums = intent.CommitQuorum == followers.Quorum.Configuration.CommitQuorum
            && (intent.CommitQuorum == 0 || newVoters == 0);
        if (confirmed >= needed || (keepsQuorums && keptVoters == CountVoters(followers)))
            return true;
        return live >= needed ? null : false;
    }

    /// <summary>Checks again before the joint configuration is appended: members may have failed while the new voters caught up.</summary>
    public static bool StillHolds(MembershipIntent intent, RaftState state, Followers followers)
    {
        var (voters, live) = (0, 0);
        foreach (var member in intent.Members)
        {
            if (!member.IsIncomingVoter)
                continue;
            voters++;
            live += followers.Find(member.Identity) is { } voter && IsLive(state, voter) ? 1 : 0;
        }

        return live >= QuorumSizes.ToElect(voters, intent.CommitQuorum);
    }

    /// <summary>False if the member has been silent, or has owed an acknowledgement, for an election timeout.</summary>
    public static bool IsLiveAt(TimeSpan time, RaftState state, Progress member)
    {
        var since = time - state.Options.ElectionTimeoutMin;
        return member.IsSelf || (member.ContactAt > since && !(member.StuckSince <= since));
    }

    private static bool IsLive(RaftState state, Progress member) => IsLiveAt(state.Now.Monotonic, state, member);

    private static int CountVoters(Followers followers)
    {
        var voters = 0;
        foreach (var member in followers.All)
            voters += member.Member.IsVoter ? 1 : 0;
        return voters;
    }
}
