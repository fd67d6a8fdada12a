namespace Akka.Smr.Raft.Leadership;

/// <summary>CheckQuorum: a leader that has had no contact with a quorum for an election timeout must step down (§6.2).</summary>
internal static class QuorumCheck
{
    public static bool IsInContact(RaftState state, Followers followers)
    {
        var lastContact = followers.ContactAt();
        return lastContact == TimeSpan.MaxValue || state.Now.Monotonic < lastContact + state.Options.ElectionTimeoutMin;
    }
}
