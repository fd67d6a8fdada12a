using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Drives one call that inspects or recovers a region. It holds no state that the groups lack, so it may stop at any step and be repeated.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>Group 0 is recovered, and stops all moves and handovers.</item>
/// <item>The shards that have lost their majority are recovered. They serve nothing yet, because their slices may have moved on.</item>
/// <item>All shards stop their handovers and report their slices. The call ends here if a loss has not been accepted.</item>
/// <item>Each shard keeps exactly the slices of which it has the latest copy, and returns to service. The plan adopts the result.</item>
/// </list>
/// </remarks>
internal sealed class RegionRecovery(
    SmrClient coordinator, RegionGroups groups, IProgress<string>? progress, CancellationToken cancellationToken)
{
    private readonly RecoveryCalls _calls = new(coordinator, groups, cancellationToken);
    private IReadOnlyList<string> _uncompared = [];

    private string Region => groups.Settings.Name;

    public async Task<RegionRecoveryPlan> Inspect(IReadOnlyList<string> addresses)
    {
        var first = await coordinator.InspectSurvivors(addresses, cancellationToken).ConfigureAwait(false);
        var consistency = first.NeedsRecovery ? ReadConsistency.Local : ReadConsistency.Linearizable;
        var read = await PlanRequest.Ask<RegionPlan>(
            coordinator, new SmrQuery(new ShowPlan(), consistency), MessageKind.Query, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (!read.IsDone && !first.NeedsRecovery)
            throw new SmrRejectedException(SmrRejection.Unavailable, $"The plan of the region \"{Region}\" can't be read: {read.Detail}");

        var plan = _calls.Plan = read.Value ?? new RegionPlan();
        var shards = await Task.WhenAll(plan.Shards.Select(async group => new ShardRecoveryPlan(
            group.Number,
            await _calls.ClientOf(group.Number, []).InspectSurvivors(addresses, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        shards = [.. shards.Where(shard => shard.Plan.Source is not null || !plan.Find(shard.Shard)!.IsUnused
            || plan.IsHandingOver(shard.Shard))];
        var isInterrupted = plan.IsRecovering || (!first.NeedsRecovery && await HasUnconfirmed(shards).ConfigureAwait(false));
        return new RegionRecoveryPlan
        {
            Region = Region,
            NeedsRecovery = first.NeedsRecovery || isInterrupted || shards.Any(static shard => shard.Plan.NeedsRecovery),
            Coordinator = first,
            Shards = shards,
            Warnings = [.. WarningsOf(first, shards, isInterrupted)],
        };
    }

    public async Task<RegionRecoveryReport> Recover(RegionRecoveryPlan plan, RecoveryOptions options)
    {
        var first = plan.Coordinator.NeedsRecovery
            ? await coordinator.Recover(plan.Coordinator, options, progress, cancellationToken).ConfigureAwait(false)
            : null;
        var (live, lastHandover) = await Begin().ConfigureAwait(false);
        var (begun, holdings) = (_calls.Plan, new SortedDictionary<int, Holdings>());
        var recoverer = new ShardRecoverer(_calls, live, progress, cancellationToken) { Inspected = plan };
        for (var shards = NewAmong(begun.Groups.Select(static group => group.Number)); shards.Length > 0;)
        {
            // No shard is recovered before this check, because the nodes that have a missing shard may also complete other majorities.
            await recoverer.Locate(shards).ConfigureAwait(false);
            ThrowUnlessAccepted(options, [.. WithoutSurvivor().Where(IsUsed).Select(static shard => (shard, "has no surviving replica"))]);
            await recoverer.Recover(shards).ConfigureAwait(false);
            progress?.Report($"{Region}: stopping the handovers of {shards.Length} shards.");
            int[] found = [.. shards.Except(WithoutSurvivor())];
            foreach (var (shard, held) in found.Zip(await Task.WhenAll(found.Select(
                shard => _calls.Execute<Holdings>(shard, new StopHandovers(lastHandover)))).ConfigureAwait(false)))
                holdings[shard] = held;

            // Only the source of a split may know the shard that the split has created.
            shards = NewAmong(holdings.Values.SelectMany(
                static held => held.Owners.Append(held.OutgoingSlices.Count > 0 ? held.OutgoingTo : 0)));
        }

        if (holdings.Count == 0)
            throw _calls.Unavailable("no shard has a surviving replica. Start a node that has one, or restore a backup.");
        var slices = await Reconcile(holdings, begun, options).ConfigureAwait(false);
        await RequireComparisons(holdings, options).ConfigureAwait(false);
        var findings = new RecordFindings(
            [.. holdings.Where(static pair => pair.Value.IsUnconfirmed).Select(static pair => pair.Key)], slices.Doubts)
        {
            LostShards = [.. WithoutSurvivor().Where(shard => IsUsed(shard) || slices.Losses.ContainsKey(shard))],
            AbandonedShards = [.. WithoutSurvivor()],
        };
        return Describe(await Finish(findings, slices.Owners, holdings).ConfigureAwait(false), recoverer.Shards, first);

        bool IsUsed(int shard) => begun.Find(shard) is not { IsUnused: true };

        IEnumerable<int> WithoutSurvivor() =>
            recoverer.Shards.Where(static shard => shard.Value.Source is null).Select(static shard => shard.Key);

        int[] NewAmong(IEnumerable<int> shards) =>
            [.. shards.Except(recoverer.Shards.Keys).Except(begun.AbandonedShards).Where(static shard => shard > 0).Order()];
    }

    /// <summary>
    /// Returns a region to service on a site that has become the primary, and has already given each group its members. Does nothing to a
    /// region that is in service at this site.
    /// </summary>
    /// <param name="members">The members of each group that runs at this site, by its number.</param>
    /// <param name="options">The losses that the operator accepts.</param>
    public async Task Adopt(IReadOnlyDictionary<int, IReadOnlyList<MemberAddress>> members, RecoveryOptions options)
    {
        await _calls.ReadPlan().ConfigureAwait(false);
        if (!_calls.Plan.IsRecovering && !groups.Standby!.IsOfOtherSite(_calls.Plan))
            return;
        progress?.Report($"{Region}: placing the plan on the nodes of this site.");
        await MoveToThisSite(members, options).ConfigureAwait(false);
        if (!_calls.Plan.IsRecovering)
            return;
        var begun = await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
        await ReturnToService(options, begun).ConfigureAwait(false);
    }

    /// <summary>Returns a region to service that was stopped for a switch-over, and has stayed at this site.</summary>
    /// <param name="isPrepared">Returns true for a plan that only the preparation has stopped.</param>
    public async Task Release(Func<RegionPlan, bool> isPrepared)
    {
        await _calls.ReadPlan().ConfigureAwait(false);
        if (!isPrepared(_calls.Plan))
            return;
        var begun = await _calls.Execute<RecoveryState>(0, new BeginRecovery { IsRelease = true }).ConfigureAwait(false);

        // The reply may describe a recovery that an operator has just begun.
        await _calls.ReadPlan().ConfigureAwait(false);
        if (isPrepared(_calls.Plan))
            await ReturnToService(new RecoveryOptions { MissingMembersAreStopped = false }, begun, isRelease: true).ConfigureAwait(false);
    }

    private async Task ReturnToService(RecoveryOptions options, RecoveryState begun, bool isRelease = false)
    {
        int[] shards = [.. _calls.Plan.Shards.Select(static group => group.Number).Except(_calls.Plan.AbandonedShards)];
        if (shards.Length == 0)
            throw _calls.Unavailable("this site has none of its shards. Restore a backup.");
        progress?.Report($"{Region}: stopping the handovers of {shards.Length} shards.");
        var held = await Task.WhenAll(shards.Select(shard => _calls.Execute<Holdings>(shard, new StopHandovers(begun.LastHandover))))
            .ConfigureAwait(false);
        var holdings = new SortedDictionary<int, Holdings>(shards.Zip(held).ToDictionary());
        var slices = await Reconcile(holdings, _calls.Plan, options).ConfigureAwait(false);
        var findings = new RecordFindings([.. shards.Where(shard => holdings[shard].IsUnconfirmed)], slices.Doubts)
        {
            OnlyIfBegunAt = isRelease ? begun.BegunAt : null,
        };
        var found = await Finish(findings, slices.Owners, holdings).ConfigureAwait(false);
        if (findings.RecoveredShards.Count > 0 && found.Doubts.Count(static doubt => doubt > 0) is > 0 and var doubts)
            progress?.Report($"{Region}: the shards disagreed about {doubts} slices, because they do not continue from one cut.");
    }

    private IEnumerable<string> WarningsOf(RecoveryPlan first, ShardRecoveryPlan[] shards, bool isInterrupted)
    {
        if (_calls.UnconfirmedSurvivorIn(shards.Select(static shard => shard.Plan).Prepend(first)) is { } problem)
            yield return $"This plan may count replicas of another cluster. {problem}";
        if (isInterrupted)
            yield return "An earlier recovery has not finished. Recover again to return all shards to service.";
        if (first.NeedsRecovery)
        {
            yield return "Group 0 has no majority, so the list of shards may be incomplete, and nodes that were restarted may not run "
                + "their replicas yet. The recovery inspects all shards again after it has recovered group 0, and recovers those "
                + "that need it.";
        }
        else if (shards.Where(static shard => shard.Plan.Source is null).Select(static shard => shard.Shard).ToList() is [_, ..] lost)
        {
            yield return $"No replica with data has answered for these shards: {string.Join(", ", lost)}. The recovery searches all "
                + "running nodes for them, and then stops unless you accept their loss.";
        }

        if (shards.Any(static shard => shard.Plan is { MayLoseCommands: true, Source: not null }))
            yield return "If a shard has lost slices that it had received in a split or merge, the recovery stops unless you accept that.";
    }

    private async Task<bool> HasUnconfirmed(ShardRecoveryPlan[] shards)
    {
        var recovered = shards.Where(static shard => shard.Plan is { NeedsRecovery: false, RecoveredIndex: > 0 });
        var holdings = await Task.WhenAll(recovered.Select(shard => _calls.Query<Holdings>(shard.Shard, new GetHoldings())))
            .ConfigureAwait(false);
        return Array.Exists(holdings, static held => held.IsUnconfirmed);
    }

    /// <summary>Stops all moves and handovers. Returns the nodes that are running, and the number of the last handover.</summary>
    private async Task<(IReadOnlyList<RegionNode> Live, long LastHandover)> Begin()
    {
        progress?.Report($"{Region}: waiting for the heartbeats of the nodes that are running.");
        var begun = await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
        await _calls.ReadPlan().ConfigureAwait(false);
        for (var end = _calls.Now + _calls.Patience; _calls.Now < end && !(_calls.Plan.IsFounded && _calls.Plan.Nodes.All(IsLive));)
            await _calls.AwaitPlan().ConfigureAwait(false);

        // A heartbeat from a new address makes all other nodes unconfirmed until their next heartbeats.
        for (var end = _calls.Now + _calls.Patience; _calls.Now < end && _calls.Plan.Nodes.Any(AwaitsConfirmation);)
            await _calls.AwaitPlan().ConfigureAwait(false);
        return _calls.Plan.IsFounded
            ? ([.. _calls.Plan.Nodes.Where(IsLive)], begun.LastHandover)
            : throw _calls.Unavailable("the surviving log of group 0 ends before the region had started. Start its initial nodes.");

        bool IsLive(RegionNode node) => node.HeardAt > begun.BegunAt;

        bool AwaitsConfirmation(RegionNode node) => IsLive(node) && node.UnconfirmedSince is not null;
    }

    /// <summary>Finds the owner of each slice. Throws for a loss of slices or of parts of transactions that was not accepted.</summary>
    private async Task<SliceReconciliation> Reconcile(SortedDictionary<int, Holdings> holdings, RegionPlan begun, RecoveryOptions options)
    {
        progress?.Report($"{Region}: reconciling the plan with the slices that the shards hold.");
        var slices = new SliceReconciliation(_calls.Plan, holdings);
        ThrowUnlessAccepted(options, [.. slices.Losses.Where(loss => !begun.AbandonedShards.Contains(loss.Key))
            .Select(static loss => (loss.Key, $"had the latest copy of {loss.Value} slices and has lost it"))]);
        await CheckTransactions(holdings, options).ConfigureAwait(false);
        return slices;
    }

    private void ThrowUnlessAccepted(RecoveryOptions options, List<(int Shard, string Loss)> losses)
    {
        losses.RemoveAll(loss => options.AcceptLossOfShards.Contains(loss.Shard));
        if (losses.Count == 0)
            return;
        throw new SmrRejectedException(
            SmrRejection.InvalidChange,
            $"The recovery of the region \"{Region}\" has stopped, because it would lose whole aggregates: "
            + $"{string.Join("; ", losses.Select(static loss => $"shard {loss.Shard} {loss.Loss}"))}. Start a node of each shard that has "
            + "no replica and recover again, or restore a backup. To go on without that data, recover again and name "
            + $"these shards in RecoveryOptions.{nameof(RecoveryOptions.AcceptLossOfShards)}, or with the tool's --accept-loss-of.");
    }

    /// <summary>Records the findings, gives each slice to its owner, and makes the plan follow.</summary>
    private async Task<RecoveryState> Finish(RecordFindings findings, IReadOnlyList<int> owners, SortedDictionary<int, Holdings> holdings)
    {
        // If another call has finished meanwhile, new handovers may have changed the shards while they were read.
        if (await _calls.Execute<bool>(0, findings).ConfigureAwait(false))
        {
            progress?.Report($"{Region}: returning the shards to service.");
            var assigned = await Task.WhenAll(holdings.Select(shard => Assign(shard.Key, shard.Value, owners))).ConfigureAwait(false);
            if (assigned.Contains(false))
                throw _calls.Unavailable("another recovery has changed the shards. Inspect the survivors again.");
        }

        progress?.Report($"{Region}: updating the plan.");
        var lastHandover = holdings.Values.Max(static held => held.Position.Last);
        var finish = new FinishRecovery(owners, lastHandover) { OnlyIfBegunAt = findings.OnlyIfBegunAt };
        var found = await _calls.Execute<RecoveryState>(0, finish).ConfigureAwait(false);
        await _calls.ReadPlan().ConfigureAwait(false);
        return found;
    }

    /// <summary>A recovered shard has a fork of its own. Any other shard needs one for the slices that it gains.</summary>
    private Task<bool> Assign(int shard, Holdings held, IReadOnlyList<int> owners)
    {
        var assignment = new AssignSlices(held.Position, owners);
        if (held.IsUnconfirmed || !owners.Zip(held.Owners).Any(slice => slice.First == shard && slice.Second != shard))
            return _calls.Execute<bool>(shard, assignment);
        var now = (coordinator.System.Scheduler.Now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        return _calls.Execute<bool>(shard, new AssignForkedSlices(assignment, Math.Max(now, 1)));
    }

    private RegionRecoveryReport Describe(RecoveryState found, SortedDictionary<int, RecoveryPlan> shards, RecoveryReport? first)
    {
        var lost = found.LostShards.Select(static shard => new ShardRecovery
        {
            Shard = shard,
            Outcome = ShardRecoveryOutcome.Lost,
            Detail = "No replica has survived. The shard was removed with its events, and other shards serve its slices.",
        });
        var kept = shards.Where(static shard => shard.Value.Source is not null).Select(shard => new ShardRecovery
        {
            Shard = shard.Key,
            Outcome = found.RecoveredShards.Contains(shard.Key) ? ShardRecoveryOutcome.Recovered : ShardRecoveryOutcome.Intact,
            RecoveredIndex = found.RecoveredShards.Contains(shard.Key) ? shard.Value.RecoveredIndex : 0,
            RecoveredTerm = found.RecoveredShards.Contains(shard.Key) ? shard.Value.RecoveredTerm : 0,
            Members = _calls.Plan.Find(shard.Key)?.Members ?? [],
        });
        return new RegionRecoveryReport
        {
            Region = Region,
            Coordinator = first,
            Shards = [.. kept.Concat(lost).OrderBy(static shard => shard.Shard)],
            UncomparedRegions = _uncompared,
            SlicesInDoubt = [.. found.Doubts.Index().Where(static doubt => doubt.Item > 0)
                .Select(doubt => new SliceInDoubt(doubt.Index, _calls.Plan.Slices[doubt.Index], (SliceDoubt)(doubt.Item - 1)))],
        };
    }

    private async Task MoveToThisSite(IReadOnlyDictionary<int, IReadOnlyList<MemberAddress>> members, RecoveryOptions options)
    {
        if (!_calls.Plan.IsRecovering)
        {
            await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
            await _calls.ReadPlan().ConfigureAwait(false);

            // Another call has finished meanwhile, so the members may have moved.
            if (_calls.Plan.IsFounded && !groups.Standby!.IsOfOtherSite(_calls.Plan))
                return;
        }

        var plan = _calls.Plan;

        // A site that was the primary before may have shards that start only with the plan.
        var absent = plan.Shards.Where(shard => !members.ContainsKey(shard.Number)
            && (plan.AddressesOf(shard).Any(groups.Standby!.IsOfOtherSite) || (shard.IsUnused && !plan.IsHandingOver(shard.Number))))
            .ToList();

        // Only its source knows whether the new shard of a split has slices.
        var splits = plan.Handovers.Where(open => !members.ContainsKey(open.To) && members.ContainsKey(open.From)).ToList();
        var withData = await ShardsWithData.Read(groups, plan with { Handovers = [.. splits] }, cancellationToken).ConfigureAwait(false);
        absent = [.. absent.Union(plan.Groups.Where(shard => splits.Exists(open => open.To == shard.Number)).Except(withData.Shards))];
        int[] lost = [.. absent.Intersect(withData.Shards).Select(static shard => shard.Number)];
        ThrowUnlessAccepted(options, [.. lost.Except(plan.AbandonedShards).Select(static shard => (shard, "has no replica at this site"))]);
        if (lost.Length > 0)
            await _calls.Execute<bool>(0, new RecordFindings([], []) { LostShards = lost, AbandonedShards = lost }).ConfigureAwait(false);

        // A lost shard stays in the plan until its slices have new owners.
        var placements = members.Concat(lost.Select(shard => KeyValuePair.Create(shard, groups.Standby!.MembersOf(shard))))
            .Where(group => plan.Find(group.Key)?.Members.ToHashSet().SetEquals(group.Value.Select(static one => one.Name)) != true)
            .OrderBy(static group => group.Key)
            .Select(static group => new ShardPlacement(
                group.Key, [.. group.Value.Select(static one => new RegionNode(one.Name, one.Address, ""))]));
        if (placements.ToArray() is [_, ..] changed)
            await _calls.Place(changed).ConfigureAwait(false);
        var adopt = new AdoptSite([.. groups.Standby!.UnlistedIn(plan)], [.. absent.Select(static shard => shard.Number).Except(lost)]);
        await _calls.Execute<bool>(0, adopt).ConfigureAwait(false);
        await _calls.ReadPlan().ConfigureAwait(false);
    }

    /// <summary>
    /// Stops a recovery that would leave a transaction partly applied. Runs while the recovered shards are out of service, so their clocks
    /// are those at which their logs have ended.
    /// </summary>
    private async Task CheckTransactions(SortedDictionary<int, Holdings> holdings, RecoveryOptions options)
    {
        var recovered = holdings.Where(static shard => shard.Value.IsUnconfirmed).Select(static shard => shard.Key).ToList();
        if (recovered.Count == 0)
            return;
        var audit = await TransactionAudit.Of(coordinator.System, ClocksOf(holdings), cancellationToken).ConfigureAwait(false);

        // The lost part may have held the first transaction with a region that only the nodes of the shards have started.
        var hosts = await Task.WhenAll(recovered.Select(shard => _calls.Query<Holdings>(shard, new GetHoldings()))).ConfigureAwait(false);
        var lost = RestoredPlan.ShardsOf(_calls.Plan).Select(static shard => shard.Number).Except(holdings.Keys).ToList();
        var own = new AuditFindings(audit.Losses(audit), audit.Obstacle) { Unread = audit.Unread };
        var findings = await new RestoreComparison(coordinator.System, groups, _calls.Plan, cancellationToken)
            .OnHosts(hosts.Select(static held => held.Host).OfType<ShardHost>(), own, lost)
            .ConfigureAwait(false);
        var losses = findings.Losses.Where(loss => loss.Region == Region && recovered.Contains(loss.Shard)).ToList();
        var unaccepted =
            (findings.Obstacle is null ? losses.Select(static loss => loss.Shard) : recovered).Except(options.AcceptLossOfShards).ToList();
        if (unaccepted.Count > 0)
        {
            var cause = audit.Obstacle is { } obstacle
                ? $"may leave transactions partly applied. {obstacle} Recover that region, and then this one again."
                : findings.Obstacle is { } remote
                ? $"may leave transactions partly applied. A node could not compare it with its other regions. {remote} Remove the cause, "
                    + "or call on a node that has started all regions."
                : $"would leave transactions partly applied: {string.Join("; ", losses)}. Restore a backup instead.";
            throw new SmrRejectedException(
                SmrRejection.InvalidChange,
                $"The recovery of the region \"{Region}\" has stopped, because it {cause} To go on and correct the aggregates yourself, "
                + $"recover again and name the shards {string.Join(", ", unaccepted.Order())} in "
                + $"RecoveryOptions.{nameof(RecoveryOptions.AcceptLossOfShards)}, or with the tool's --accept-loss-of.");
        }

        // Stopping here would block the recovery of two unrelated regions that have both lost their majority.
        _uncompared = findings.Unread;
        foreach (var other in _uncompared)
        {
            var warning = $"{Region}: the region \"{other}\" has not answered, so the two were not compared. If their first transaction "
                + "was in the lost part of a log, it is only partly applied. That is logged as an error when the region answers.";
            progress?.Report(warning);
            coordinator.System.Log.Warning("{0}", warning);
        }

        // The clock passes the lost stamps, so that no ticket is issued twice and the loss is not reported again.
        foreach (var loss in losses)
        {
            progress?.Report($"{Region}: {loss}. That loss was accepted.");
            await _calls.Execute<bool>(loss.Shard, new ConfirmTransactions(loss.Stamp)).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps a lost first transaction detectable. The other region may be silent now, or not be started on any node.</summary>
    private async Task RequireComparisons(SortedDictionary<int, Holdings> holdings, RecoveryOptions options)
    {
        var command = new AwaitComparison([.. ClocksOf(holdings).Partners]);
        await Task.WhenAll(
            from shard in holdings
            where shard.Value.IsUnconfirmed && !options.AcceptLossOfShards.Contains(shard.Key)
            select _calls.Execute<Holdings>(shard.Key, command)).ConfigureAwait(false);
    }

    private RegionClocks ClocksOf(SortedDictionary<int, Holdings> holdings) => new(
        Region, holdings.ToDictionary(static shard => shard.Key, static shard => shard.Value.Transactions ?? TransactionClock.Zero), []);
}
