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

    /// <summary>
    /// Returns by how many the voters that meet a condition exceed a majority; negative if they are no majority. In a joint configuration,
    /// both halves need one.
    /// </summary>
    public static int Margin(this IReadOnlyList<GroupMember> members, Func<GroupMember, bool> counts)
    {
        return Math.Min(Without(Incoming), Without(Outgoing));

        int Without(string half)
        {
            var voters = members.Where(member => member.Votes() && VoteOf(member) != half).ToList();
            return voters.Count(counts) - ((voters.Count / 2) + 1);
        }
    }

    private static string VoteOf(GroupMember member) => member.WitnessVote ?? member.Kind;
}
