using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Election;

/// <summary>Decides whether and when a member may start an election, and sends its vote requests (§3.4, §4.2.2).</summary>
internal static class Campaign
{
    /// <summary>
    /// True if this member may campaign. It must be a voter in its latest configuration, committed or not, or in an earlier one that is not
    /// yet known to be superseded. The group may still need a leader that is being removed until the removal is committed; such a member
    /// does not count its own vote (§4.2.2). A member never campaigns if it is a witness, while its storage is stalled, while its state
    /// has diverged, while its log is below its vote floor, while its host forbids it, or while it withholds its own vote.
    /// </summary>
    public static bool IsPossible(RaftState state) =>
        state.Configurations.WasVoterSince(state.Commit, state.Self)
        && state.Kind == MemberKind.Full
        && !state.IsStalled
        && !state.Divergence.IsDiverged
        && !state.Floor.IsActive
        && !state.IsCampaignHeld
        && state.Storage.DurableHard is not null
        && state.Now.Monotonic >= state.WithholdVotesUntil;

    /// <summary>The election timeout of this attempt.</summary>
    public static TimeSpan Timeout(RaftState state) =>
        ElectionTimeout.Of(state.Options, state.Order, state.Self.Member, state.Term, state.Attempt, state.Lease);

    /// <summary>Sends the request to every other voter, in both halves of a joint configuration.</summary>
    public static void RequestVotes(RaftState state, Term term, Message request)
    {
        foreach (var member in state.Configurations.Latest!.Members)
        {
            if (member.IsVoter && member.Identity != state.Self)
                state.Send(member.Identity, term, request);
        }
    }
}
