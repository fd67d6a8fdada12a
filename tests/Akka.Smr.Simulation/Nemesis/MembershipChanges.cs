using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Nemesis;

/// <summary>
/// Requests membership changes like a careless operator. It keeps one rule: the group never permanently loses more disks than it can
/// tolerate, because no guarantees would hold then.
/// </summary>
internal sealed class MembershipChanges(SimulatedGroup group)
{
    /// <summary>Asks the leader for some other membership.</summary>
    public void RequestChange(SplitMixRandom random)
    {
        if (group.FindLeader() is not { Configuration: { } now } leader)
            return;

        var members = new List<Member>();
        foreach (var member in now.Members)
        {
            // Lost disks do not come back. Their members rejoin under their new storage ids.
            var node = group.Nodes[(int)member.Id.Value - 1];
            if (member.IsIncomingVoter || !member.IsOutgoingVoter)
                members.Add(member with { Identity = node.Disk.Identity, Role = member.Role & MemberRole.Voter });
            if (member.Identity != node.Disk.Identity && member.IsIncomingVoter)
                group.Coverage.Count(CoveragePoint.WipedMemberAddedAgain);
        }

        Unique(members);
        var quorum = group.Parameters.CommitQuorum == 0 ? 0 : random.Pick<int>([0, 2, 2, 3]);
        for (var i = (quorum == now.CommitQuorum ? 1 : 0) + random.Below(2); i > 0; i--)
            Mutate(members, leader, random);
        Repair(members);

        // Lease parameters change too, in simulations whose clocks allow leases.
        var lease = random.Happens(200) ? (now.Lease is null ? group.Parameters.Lease : null) : now.Lease;
        if (members.Exists(static member => member.IsIncomingVoter && !member.IsWitness))
            leader.RequestChange(new MembershipIntent(members, lease) { Sessions = OtherLimits(random.Fork(1)), CommitQuorum = quorum });
    }

    /// <summary>Returns whether the group can permanently lose this node's disk, whichever configuration is eventually committed.</summary>
    public bool MayLose(SimulatedNode node)
    {
        if (!group.HasDisksLeft || group.Nodes.Any(other => other != node && other.Disk.Floor != default))
            return false;
        foreach (var other in group.Nodes)
        {
            if (other.Configuration is not { } configuration)
                continue;
            if (!CanLose(configuration, node, outgoing: false) || (configuration.IsJoint && !CanLose(configuration, node, outgoing: true)))
                return false;
            if (configuration.Intent is { } intent && intent.Members.Any(member => member.Identity == node.Disk.Identity))
                return false;
        }

        return true;
    }

    private bool CanLose(Configuration configuration, SimulatedNode node, bool outgoing)
    {
        int voters = 0, witnesses = 0, lost = 0;
        var isOneOfThem = false;
        foreach (var member in configuration.Members)
        {
            if (outgoing ? !member.IsOutgoingVoter : !member.IsIncomingVoter)
                continue;
            voters++;
            witnesses += member.IsWitness ? 1 : 0;
            lost += group.Nodes[(int)member.Id.Value - 1].Disk.Identity != member.Identity ? 1 : 0;
            isOneOfThem |= member.Identity == node.Disk.Identity;
        }

        var quorum = QuorumSizes.ToElect(voters, outgoing ? configuration.CommitQuorum : configuration.IncomingCommitQuorum);
        return !isOneOfThem || lost + 1 <= Math.Min(quorum - witnesses - 1, voters - quorum);
    }

    private SessionOptions? OtherLimits(SplitMixRandom random) =>
        random.Happens(200) ? group.Parameters.Sessions with { MaxReplyBytes = SimulationParameters.ReplyBytes(random) } : null;

    private void Mutate(List<Member> members, SimulatedNode leader, SplitMixRandom random)
    {
        var at = members.Count == 0 ? -1 : random.Below(members.Count);
        switch (random.Below(9))
        {
            case 0 or 1 or 2:
                Add(members, random, random.Happens(750) ? MemberRole.Voter : MemberRole.Learner);
                break;
            case 3 or 4 when at >= 0:
                members.RemoveAt(at);
                break;
            case 5 when at >= 0 && members[at].IsIncomingVoter && !members[at].IsWitness:
                members[at] = members[at] with { Role = MemberRole.Learner };
                group.Coverage.Count(CoveragePoint.VoterDemoted);
                break;
            case 6:
                PromoteLearners(members);
                break;
            case 7 when members.RemoveAll(member => member.Identity == leader.Disk.Identity) > 0:
                group.Coverage.Count(CoveragePoint.LeaderRemovedItself);
                break;
            default:
                if (at >= 0)
                    members.RemoveAt(at);
                Add(members, random, MemberRole.Voter);
                break;
        }
    }

    private void Add(List<Member> members, SplitMixRandom random, MemberRole role)
    {
        var node = group.Nodes[random.Below(group.Nodes.Count)];
        if (!members.Exists(member => member.Id == node.Disk.Identity.Member))
            members.Add(new Member(node.Disk.Identity, role, node.Disk.Kind));
    }

    private void PromoteLearners(List<Member> members)
    {
        for (var i = 0; i < members.Count; i++)
        {
            if (members[i].IsVoter || members[i].IsWitness)
                continue;
            members[i] = members[i] with { Role = MemberRole.Voter };
            group.Coverage.Count(CoveragePoint.LearnerPromoted);
        }
    }

    /// <summary>Removes witnesses when there are too few voters, because a quorum must always include a data member.</summary>
    private static void Repair(List<Member> members)
    {
        var voters = members.Count(static member => member.IsIncomingVoter);
        if (voters < 3 || members.Count(static member => member.IsWitness) > 1)
            members.RemoveAll(static member => member.IsWitness);
        members.RemoveAll(static member => member.IsWitness && !member.IsIncomingVoter);
    }

    private static void Unique(List<Member> members)
    {
        for (var i = members.Count - 1; i > 0; i--)
        {
            if (members.FindIndex(other => other.Identity == members[i].Identity) < i)
                members.RemoveAt(i);
        }
    }
}
