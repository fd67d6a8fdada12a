using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Compares a region with the records of its purges, once after a node's start. Usually the plan shows that the region has all of them,
/// and nothing is sent. Otherwise the node holds the requests for those ids until it has erased the <see cref="RevivedAggregates"/>,
/// and an operator has decided on any <see cref="DoubtfulErasures"/>.
/// </summary>
/// <param name="smr">The node's extension.</param>
/// <param name="groups">The region's groups.</param>
/// <param name="metrics">Has the node's plan and its hold.</param>
/// <param name="region">The region's actor, which gets each new hold.</param>
internal sealed class StartComparison(Smr smr, RegionGroups groups, RegionMetrics metrics, IActorRef region)
{
    private const string WarningKind = "records of purges";

    // It runs while the node starts its replicas. A directory that answers later is compared while the region serves.
    private static readonly TimeSpan MaxWaitForRecords = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TurnLength = TimeSpan.FromSeconds(20);

    private readonly TaskClock _clock = new(smr.System);
    private readonly ILoggingAdapter _log = Logging.GetLogger(smr.System, typeof(StartComparison));

    private RegionSettings Settings => groups.Settings;

    private RegionPlan Plan => metrics.OfNode.Plan;

    private bool IsRunning => !smr.System.WhenTerminated.IsCompleted;

    private bool IsReady => Plan is { IsFounded: true, AwaitsErasures: false, IsRecovering: false } && groups.Site.TakesCommands
        && RegionExtension.Of(smr.System).Find(Settings.Name) is not null;

    public async Task Run(ErasureRecords records)
    {
        _ = RecordStart();
        var recorded = await Read(records).ConfigureAwait(false);
        Apply(Settings.RestorePurged ? PurgedIdHold.None : new PurgedIdHold(recorded));
        var newest = NewestOf(recorded);
        while (IsRunning && Plan.PurgedUpTo < newest)
        {
            // A standby cannot erase, and follows the primary's erasures.
            if (groups.Site.Role == SiteRole.Standby)
                Apply(PurgedIdHold.None);
            var isReady = IsReady;
            var compared = isReady ? await TryCompare(recorded).ConfigureAwait(false) : null;
            if (compared is null)
            {
                await _clock.Delay(isReady ? RetryInterval : PollInterval).ConfigureAwait(false);
                continue;
            }

            if (compared.Doubtful is not { } doubtful)
                break;
            recorded = await AwaitOperator(records, recorded, doubtful).ConfigureAwait(false);
            newest = NewestOf(recorded);
        }

        Apply(PurgedIdHold.None);
        Warn(null);
    }

    private static long NewestOf(List<RecordedErasure> recorded) => recorded.Select(static erasure => erasure.Stamp).DefaultIfEmpty().Max();

    /// <summary>Records the node's start as soon as group 0 can store it. That needs no directory, and may follow an upgrade.</summary>
    private async Task RecordStart()
    {
        while (IsRunning)
        {
            TimeSpan wait;
            try
            {
                if (IsReady && (await StorageHistory.Record(NewScope(), Plan, groups.StartedAt).ConfigureAwait(false)).Starts.Count > 0)
                    return;
                wait = IsReady || groups.Site.Role == SiteRole.Standby ? ReadInterval : PollInterval;
            }
            catch (Exception failure) when (RepeatedErasures.IsExpected(failure))
            {
                wait = RetryInterval;
            }

            await _clock.Delay(wait).ConfigureAwait(false);
        }
    }

    /// <summary>Holds the doubtful ids, and returns the records once another comparison may have another result.</summary>
    private async Task<List<RecordedErasure>> AwaitOperator(ErasureRecords records, List<RecordedErasure> known, DoubtfulErasures doubtful)
    {
        var hold = new PurgedIdHold(doubtful.Erasures) { Reason = doubtful.Describe() };
        Apply(hold);
        Warn(hold.Reason);
        while (IsRunning && Plan.PurgedUpTo < hold.Newest)
        {
            await _clock.Delay(ReadInterval).ConfigureAwait(false);
            try
            {
                var recorded = await records.Read(smr.System, restoreFrom: "").ConfigureAwait(false);
                if (!recorded.SequenceEqual(known) || await records.Has(smr.System, doubtful.Confirmation).ConfigureAwait(false))
                    return recorded;
            }
            catch (Exception failure) when (RepeatedErasures.IsExpected(failure))
            {
                Warn($"{hold.Reason} {failure.Message}");
            }
        }

        return known;
    }

