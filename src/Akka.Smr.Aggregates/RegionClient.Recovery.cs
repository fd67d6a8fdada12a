using Akka.Smr.Aggregates.Regions;

namespace Akka.Smr.Aggregates;

/// <content>Recovery from the permanent loss of a majority.</content>
public sealed partial class RegionClient
{
    /// <summary>
    /// Asks the replicas of group 0 and of all known shards what they hold; see <see cref="SmrClient.InspectSurvivors"/>. It changes
    /// nothing and needs no leader.
    /// </summary>
    /// <param name="addresses">The addresses of other nodes to ask, such as nodes that have moved.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="ArgumentException">An address is malformed.</exception>
    /// <exception cref="SmrRejectedException">A group that has its majority did not answer.</exception>
    public Task<RegionRecoveryPlan> InspectSurvivors(
        IReadOnlyList<string>? addresses = null, CancellationToken cancellationToken = default) =>
        new RegionRecovery(_coordinator, _groups, progress: null, cancellationToken).Inspect(addresses ?? []);

    /// <summary>
    /// Recovers group 0 and every shard that has lost its majority, as <see cref="SmrClient.Recover"/> does, and reconciles the plan with
    /// the slices that the shards hold. <b>Commands that only the missing nodes have are lost.</b> Intact shards keep serving. If the call
    /// fails or is interrupted, repeat it: recovered shards serve nothing until one call has completed. Their timers and effects stay
    /// suspended until <see cref="ResumeAfterRestore"/>.
    /// </summary>
    /// <param name="plan">The result of <see cref="InspectSurvivors"/>.</param>
    /// <param name="options">The operator's confirmation. Its members are those of group 0.</param>
    /// <param name="progress">Receives a sentence for each step.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <exception cref="ArgumentException">The plan is for another region, or the options lack the confirmation.</exception>
    /// <exception cref="SmrRejectedException">
    /// The region needs no recovery, or the recovery has not finished, for example because it would lose whole aggregates without
    /// <see cref="RecoveryOptions.AcceptLossOfShards"/>. The message has the remedy.
    /// </exception>
    public Task<RegionRecoveryReport> Recover(
        RegionRecoveryPlan plan, RecoveryOptions options, IProgress<string>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var region = _groups.Settings.Name;
        if (plan.Region != region)
            throw new ArgumentException($"The plan is for the region \"{plan.Region}\", and not for \"{region}\".", nameof(plan));
        RecoveryOptions.Check(options);
        return plan.NeedsRecovery
            ? new RegionRecovery(_coordinator, _groups, progress, cancellationToken).Recover(plan, options)
            : Task.FromException<RegionRecoveryReport>(new SmrRejectedException(
                SmrRejection.InvalidChange,
                $"The region \"{region}\" needs no recovery: all its groups have a majority of their members."));
    }
}
