using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Keeps a membership change from waiting for the copy of another new member, in a region whose replicas follow the cluster. A departing
/// node has only its grace period.
/// </summary>
internal static class WaitingMembers
{
    /// <summary>
    /// Changes the intended members that are no voters yet. A removal leaves them learners, so their copies continue until the region
    /// repeats their addition. A region adds one member at a time, so an addition drops all others.
    /// </summary>
    public static List<Member> Bypass(List<Member> intended, ChangeMembership change, Raft.Membership.Configuration active)
    {
        return change.Step switch
        {
            MembershipStep.Remove => intended.ConvertAll(member => IsWaiting(member) ? member with { Role = MemberRole.Learner } : member),
            MembershipStep.Add => intended.FindAll(member => !IsWaiting(member) || MemberNames.NameOf(member) == change.Name),
            _ => intended,
        };

        bool IsWaiting(Member member) => active.Find(member.Identity) is not { IsVoter: true };
    }
}