    private async Task<List<RecordedErasure>> Read(ErasureRecords records)
    {
        while (IsRunning)
        {
            try
            {
                var read = records.Read(smr.System, restoreFrom: "");
                if (await Task.WhenAny(read, _clock.Delay(MaxWaitForRecords)).ConfigureAwait(false) != read)
                    Apply(PurgedIdHold.None);
                var recorded = await read.ConfigureAwait(false);
                Warn(null);
                return recorded;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                Apply(PurgedIdHold.None);
                Warn(
                    $"The region \"{Settings.Name}\" cannot tell whether purged aggregates have come back with older storage, and serves "
                    + $"meanwhile. Make the files {Settings.Name}.erased-* in \"{records.Directory}\" readable. {failure.Message}");
            }

            await _clock.Delay(ReadInterval).ConfigureAwait(false);
        }

        return [];
    }

    private PurgeScope NewScope() => new(smr, Settings.Name, CancellationToken.None);

    /// <summary>Returns null after a failure.</summary>
    private async Task<RevivedAggregates?> TryCompare(List<RecordedErasure> recorded)
    {
        var scope = NewScope();
        try
        {
            var plan = await scope.Plan().ConfigureAwait(false);
            var history = await StorageHistory.Record(scope, plan, groups.StartedAt).ConfigureAwait(false);
            var revived = new RevivedAggregates(scope, recorded, history);
            await revived.Erase(plan).ConfigureAwait(false);
            if (revived.Doubtful is null)
                _ = Finish(scope, revived, revived.CheckedUpTo);
            return revived;
        }
        catch (Exception failure) when (RepeatedErasures.IsExpected(failure))
        {
            Warn($"The region \"{Settings.Name}\" cannot check yet whether purged aggregates have come back: {failure.Message}");
            return null;
        }
    }

    /// <summary>A failure leaves the records unsettled, so the next start or purge continues.</summary>
    private async Task Finish(PurgeScope scope, RevivedAggregates revived, long newest)
    {
        IReadOnlyList<string> obstacles;
        try
        {
            obstacles = await CompletePurge(scope, revived, newest).ConfigureAwait(false);
            if (obstacles.Count == 0)
                await RevivedAggregates.Settle(scope, newest).ConfigureAwait(false);
        }
        catch (Exception failure) when (RepeatedErasures.IsExpected(failure))
        {
            obstacles = [failure.Message];
        }

        if (obstacles.Count > 0 && IsRunning)
            _log.Warning("Region {0} may keep purged aggregates in its files. Call Purge. {1}", Settings.Name, string.Join(' ', obstacles));
    }

    /// <summary>Returns what remains in the files. The nodes take turns, because concurrent purges obstruct each other.</summary>
    private async Task<IReadOnlyList<string>> CompletePurge(PurgeScope scope, RevivedAggregates revived, long newest)
    {
        var purger = new Purger(scope) { Repeats = (_, listed) => revived.Covers(listed) };
        if (!await HasWork().ConfigureAwait(false))
            return [];
        await _clock.Delay(TurnLength * Plan.Nodes.TakeWhile(node => node.Name != metrics.OfNode.Node).Count()).ConfigureAwait(false);
        var isDone = Plan.PurgedUpTo >= newest || !await HasWork().ConfigureAwait(false);
        return isDone ? [] : (await purger.Run().ConfigureAwait(false)).Remaining;

        async Task<bool> HasWork() =>
            Array.Exists(await purger.ListErasures().ConfigureAwait(false), static shard => shard.Page.Items.Count > 0);
    }

    private void Apply(PurgedIdHold hold)
    {
        if (metrics.PurgedIds == hold)
            return;
        metrics.PurgedIds = hold;
        region.Tell(hold, ActorRefs.NoSender);
    }

    private void Warn(string? text)
    {
        if (NodeWarnings.Of(smr.System).Set(WarningOwner.Region(Settings.Name), WarningKind, text) && text is not null && IsRunning)
            _log.Warning("{0}", text);
    }
}
