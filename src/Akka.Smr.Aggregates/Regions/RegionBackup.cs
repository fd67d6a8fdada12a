using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Backs up a region as if all its groups had crashed at the same moment. Handovers survive such a crash, so they need not be stopped: the
/// restored region continues them. The plan at that moment is known because it has the same version before and after the cut.
/// </summary>
internal sealed class RegionBackup(SmrClient coordinator, RegionGroups groups) : IBackupRegion
{
    // The shards may disagree about their slices until then, and a timer that fires in a shard that is out of service is lost.
    private const string Unfinished = "A recovery has not finished. Inspect the survivors and recover the region first. If a switch-over "
        + "or promotion has stopped the region, repeating that call also returns it to service.";

    public string History => groups.Settings.History;

    public SmrClient Coordinator => coordinator;

    public IEnumerable<IReadOnlyList<string>> PlannedMembers =>
        groups.Site.HasCopies ? [groups.AtThisSite(0, [])]
        : groups.Addresses.OfGroupsInUse.DefaultIfEmpty([.. groups.Settings.CoordinatorMembers.Select(static member => member.Address)]);

    private string Region => groups.Settings.Name;

    public async Task<BackupScope> Describe(CancellationToken cancellationToken)
    {
        var plan = await ReadPlan("back up", cancellationToken).ConfigureAwait(false);
        if (plan.AwaitsErasures)
            throw Rejected("back up", RestoreGate.Describe(Region));

        // The rows are read before the cut, so a restored subscriber repeats events, and omits none.
        var subscribers = await SubscriberBackup.Read(coordinator, cancellationToken).ConfigureAwait(false);
        return new BackupScope(RestoredPlan.Save(plan with { SavedSubscribers = subscribers }), ShardsOf(plan), async () =>
        {
            if ((await ReadPlan("back up", cancellationToken).ConfigureAwait(false)).Version != plan.Version)
                throw Rejected("back up", "Its plan changed during each attempt. Try again, or pause rebalancing first.");
            var clocks = await RegionClocks.Read(groups, plan, cancellationToken).ConfigureAwait(false);
            return new BackupPartners([.. clocks.Partners], clocks.Histories, [.. clocks.CalledRegions], [.. clocks.CallingActors]);
        })
        {
            Nodes = [.. plan.Nodes.Where(static node => !node.IsAddressWithheld).Select(static node => node.Address).Where(MayAsk)],
        };

        // In a clone, an unconfirmed address may belong to the source.
        bool MayAsk(string address) => !plan.HasMovedNodes || groups.Addresses.MayUse(address);
    }

