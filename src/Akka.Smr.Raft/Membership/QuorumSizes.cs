namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The number of voters that a commit and an election need, in one half of a configuration. An election quorum intersects every commit
/// quorum (Howard et al., Flexible Paxos). It is also a majority, so that a term has one leader.
/// </summary>
internal static class QuorumSizes
{
    /// <summary>The smallest commit quorum. With one, the loss of a single disk would lose acknowledged entries.</summary>
    public const int MinCommitQuorum = 2;

    /// <summary>Returns the size of a majority.</summary>
    public static int Majority(int voters) => (voters / 2) + 1;

    /// <summary>Returns true if this many voters may choose the commit quorum. Zero stands for a majority.</summary>
    public static bool IsValid(int voters, int commitQuorum) =>
        commitQuorum == 0 || (commitQuorum >= MinCommitQuorum && commitQuorum <= Majority(voters));

    /// <summary>Returns the number of voters that commit. It never exceeds a majority, even after voters were removed.</summary>
    public static int ToCommit(int voters, int commitQuorum) =>
        commitQuorum == 0 ? Majority(voters) : Math.Min(commitQuorum, Majority(voters));

    /// <summary>Returns the number of voters that elect a leader.</summary>
    public static int ToElect(int voters, int commitQuorum) => Math.Max(Majority(voters), voters - ToCommit(voters, commitQuorum) + 1);
}
