using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Model.Health;

/// <summary>Typed access to <see cref="GroupMember.Kind"/>.</summary>
internal static class MemberKinds
{
    public const string Voter = "voter";
    public const string Learner = "learner";
    public const string Witness = "witness";
    public const string Incoming = "incoming";
    public const string Outgoing = "outgoing";

    /// <summary>A replica at a site that is not the primary. No configuration has this kind.</summary>
    public const string Standby = "standby";

    public static bool IsWitness(this GroupMember member) => member.Kind == Witness;

    public static bool IsLearner(this GroupMember member) => member.Kind == Learner;

    /// <summary>Returns true if the member counts towards a majority, in either half of a joint configuration.</summary>
    public static bool Votes(this GroupMember member) => VoteOf(member) != Learner;

    /// <summary>Returns by how many the voters that meet a condition exceed a commit quorum; negative if they are too few.</summary>
    /// <param name="members">The members.</param>
    /// <param name="sizes">A status with the group's commit quorum; null for majorities.</param>
    /// <param name="counts">The condition.</param>
    public static int CommitMargin(this IReadOnlyList<GroupMember> members, GroupStatus? sizes, Func<GroupMember, bool> counts) =>
        Margin(members, sizes, counts, QuorumSizes.ToCommit);

    /// <summary>Like <see cref="CommitMargin"/>, for an election quorum.</summary>
    public static int ElectionMargin(this IReadOnlyList<GroupMember> members, GroupStatus? sizes, Func<GroupMember, bool> counts) =>
        Margin(members, sizes, counts, QuorumSizes.ToElect);

    /// <summary>In a joint configuration, both halves need a quorum.</summary>
    private static int Margin(
        IReadOnlyList<GroupMember> members, GroupStatus? sizes, Func<GroupMember, bool> counts, Func<int, int, int> needed)
    {
        return Math.Min(Without(Incoming, sizes?.CommitQuorum ?? 0), Without(Outgoing, sizes?.IncomingCommitQuorum ?? 0));

        int Without(string half, int commitQuorum)
        {
            var voters = members.Where(member => member.Votes() && VoteOf(member) != half).ToList();
            return voters.Count(counts) - needed(voters.Count, commitQuorum);
        }
    }

    private static string VoteOf(GroupMember member) => member.WitnessVote ?? member.Kind;
}
