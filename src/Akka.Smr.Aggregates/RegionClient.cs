using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The operator's client for a region: read the plan, pause rebalancing, drain a node, and move, split or merge shards manually. It is
/// thread-safe and works on any node where the region was started, including proxies.
/// </summary>
/// <remarks>
/// Every call completes within <c>group.request-timeout</c> and reports the outcome as far as it is known. A command returns the plan in
/// which its move has started; the move is complete when no group has a joining or leaving node. A plan that is too large for one reply is
/// read afterwards in pages, each with its own timeout, and may include later changes.
/// </remarks>
/// <example>
/// <code>
/// var plan = await Smr.Get(system).Region("accounts").Plan();
/// foreach (var group in plan.Value!.Groups)
///     Console.WriteLine($"{group.Number}: {string.Join(", ", group.Members)}");
/// </code>
/// </example>
public sealed class RegionClient
{
    private const int ShardsAskedAtOnce = 32;

    private readonly Smr _smr;
    private readonly string _region;
    private readonly SmrClient _coordinator;
    private readonly RegionGroups _groups;

    internal RegionClient(Smr smr, string region)
    {
        (_smr, _region, _coordinator) = (smr, region, smr.Client(RegionGroups.NameOf(region, 0)));
        _groups = RegionExtension.Of(smr.System).GroupsOf(region);
    }

    /// <summary>Returns the current placement plan.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<RegionPlan>> Plan(CancellationToken cancellationToken = default) =>
        PlanRequest.Ask<RegionPlan>(_coordinator, new ShowPlan(), MessageKind.Query, cancellationToken);

    /// <summary>
    /// Pauses automatic moves, splits, merges and node replacement until <see cref="ResumeRebalancing"/>. Operations in progress continue.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> PauseRebalancing(CancellationToken cancellationToken = default) =>
        Execute(new PauseMoves(IsHeld: true), cancellationToken);

    /// <summary>Resumes automatic moves, splits, merges and node replacement.</summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> ResumeRebalancing(CancellationToken cancellationToken = default) =>
        Execute(new PauseMoves(IsHeld: false), cancellationToken);

    /// <summary>
    /// Drains a node before it is removed permanently. The node may be stopped when no group lists it any more. It keeps its replicas if
    /// too few nodes remain to replace it.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Drain(string node, CancellationToken cancellationToken = default) =>
        Execute(new DismissNode(node, IsLeaving: true), cancellationToken);

    /// <summary>Undoes <see cref="Drain"/>: the node may host replicas again.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Undrain(string node, CancellationToken cancellationToken = default) =>
        Execute(new DismissNode(node, IsLeaving: false), cancellationToken);

    /// <summary>
    /// Moves a replica manually, even while rebalancing is paused. Unless it is paused, rebalancing reverts a move that needlessly violates
    /// a placement rule.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="from">The member to remove.</param>
    /// <param name="to">The node that replaces it.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Move(int group, string from, string to, CancellationToken cancellationToken = default) =>
        Execute(new MoveMember(group, from, to), cancellationToken);

    /// <summary>Returns the size and load of each shard as last measured; see the setting <c>growth.weigh-interval</c>.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<RegionLoad>> GetLoad(CancellationToken cancellationToken = default) =>
        _coordinator.Query<RegionLoad>(new ShowLoad(), cancellationToken: cancellationToken);

    /// <summary>
    /// Moves half of a shard's slices to an empty or new shard, even while rebalancing is paused. The split is over when no entry of
    /// <see cref="RegionPlan.Handovers"/> names the shard. Slices that could not be moved stay in the shard, and the leader of group 0 logs
    /// a warning with the reason.
    /// </summary>
    /// <param name="shard">The shard's group number. The command fails if the shard has fewer than two slices or is in a handover.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Split(int shard, CancellationToken cancellationToken = default) =>
        Execute(new SplitShard(shard), cancellationToken);

    /// <summary>
    /// Moves all of a shard's slices to another shard, even while rebalancing is paused. It completes like a <see cref="Split"/>.
    /// </summary>
    /// <param name="shard">The group number of the source shard. The command fails if either shard is in a handover.</param>
    /// <param name="into">The group number of the target shard.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Merge(int shard, int into, CancellationToken cancellationToken = default) =>
        Execute(new MergeShard(shard, into), cancellationToken);

