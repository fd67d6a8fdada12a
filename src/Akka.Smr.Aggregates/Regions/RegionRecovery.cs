using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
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
/// <item>Older copies of slices are discarded, open batches are decided, and lost slices start empty.</item>
/// <item>The recovered shards return to service, and the plan adopts what the shards hold.</item>
/// </list>
/// </remarks>
internal sealed class RegionRecovery(
    SmrClient coordinator, RegionGroups groups, IProgress<string>? progress, CancellationToken cancellationToken)
{
    // Each pass ends one kind of disagreement. More are needed only while a handover from before the recovery is still making requests.
    private const int MaxPasses = 32;

    private readonly RecoveryCalls _calls = new(coordinator, groups, cancellationToken);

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
        var shards = await Task.WhenAll(plan.Groups.Skip(1).Select(async group => new ShardRecoveryPlan(
            group.Number,
            await _calls.ClientOf(group.Number, []).InspectSurvivors(addresses, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        shards = [.. shards.Where(shard => shard.Plan.Source is not null || !plan.Find(shard.Shard)!.IsUnused)];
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
        var recoverer = new ShardRecoverer(_calls, await Begin().ConfigureAwait(false), progress, cancellationToken);
        var holdings = new SortedDictionary<int, Holdings>();
        for (int[] shards = [.. _calls.Plan.Groups.Skip(1).Select(static group => group.Number)]; shards.Length > 0;)
        {
            await recoverer.Recover(shards).ConfigureAwait(false);
            holdings = await Read(recoverer.Shards.Where(static shard => shard.Value.Source is not null).Select(static shard => shard.Key))
                .ConfigureAwait(false);

            // Only the source of a split may know the shard that the split has created.
            shards = [.. holdings.Values.SelectMany(static held => held.Owners.Append(held.OutgoingSlices.Count > 0 ? held.OutgoingTo : 0))
                .Distinct().Where(shard => shard > 0 && !recoverer.Shards.ContainsKey(shard)).Order()];
        }

        progress?.Report($"{Region}: reconciling the plan with the slices that the shards hold.");
        var finish = await Reconcile(holdings).ConfigureAwait(false);
        var before = _calls.Plan;
        var found = await _calls.Execute<RecoveryState>(0, finish).ConfigureAwait(false);
        return new RegionRecoveryReport
        {
            Region = Region,
            Coordinator = first,
            Shards = [.. recoverer.Shards.Where(shard => shard.Value.Source is not null || before.Find(shard.Key) is { IsUnused: false })
                .Select(shard => Describe(shard.Key, shard.Value, found.RecoveredShards.Contains(shard.Key)))],
            SlicesInDoubt = [.. found.Doubts.Index().Where(static doubt => doubt.Item > 0)
                .Select(doubt => new SliceInDoubt(doubt.Index, finish.Slices[doubt.Index], (SliceDoubt)(doubt.Item - 1)))],
        };
    }

    private static IEnumerable<string> WarningsOf(RecoveryPlan first, ShardRecoveryPlan[] shards, bool isInterrupted)
    {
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
            yield return $"No replica with data has answered for these shards, which stay out of service: {string.Join(", ", lost)}.";
        }

        if (shards.Any(static shard => shard.Plan is { MayLoseCommands: true, Source: not null }))
            yield return "A shard that loses the end of its log also loses the slices that it received there, with all their aggregates.";
    }

    private async Task<bool> HasUnconfirmed(ShardRecoveryPlan[] shards)
    {
        var recovered = shards.Where(static shard => shard.Plan is { NeedsRecovery: false, RecoveredIndex: > 0 });
        var holdings = await Read(recovered.Select(static shard => shard.Shard)).ConfigureAwait(false);
        return holdings.Values.Any(static held => held.IsUnconfirmed);
    }

    /// <summary>Stops all moves and handovers, and returns the nodes that are running.</summary>
    private async Task<IReadOnlyList<RegionNode>> Begin()
    {
        progress?.Report($"{Region}: waiting for the heartbeats of the nodes that are running.");
        var begun = await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
        await _calls.ReadPlan().ConfigureAwait(false);
        for (var end = _calls.Now + _calls.Patience; _calls.Now < end && !(_calls.Plan.IsFounded && _calls.Plan.Nodes.All(IsLive));)
            await _calls.AwaitPlan().ConfigureAwait(false);
        return _calls.Plan.IsFounded
            ? [.. _calls.Plan.Nodes.Where(IsLive)]
            : throw _calls.Unavailable("the surviving log of group 0 ends before the region had started. Start its initial nodes.");

        bool IsLive(RegionNode node) => node.HeardAt > begun.BegunAt;
    }

    private async Task<SortedDictionary<int, Holdings>> Read(IEnumerable<int> shards) => new((await Task.WhenAll(shards.Select(
        async shard => KeyValuePair.Create(shard, await _calls.Query<Holdings>(shard, new GetHoldings()).ConfigureAwait(false))))
        .ConfigureAwait(false)).ToDictionary());

    /// <summary>Changes the shards until each slice has one owner and all are in service, and returns the result for the plan.</summary>
    private async Task<FinishRecovery> Reconcile(SortedDictionary<int, Holdings> holdings)
    {
        for (var pass = 0; pass < MaxPasses; pass++)
        {
            // The shards are read at different times. If none has moved between two readings, they all held this at one time.
            var earlier = holdings;
            holdings = await Read(holdings.Keys).ConfigureAwait(false);
            if (holdings.Any(pair => pair.Value.Position != earlier[pair.Key].Position))
                continue;

            var slices = new SliceReconciliation(_calls.Plan.Slices, holdings);
            int[] recovered = [.. holdings.Where(static pair => pair.Value.IsUnconfirmed).Select(static pair => pair.Key)];
            if (recovered.Length > 0 || slices.Doubts.Count > 0)
                await _calls.Execute<bool>(0, new RecordFindings(recovered, slices.Doubts)).ConfigureAwait(false);

            // Older copies go first, because deciding a batch changes the evidence of which copy is the later one.
            if (slices.WithOlderCopies.Count > 0)
                await Assign(slices.WithOlderCopies, isFinal: false).ConfigureAwait(false);
            else if (holdings.Where(static pair => pair.Value.Position.Outgoing is not null).ToList() is [_, ..] sources)
                await Task.WhenAll(sources.Select(source => Decide(source.Key, holdings))).ConfigureAwait(false);
            else if (Array.TrueForAll(await Assign(slices.ToConfirm, isFinal: true).ConfigureAwait(false), static isDone => isDone))
                return new FinishRecovery(slices.Owners, holdings.Values.Select(LastHandoverOf).DefaultIfEmpty().Max());

            Task<bool[]> Assign(IEnumerable<int> shards, bool isFinal) => Task.WhenAll(
                shards.Select(shard => _calls.Execute<bool>(shard, new AssignSlices(holdings[shard].Position, slices.Owners, isFinal))));
        }

        throw _calls.Unavailable("slices keep moving between the shards. Recover again.");

        static long LastHandoverOf(Holdings held) => Math.Max(held.Position.Closed, held.Position.Decided.Handover);
    }

    /// <summary>Ends a shard's open batch as a handover would: the target refuses it, unless it has accepted it already.</summary>
    private async Task Decide(int source, SortedDictionary<int, Holdings> holdings)
    {
        const string Reason = "The region is being recovered.";
        var (held, batch) = (holdings[source], holdings[source].Position.Outgoing!.Value);
        var ack = holdings.ContainsKey(held.OutgoingTo)
            ? await _calls.Execute<TransferAck>(held.OutgoingTo, new RejectTransferBatch(batch, Reason)).ConfigureAwait(false)
            : null;
        var decision = ack?.Decision is { } decided && decided.Batch == batch ? decided : new TransferDecision(batch, Reason, 0);
        var handover = new RegionHandover(batch.Handover, source, held.OutgoingTo, held.OutgoingSlices);
        await _calls.Execute<HandoverProgress>(source, new AdvanceHandover(handover, decision, MaxSlices: null)).ConfigureAwait(false);
    }

    private ShardRecovery Describe(int shard, RecoveryPlan plan, bool isRecovered) => new()
    {
        Shard = shard,
        Outcome = plan.Source is null ? ShardRecoveryOutcome.Lost
            : isRecovered ? ShardRecoveryOutcome.Recovered
            : ShardRecoveryOutcome.Intact,
        RecoveredIndex = isRecovered ? plan.RecoveredIndex : 0,
        Members = _calls.Plan.Find(shard)?.Members ?? [],
        Detail = plan.Source is null ? plan.Obstacle : null,
    };
}
