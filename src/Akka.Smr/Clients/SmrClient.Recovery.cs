using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr;

/// <content>The remedies for a lost majority and for a diverged replica.</content>
public sealed partial class SmrClient
{
    /// <summary>
    /// Runs the timers and the results of effects once more that this replicated actor has set aside, because their handlers threw. Work
    /// that throws again is set aside again. For aggregates, call the region's client.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>The number of timers and results.</returns>
    public Task<SmrResult<long>> RetrySetAsideWork(CancellationToken cancellationToken = default) =>
        Feed.ResolveWork(Protocol.Records.FeedAction.RetryWork, cancellationToken);

    /// <summary>Deletes all work that <see cref="RetrySetAsideWork"/> would run.</summary>
    /// <inheritdoc cref="RetrySetAsideWork" />
    public Task<SmrResult<long>> DiscardSetAsideWork(CancellationToken cancellationToken = default) =>
        Feed.ResolveWork(Protocol.Records.FeedAction.DiscardWork, cancellationToken);

    /// <summary>
    /// Gives up a call of <c>Effects.Execute</c> that keeps failing, so that this replicated actor's later calls to the same aggregate run.
    /// The actor gets no answer. An attempt that has timed out may have been applied, or may still be.
    /// </summary>
    /// <param name="name">The call's name in the leader's <see cref="GroupStatus.ScheduledWorkFault"/>, such as <c>call:17-1</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    /// <returns>False if no such call is pending.</returns>
    public Task<SmrResult<bool>> DiscardCall(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return DiscardCallOf(caller: "", name, cancellationToken);
    }

    /// <summary>Like <see cref="DiscardCall"/>, for an aggregate of this shard.</summary>
    internal async Task<SmrResult<bool>> DiscardCallOf(string caller, string name, CancellationToken cancellationToken)
    {
        var feature = Feature.DiscardedCalls;
        var read = await FeatureLevelRead.For(feature, this, cancellationToken).ConfigureAwait(false);
        if (!read.IsDone)
            return new() { Outcome = read.Outcome, Rejection = read.Rejection, Unknown = read.Unknown, Detail = read.Detail };
        var level = read.Value;
        if (level < feature.Level)
        {
            var detail = $"{feature.Name} needs feature level {feature.Level}, but {Group} is at level {level}. Finish the upgrade first.";
            return new() { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.NotYetHandled, Detail = detail };
        }

        var result = await Calls.Administer<bool>(new DiscardCall(caller, name), cancellationToken).ConfigureAwait(false);
        return result.Detail == Protocol.Messages.DiscardCall.NotFound.Error ? new() { Value = false } : result;
    }

    /// <summary>
    /// Asks the replicas what they hold, and describes what <see cref="Recover"/> would keep and may lose. It changes nothing and needs no
    /// leader. It waits <c>request-timeout</c> for members that do not answer.
    /// </summary>
    /// <param name="addresses">The addresses of other nodes to ask: members that have moved, and new nodes with empty storage.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="ArgumentException">An address is malformed.</exception>
    public async Task<RecoveryPlan> InspectSurvivors(
        IReadOnlyList<string>? addresses = null, CancellationToken cancellationToken = default)
    {
        if (addresses?.FirstOrDefault(static address => !AddressCache.TryParse(address, out _)) is { } malformed)
        {
            throw new ArgumentException(
                $"\"{malformed}\" is not the address of a node. Write it as in akka.tcp://store@10.0.0.4:4051.", nameof(addresses));
        }

        var recovery = new GroupRecovery(this, progress: null, cancellationToken);
        return (await recovery.Inspect(addresses ?? [], discovers: true).ConfigureAwait(false)).ToPlan();
    }

    /// <summary>
    /// Replaces a group that has permanently lost its majority with a successor, which starts from the best survivor's whole stored log.
    /// <b>Commands that only the missing members have are lost.</b> The call completes when a majority of the successor's members has the
    /// state. If it fails or is interrupted, repeat it: it founds no second successor. Pending timers and effects stay suspended until
    /// <see cref="ResumeAfterRestore"/>.
    /// </summary>
    /// <param name="plan">The result of <see cref="InspectSurvivors"/>. All its usable survivors must still be running.</param>
    /// <param name="options">The operator's confirmation and choices.</param>
    /// <param name="progress">Receives a sentence for each step.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <exception cref="ArgumentException">The plan is for another group, or the options lack the confirmation.</exception>
    /// <exception cref="SmrRejectedException">The group needs no recovery, or cannot be recovered now.</exception>
    public Task<RecoveryReport> Recover(
        RecoveryPlan plan, RecoveryOptions options, IProgress<string>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Group != Group)
            throw new ArgumentException($"The plan is for the group \"{plan.Group}\", and not for \"{Group}\".", nameof(plan));
        RecoveryOptions.Check(options);
        return new GroupRecovery(this, progress, cancellationToken).Recover(plan, options);
    }

    /// <summary>
    /// Makes a replica give up its data from before a recovery or a promotion, so that it can be added again. <b>The commands and events
    /// that only this replica has are lost</b>, so copy its storage first. Other groups on its node are not affected. The call is rejected
    /// unless a successor has <see cref="ReplicaFault.Superseded"/> the replica's data, and has a leader.
    /// </summary>
    /// <param name="address">The address of the replica's node, which its fault names.</param>
    /// <param name="discardLostCommands">The operator's confirmation. It must be true.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <returns>True if the data was discarded; false if the replica had none.</returns>
    /// <exception cref="ArgumentException">The address is malformed, or the confirmation is missing.</exception>
    public Task<SmrResult<bool>> DiscardSupersededReplica(
        string address, bool discardLostCommands, CancellationToken cancellationToken = default) =>
        new SupersededReplicas(this, cancellationToken).Discard(address, discardLostCommands);

    /// <summary>
    /// Replaces the state of a diverged member with the leader's, which keeps all acknowledged results. The member diverges again if its
    /// code computes other results for later commands. It also succeeds if the member has not diverged, and is rejected without a leader.
    /// </summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">Stops waiting, but does not cancel the replacement.</param>
    public Task<SmrResult<bool>> ReplaceDivergedState(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Calls.Administer<bool>(ReplaceState.Instance, cancellationToken, member.Address);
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
        return Calls.Administer<bool>(AcceptResults.Instance, cancellationToken, member.Address);
    }
}