    /// <summary>Drains or undrains the nodes of some pods, including those that register later.</summary>
    internal Task<SmrResult<RegionPlan>> DrainPods(string[] pods, bool isLeaving, CancellationToken cancellationToken = default) =>
        Execute(new DismissPods(pods, isLeaving), cancellationToken);

    private Task<SmrResult<RegionPlan>> Execute(object command, CancellationToken cancellationToken) =>
        PlanRequest.Ask<RegionPlan>(_coordinator, command, MessageKind.Command, cancellationToken);

    private Task<SmrResult<bool>> Resolve(string aggregateId, string name, bool retries, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(aggregateId);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new SetAsideCalls(_coordinator, _groups, cancellationToken).Resolve(aggregateId, new ResolveSetAsideWork(name, retries));
    }

    private async Task<string?> WarningOf(RegionPlan plan, RegionGroup shard, RegionNode node, CancellationToken cancellationToken)
    {
        var groups = RegionExtension.Of(_smr.System).GroupsOf(_region);
        groups.Proxy(shard.Number, plan.AddressesOf(shard));
        string? warning;
        try
        {
            var status = await _smr.Client(groups.NameOf(shard.Number))
                .StatusOf(new GroupMember(node.Name, node.Address, MemberKinds.Voter), cancellationToken).ConfigureAwait(false);
            warning = status.HandlerChangeWarning ?? (status.ReplicatesDecisions ? null : "It has not reached the switch to decisions.");
        }
        catch (SmrRejectedException failure)
        {
            warning = $"It did not report its status: {failure.Message}";
        }

        return warning is null ? null : $"Shard {shard.Number} on {node.Name}: {warning}";
    }

    /// <summary>
    /// Writes a backup of all shards to one file, with their aggregates, sessions, timers, effects and events, while the region keeps
    /// running. The backup is one consistent cut, also during a split or merge: it has every command that was acknowledged before the call,
    /// and if it has a command, it has all that were acknowledged before that one was sent. New commands wait briefly while the cut is
    /// fixed; see the setting <c>backup.max-pause</c>. Restore the file with <see cref="RegionSettings.RestoreFrom"/>.
    /// The file also holds, in the same cut, the journal of the region's history, the other regions of this node that use that journal, and
    /// every region that has shared a transaction with one of them. Each is restored from this file under its own name.
    /// </summary>
    /// <param name="file">
    /// The path of the file. It appears only when it is complete, and is flushed to disk. An existing backup or empty file is replaced.
    /// A leading <c>~</c> is the home directory.
    /// </param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, with the position of each shard.</returns>
    /// <exception cref="SmrRejectedException">A group has no leader, or a replica could not deliver its data.</exception>
    /// <exception cref="IOException">The file can't be written, or it exists and is not a backup.</exception>
    public Task<BackupInfo> Backup(string file, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        return _groups.Backups.ToFile(file, options ?? new(), cancellationToken);
    }

    /// <summary>
    /// Like <see cref="Backup(string, BackupOptions, CancellationToken)"/>, but writes to a stream. Nothing is written until the cut is
    /// fixed. After a later failure, the stream holds data that <see cref="SmrBackups"/> and a restore refuse.
    /// </summary>
    /// <param name="destination">The stream. It need not be seekable, and is neither flushed nor closed.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, with the position of each shard.</returns>
    public Task<BackupInfo> Backup(Stream destination, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return _groups.Backups.ToStream(destination, options ?? new(), cancellationToken);
    }

    /// <summary>
    /// Resumes the timers and effects of all shards of a restored region, and allows splits and merges again. It is idempotent, and is done
    /// only when every shard has been restored and has resumed. It is rejected if a transaction or call with another region is partly
    /// applied.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> ResumeAfterRestore(CancellationToken cancellationToken = default) =>
        new RegionBackup(_coordinator, _groups).Resume(acceptsPartialTransactions: false, cancellationToken);

