using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// Computes the configurations that lead from the active one to the intended one (§4.3). New voters first join as learners (§4.2.1), then
/// the joint configuration decides, then the new one alone. These are pure functions, called by whichever member is the leader.
/// </summary>
internal static class MembershipChange
{
    /// <summary>True if the intent is a valid successor of the current configuration.</summary>
    public static bool IsValid(Configuration current, MembershipIntent intent, int maxWitnesses)
    {
        var voters = 0;
        var witnesses = 0;
        var seen = new HashSet<Identity>();
        var names = new HashSet<MemberId>();
        foreach (var member in intent.Members)
        {
            if (!seen.Add(member.Identity) || !names.Add(member.Id) || member.IsOutgoingVoter || member.Priority > Member.MaxPriority)
                return false;
            if (member.Id.Value <= 0 || member.Identity.Storage.Value == 0)
                return false;

            // A member's kind cannot change in place: a witness has no data, and promoting it would pretend that it had.
            if (current.Find(member.Identity) is { } present && present.Kind != member.Kind)
                return false;
            voters += member.IsIncomingVoter ? 1 : 0;
            witnesses += member is { IsIncomingVoter: true, IsWitness: true } ? 1 : 0;
        }

        return voters is >= 1 and <= Configuration.MaxVoters
            && witnesses <= maxWitnesses
            && witnesses < (voters / 2) + 1
            && (intent.CommitQuorum == 0 || witnesses == 0)
            && (intent.CommitQuorum == current.CommitQuorum || QuorumSizes.IsValid(voters, intent.CommitQuorum))
            && intent.Lease is not { AreValid: false }
            && AreAllowed(current.Sessions, intent.Sessions)
            && CountOfUnion(current, intent) <= Configuration.MaxMembers;
    }

    /// <summary>
    /// True if the next change includes a change that is still waiting for its learners: it makes every modification to the active
    /// configuration that the waiting one would make.
    /// </summary>
    public static bool Includes(Configuration current, MembershipIntent next, MembershipIntent waiting)
    {
        foreach (var member in waiting.Members)
        {
            if (current.Find(member.Identity)?.Role != member.Role && Find(next, member.Identity)?.Role != member.Role)
                return false;
        }

        foreach (var member in current.Members)
        {
            if (Find(waiting, member.Identity) is null && Find(next, member.Identity) is not null)
                return false;
        }

        return (waiting.Lease == current.Lease || waiting.Lease == next.Lease)
            && (waiting.CommitQuorum == current.CommitQuorum || waiting.CommitQuorum == next.CommitQuorum)
            && (waiting.Sessions is null || waiting.Sessions == current.Sessions || waiting.Sessions == next.Sessions);
    }

    /// <summary>Returns the first configuration of a change.</summary>
    public static Configuration FirstConfiguration(Configuration current, MembershipIntent intent)
    {
        // Without a joint configuration, two of five voters could commit by the new quorum while the other three elect by the old one.
        if (HasSameVoters(current, intent) && intent.CommitQuorum == current.CommitQuorum)
            return Final(current, intent);
        return NeedsLearners(current, intent) ? WithLearners(current, intent) : Joint(current, intent);
    }

    /// <summary>Returns the joint configuration of the current and the intended voters (§4.3).</summary>
    public static Configuration Joint(Configuration current, MembershipIntent intent)
    {
        var members = new List<Member>();
        foreach (var member in intent.Members)
        {
            var isVoterNow = current.Find(member.Identity) is { IsIncomingVoter: true };
            members.Add(member with { Role = member.Role | (isVoterNow ? MemberRole.OutgoingVoter : MemberRole.Learner) });
        }

        foreach (var member in current.Members)
        {
            if (member.IsIncomingVoter && Find(intent, member.Identity) is null)
                members.Add(member with { Role = MemberRole.OutgoingVoter });
        }

        return Configuration.Create(members, current.Lease, intent, current.Sessions).WithCommitQuorum(current.CommitQuorum);
    }

    /// <summary>
    /// Leaves the joint configuration for the intended one. A voter that is demoted becomes a learner only at this point.
    /// </summary>
    public static Configuration LeaveJoint(Configuration joint) => Final(joint, joint.Intent!);

    /// <summary>True if the member must catch up before the change continues.</summary>
    public static bool IsToBePromoted(Member member, MembershipIntent intent) =>
        !member.IsVoter && Find(intent, member.Identity) is { IsIncomingVoter: true };

    /// <summary>
    /// The limit on session names may only grow. A command whose session name is too long is reported as having had no effect, but under
    /// the earlier limit it may have had one.
    /// </summary>
    private static bool AreAllowed(SessionOptions? current, SessionOptions? intended) =>
        intended is null || (intended.AreValid && intended.MaxNameBytes >= (current?.MaxNameBytes ?? 0));

    private static Configuration Final(Configuration current, MembershipIntent intent) =>
        Configuration.Create(intent.Members, intent.Lease, sessions: intent.Sessions ?? current.Sessions)
            .WithCommitQuorum(intent.CommitQuorum);

    private static Configuration WithLearners(Configuration current, MembershipIntent intent)
    {
        var members = new List<Member>();
        foreach (var member in current.Members)
        {
            // Drops the learners of a change that this one has replaced.
            if (member.IsVoter || Find(intent, member.Identity) is not null)
                members.Add(member);
        }

        foreach (var member in intent.Members)
        {
            if (current.Find(member.Identity) is null)
                members.Add(member with { Role = MemberRole.Learner });
        }

        return Configuration.Create(members, current.Lease, intent, current.Sessions).WithCommitQuorum(current.CommitQuorum);
    }

    private static bool NeedsLearners(Configuration current, MembershipIntent intent)
    {
        foreach (var member in intent.Members)
        {
            if (member.IsIncomingVoter && current.Find(member.Identity) is not { IsIncomingVoter: true })
                return true;
        }

        return false;
    }

    private static bool HasSameVoters(Configuration current, MembershipIntent intent)
    {
        var voters = 0;
        foreach (var member in intent.Members)
        {
            if (!member.IsIncomingVoter)
                continue;
            if (current.Find(member.Identity) is not { IsIncomingVoter: true })
                return false;
            voters++;
        }

        foreach (var member in current.Members)
            voters -= member.IsIncomingVoter ? 1 : 0;
        return voters == 0;
    }

    private static int CountOfUnion(Configuration current, MembershipIntent intent)
    {
        var count = current.Members.Length;
        foreach (var member in intent.Members)
            count += current.Find(member.Identity) is null ? 1 : 0;
        return count;
    }

    private static Member? Find(MembershipIntent intent, Identity identity)
    {
        foreach (var member in intent.Members)
        {
            if (member.Identity == identity)
                return member;
        }

        return null;
    }
}