    /// <summary>Resumes the timers and effects of all shards, and then the splits and merges.</summary>
    /// <param name="acceptsPartialTransactions">True to resume although transactions or calls are partly applied.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<SmrResult<bool>> Resume(bool acceptsPartialTransactions, CancellationToken cancellationToken)
    {
        RegionPlan plan;
        Dictionary<string, SmrResult<bool>> unrecorded;
        try
        {
            plan = await ReadPlan("resume", cancellationToken).ConfigureAwait(false);
            unrecorded = await RecordRestoredShards(plan, cancellationToken).ConfigureAwait(false);
            if (plan.IsSuspended || acceptsPartialTransactions)
                await VerifyTransactions(plan, acceptsPartialTransactions, cancellationToken).ConfigureAwait(false);
            await WaitForErasures(plan, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected)
        {
            return new SmrResult<bool> { Outcome = SmrOutcome.Rejected, Rejection = rejected.Reason, Detail = rejected.Message };
        }
        catch (OperationCanceledException canceled)
        {
            return new SmrResult<bool> { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = canceled.Message };
        }

        var shards = ShardsOf(plan);
        var results = await Task.WhenAll(shards.Select(
                shard => unrecorded.TryGetValue(shard.Group, out var reason) ? Task.FromResult(reason) : Resume(shard, cancellationToken)))
            .ConfigureAwait(false);
        if (Array.FindIndex(results, static result => !result.IsDone) is >= 0 and var failed)
            return results[failed] with { Detail = $"{shards[failed].Group} has not resumed, so call again. {results[failed].Detail}" };
        return plan.IsSuspended
            ? await coordinator.Execute<bool>(new ShardsResumed(), cancellationToken).ConfigureAwait(false)
            : results[0];
    }

    /// <summary>The effects of a purged aggregate must not resume. Its erasure may have waited for the comparison of the regions.</summary>
    private async Task WaitForErasures(RegionPlan plan, CancellationToken cancellationToken)
    {
        var clock = new TaskClock(coordinator.System);
        for (var started = clock.Now; plan.AwaitsErasures; plan = await ReadPlan("resume", cancellationToken).ConfigureAwait(false))
        {
            if (clock.Now - started >= groups.Settings.Group.RequestTimeout)
                throw Rejected("resume", $"Call again later. {RestoreGate.Describe(Region)}");
            await clock.Delay(groups.Settings.Group.RetryInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for the shard with a query first, because a change that is sent before its replicas exist is not repeated.</summary>
    private static async Task<SmrResult<bool>> Resume(SmrClient shard, CancellationToken cancellationToken)
    {
        var probe = await Probe(shard, cancellationToken).ConfigureAwait(false);
        if (probe.Value is { IsUnconfirmed: true })
            return new SmrResult<bool> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.Unavailable, Detail = Unfinished };
        return probe.IsDone ? await shard.ResumeAfterRestore(cancellationToken).ConfigureAwait(false) : FailureOf(probe);
    }

    private static Task<SmrResult<Holdings>> Probe(SmrClient shard, CancellationToken cancellationToken) =>
        shard.Query<Holdings>(new GetHoldings(), ReadConsistency.Linearizable, cancellationToken);

    private static SmrResult<bool> FailureOf(SmrResult<Holdings> probe) =>
        new() { Outcome = probe.Outcome, Rejection = probe.Rejection, Unknown = probe.Unknown, Detail = probe.Detail };

    /// <summary>
    /// Makes the plan record the restored shards that it lacks. Wiped members would restore such a shard again, and repeat its timers and
    /// effects. Returns the failure for each shard that still has no record, by its group's name.
    /// </summary>
    private async Task<Dictionary<string, SmrResult<bool>>> RecordRestoredShards(RegionPlan plan, CancellationToken cancellationToken)
    {
        var numbers = RestoredPlan.ShardsOf(plan).Where(shard => shard.IsRestored && BootstrapRecords.AwaitsRecord(plan, shard))
            .Select(static shard => shard.Number).ToList();
        var probes = await Task.WhenAll(numbers.Select(number => Probe(groups.ClientOf(number, plan), cancellationToken)))
            .ConfigureAwait(false);
        var failures = numbers.Zip(probes).Where(static shard => !shard.Second.IsDone)
            .ToDictionary(shard => groups.NameOf(shard.First), static shard => FailureOf(shard.Second));
        var answered = numbers.Where((_, index) => probes[index].IsDone).ToList();
        if (answered.Count == 0)
            return failures;
        var recorded = await coordinator.Execute<bool>(new RecordBootstraps(answered), cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return recorded.IsDone
            ? failures
            : throw Rejected("resume", $"Its plan has not recorded that the shards are restored, so call again. {recorded.Detail}");
    }

    private List<SmrClient> ShardsOf(RegionPlan plan) =>
        [.. RestoredPlan.ShardsOf(plan).Select(shard => groups.ClientOf(shard.Number, plan))];

    private async Task<RegionPlan> ReadPlan(string purpose, CancellationToken cancellationToken)
    {
        var query = new SmrQuery(new ShowPlan(), ReadConsistency.Linearizable);
        var result = await PlanRequest.Ask<RegionPlan>(coordinator, query, MessageKind.Query, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotPrimary })
            throw new SmrRejectedException(result.Rejection, $"Cannot {purpose} the region \"{groups.Settings.Name}\". {result.Detail}");
        if (result is not { IsDone: true, Value: { IsFounded: true } plan })
            throw Rejected(purpose, result.IsDone ? "It has not started yet." : $"Its plan cannot be read. {result.Detail}");
        return plan.IsRecovering ? throw Rejected(purpose, Unfinished) : plan;
    }

    private SmrRejectedException Rejected(string purpose, string cause) =>
        new(SmrRejection.Unavailable, $"Cannot {purpose} the region \"{groups.Settings.Name}\". {cause}");

    /// <summary>
    /// Compares a restored region with the others, and lets it take part in transactions. Throws if one of those, or a call, is
    /// partly applied.
    /// </summary>
    private async Task VerifyTransactions(RegionPlan plan, bool acceptsLoss, CancellationToken cancellationToken)
    {
        var comparison = new RestoreComparison(coordinator.System, groups, plan, cancellationToken);
        var (own, findings) = await comparison.WithAllRegions().ConfigureAwait(false);
        if (findings.Problem() is { } problem)
            RejectOrWarn(problem, RestoreComparison.Remedy(Region));
        var calls = await CallComparison.ForResume(coordinator.System, plan, own, findings, cancellationToken).ConfigureAwait(false);
        if (calls.Problem is { } ofCalls)
            RejectOrWarn(ofCalls, CallComparison.Remedy(Region));
        await comparison.Confirm(own, findings with { LostCalls = calls.Lost }).ConfigureAwait(false);

        void RejectOrWarn(string cause, string remedy)
        {
            if (!acceptsLoss)
                throw Rejected("resume", $"{cause} {remedy}");
            Logging.GetLogger(coordinator.System, typeof(RegionBackup)).Warning("Region {0} resumes, as requested. {1}", Region, cause);
        }
    }
}
