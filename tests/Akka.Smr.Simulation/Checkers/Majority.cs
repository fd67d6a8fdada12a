using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// An implementation of quorums that is independent of the core. Counts a mask of disks in each half of a configuration (§4.3).
/// </summary>
internal static class Majority
{
    /// <summary>Whether these disks can elect a leader: in every half they are a majority, and the others cannot commit.</summary>
    public static bool Agrees(Configuration configuration, ulong disks) => InEveryHalf(configuration, disks, isElection: true);

    /// <summary>Whether these disks can commit an entry.</summary>
    public static bool Commits(Configuration configuration, ulong disks) => InEveryHalf(configuration, disks, isElection: false);

    /// <summary>Whether some of the voters of one half are enough.</summary>
    public static bool Suffice(int count, int voters, int commitQuorum, bool isElection) => isElection
        ? 2 * count > voters && (commitQuorum == 0 || voters - count < commitQuorum)
        : 2 * count > voters || (commitQuorum > 0 && count >= commitQuorum);

    /// <summary>The voters of one half, as a mask of disks.</summary>
    public static ulong Voters(Configuration configuration, bool outgoing)
    {
        var mask = 0UL;
        foreach (var member in configuration.Members)
        {
            if (outgoing ? member.IsOutgoingVoter : member.IsIncomingVoter)
                mask |= MaskOf(member.Identity);
        }

        return mask;
    }

    /// <summary>The bit of a disk. The simulation numbers its disks from one.</summary>
    public static ulong MaskOf(Identity identity) => 1UL << DiskOf(identity);

    /// <summary>The disk of an identity.</summary>
    public static int DiskOf(Identity identity) => (int)identity.Storage.Value - 1;

    private static bool InEveryHalf(Configuration configuration, ulong disks, bool isElection) =>
        Half(configuration, disks, outgoing: false, isElection)
        && (!configuration.IsJoint || Half(configuration, disks, outgoing: true, isElection));

    private static bool Half(Configuration configuration, ulong disks, bool outgoing, bool isElection)
    {
        var voters = Voters(configuration, outgoing);
        var quorum = outgoing ? configuration.CommitQuorum : configuration.IncomingCommitQuorum;
        return Suffice((int)ulong.PopCount(voters & disks), (int)ulong.PopCount(voters), quorum, isElection);
    }
}
