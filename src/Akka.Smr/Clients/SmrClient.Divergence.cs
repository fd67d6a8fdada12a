using Akka.Smr.Protocol.Messages;

namespace Akka.Smr;

/// <content>The remedies for a replica that reports <see cref="ReplicaFault.Diverged"/>, other than rolling the code back.</content>
public sealed partial class SmrClient
{
    /// <summary>
    /// Replaces the state of a diverged member with the leader's, which keeps all acknowledged results. The member diverges again if its
    /// code computes other results for later commands. It also succeeds if the member has not diverged, and is rejected without a leader.
    /// </summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">Stops waiting, but does not cancel the replacement.</param>
    public Task<SmrResult<bool>> ReplaceDivergedState(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Administer<bool>(ReplaceState.Instance, cancellationToken, member.Address);
    }

    /// <summary>
    /// Makes the results of a diverged member those of the group. <em>This changes acknowledged data</em>: the state, the recorded replies
    /// and the published events become what that member's code computes from its snapshot and log. The member becomes the leader, and all
    /// other members take its state. It also works while the group has no leader because all members have diverged.
    /// </summary>
    /// <param name="member">A diverged voter. Without a leader, choose the one with the longest log.</param>
    /// <param name="cancellationToken">Stops waiting, but does not cancel the acceptance.</param>
    public Task<SmrResult<bool>> AcceptChangedResults(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Administer<bool>(AcceptResults.Instance, cancellationToken, member.Address);
    }
}