    /// <summary>
    /// Asks every member of every shard whether a deployment may change command handlers. In a region that has replicated commands under an
    /// earlier release, a member replays those commands until it has a snapshot after them.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<RegionDecisions> GetDecisions(CancellationToken cancellationToken = default)
    {
        var result = await Plan(cancellationToken).ConfigureAwait(false);
        if (result is not { IsDone: true, Value: { } plan })
            return new RegionDecisions(IsSwitched: false, [$"The plan of the region could not be read: {result.Detail}"]);
        if (!plan.ReplicatesDecisions)
            return new RegionDecisions(IsSwitched: false, ["The region has not switched to decisions yet."]);

        List<string> warnings = [];
        foreach (var shards in plan.Groups.Where(static group => group.Number > 0).Chunk(ShardsAskedAtOnce))
        {
            var asked = shards.SelectMany(shard => shard.Members.Select(plan.Find).OfType<RegionNode>().Select(
                node => WarningOf(plan, shard, node, cancellationToken)));
            warnings.AddRange((await Task.WhenAll(asked).ConfigureAwait(false)).OfType<string>());
        }

        return new RegionDecisions(IsSwitched: true, warnings);
    }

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

    /// <summary>
    /// Makes a node give up all its data of this region from before a recovery or a promotion, so that groups can move to it again.
    /// <b>The commands and events that only this node has are lost</b>, so copy its storage first. Its other replicas are not affected.
    /// The node must be running. If the call is rejected or interrupted, repeat it.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="discardLostCommands">The operator's confirmation. It must be true.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <returns>The numbers of the groups whose replicas were discarded.</returns>
    /// <exception cref="ArgumentException">The name is empty, or the confirmation is missing.</exception>
    public Task<SmrResult<IReadOnlyList<int>>> DiscardSupersededReplicas(
        string node, bool discardLostCommands, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(node);
        return discardLostCommands
            ? new SupersededNode(_coordinator, _groups, cancellationToken).Discard(node)
            : throw new ArgumentException(
                "The call discards the commands and events that only this node has. Copy its storage if you need them, and pass true.",
                nameof(discardLostCommands));
    }

    /// <summary>
    /// Lists the region's locks and unconfirmed commits. It lists what it can while shards have no majority, and names those shards. Each
    /// of them delays the call by up to twice <c>group.request-timeout</c>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<TransactionReport>> GetTransactions(CancellationToken cancellationToken = default) =>
        TransactionSurvey.Read(_coordinator, _groups, cancellationToken);

    /// <summary>
    /// Lists the timers and the results of effects that are set aside, because their handlers have failed for a minute. It omits the
    /// aggregates that are between two shards at that moment.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<SetAsideReport>> GetSetAsideWork(CancellationToken cancellationToken = default) =>
        new SetAsideCalls(_coordinator, _groups, cancellationToken).List();

    /// <summary>
    /// Schedules one more attempt of work that is set aside, without waiting for it. If it fails too, the work is set aside again. The
    /// value is false if the aggregate has no such work.
    /// </summary>
    /// <param name="aggregateId">See <see cref="SetAsideWork.AggregateId"/>.</param>
    /// <param name="name">See <see cref="SetAsideWork.Name"/>.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> RetrySetAsideWork(string aggregateId, string name, CancellationToken cancellationToken = default) =>
        Resolve(aggregateId, name, retries: true, cancellationToken);

    /// <summary>
    /// Deletes work that is set aside, or one of the <see cref="SetAsideReport.FailingCalls"/>. Its handler never gets it. The value is
    /// false if the aggregate has no such work. An attempt of a call that has timed out may have been applied, or may still be.
    /// </summary>
    /// <param name="aggregateId">See <see cref="SetAsideWork.AggregateId"/>.</param>
    /// <param name="name">See <see cref="SetAsideWork.Name"/>.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> DiscardSetAsideWork(string aggregateId, string name, CancellationToken cancellationToken = default) =>
        Resolve(aggregateId, name, retries: false, cancellationToken);

    /// <summary>
    /// Like <see cref="ResumeAfterRestore"/>, but goes on although the regions were restored to different moments, or although one of them
    /// cannot be read. <b>Transactions and calls between them may stay partly applied.</b> A warning names the shards. It also accepts a
    /// loss that a transaction has found after the resume, and the calls to this region that a restored actor has lost.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> ResumeWithPartialTransactions(CancellationToken cancellationToken = default) =>
        new RegionBackup(_coordinator, _groups).Resume(acceptsPartialTransactions: true, cancellationToken);
}
