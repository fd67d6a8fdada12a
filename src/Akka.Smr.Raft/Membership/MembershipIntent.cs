using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The complete target of a membership change: voters, learners and lease parameters. The only roles allowed are
/// <see cref="MemberRole.Voter"/> and <see cref="MemberRole.Learner"/>. While the change is in progress, the intent is stored in the
/// configuration, so that it survives a leader change.
/// </summary>
/// <param name="Members">All intended members.</param>
/// <param name="Lease">The parameters of lease reads, or null to disable them.</param>
internal sealed record MembershipIntent(IReadOnlyList<Member> Members, LeaseTerms? Lease = null)
{
    /// <summary>
    /// New limits for client sessions, or null to keep the active ones. Once a group has agreed on limits, they can be changed but not
    /// removed.
    /// </summary>
    public SessionOptions? Sessions { get; init; }

    /// <summary>The number of voters that commit an entry, or zero for a majority; see <see cref="QuorumSizes"/>.</summary>
    public int CommitQuorum { get; init; }
}
