using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Erases and purges in a restored region what a purge had removed after its backup, and then lets the region serve. The nodes take turns,
/// in case one lacks the records or fails. Any number of them may run at once, because the shards ignore a late erasure.
/// </summary>
internal sealed class RepeatedErasures(Smr smr, RegionSettings settings)
{
    private const int ErasuresAtOnce = 64;

    private static readonly TimeSpan TurnLength = TimeSpan.FromSeconds(20);

    // The events and states are gone before this wait. A member that is down must not keep the region from serving.
    private static readonly TimeSpan MaxWaitForFiles = TimeSpan.FromMinutes(1);

    private readonly TaskClock _clock = new(smr.System);
    private readonly ILoggingAdapter _log = Logging.GetLogger(smr.System, typeof(RepeatedErasures));
    private TimeSpan? _dueAt;
    private Task _attempt = Task.CompletedTask;
    private string? _logged;

    /// <summary>Starts an attempt if the plan waits for one, and it is this node's turn.</summary>
    public void StartIfDue(RegionPlan plan)
    {
        if (plan is not { IsFounded: true, AwaitsErasures: true } || !_attempt.IsCompleted)
            return;
        _dueAt ??= _clock.Now + (TurnLength * plan.Nodes.TakeWhile(node => node.Name != settings.NodeName).Count());
        if (_clock.Now >= _dueAt)
            _attempt = Attempt();
    }

    private async Task Attempt()
    {
        try
        {
            var region = new PurgeScope(smr, settings.Name, CancellationToken.None);
            if (!settings.RestorePurged)
                await Repeat(region).ConfigureAwait(false);

            // From here on, a repeated erasure could hit an aggregate that has reused its id.
            var plan = await region.Plan().ConfigureAwait(false);
            var shards = RestoredPlan.ShardsOf(plan).Select(shard => region.Groups.ClientOf(shard.Number, plan));
            await Task.WhenAll(shards.Select(shard => region.Execute<bool>(shard, new ErasuresRepeated()))).ConfigureAwait(false);
            await region.Execute<bool>(region.Coordinator, new ErasuresRepeated()).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            if (failure.Message != _logged)
                _log.Warning("Region {0} cannot repeat its erasures yet, and does not serve: {1}", settings.Name, failure.Message);
            _logged = failure.Message;
        }
    }

    private async Task Repeat(PurgeScope region)
    {
        var records = new ErasureRecords(settings.Name, settings.Group.Backup);
        var recorded = (await records.Read(smr.System, settings.RestoreFrom).ConfigureAwait(false))
            .Select(static erasure => new RecordedErasure(erasure.Id, erasure.Stamp)).ToHashSet();
        if (recorded.Count == 0)
            throw new IOException($"Another node has found records of erasures, which \"{records.Directory}\" lacks. Copy them there.");
        var shards = await ShardErasures.Read(region).ConfigureAwait(false);

        // Another node has ended the repetition, and may not have told group 0.
        if (Array.Exists(shards, static shard => shard.Page.Restored is null))
            return;
        var done = shards.SelectMany(static shard => shard.Page.Items.Where(erasure => IsNew(shard, erasure)));
        var lost = recorded.Where(erasure => ShardErasures.IsAfterBackup(erasure, shards)).Select(static erasure => erasure.Id)
            .Except(done.Select(static erasure => erasure.Id)).Order(StringComparer.Ordinal).ToList();
        var command = new EraseAggregate { IsRepeated = true, IsOfUsedId = true };
        foreach (var ids in lost.Chunk(ErasuresAtOnce))
            await Task.WhenAll(ids.Select(id => EraseCall.Send(smr, settings.Name, id, command, default))).ConfigureAwait(false);
        await Purge(region, (shard, erasure) => IsNew(shard, erasure) || recorded.Contains(new(erasure.Id, erasure.Stamp)))
            .ConfigureAwait(false);
        await RevivedAggregates.Settle(region, recorded.Max(static erasure => erasure.Stamp)).ConfigureAwait(false);

        static bool IsNew(ShardErasures shard, ListedErasure erasure) => erasure.Stamp > shard.Page.Restored?.Stamp;
    }

    private async Task Purge(PurgeScope region, Func<ShardErasures, ListedErasure, bool> repeats)
    {
        var purger = new Purger(region) { Repeats = repeats, AwaitsReaders = false };
        var lists = await purger.ListErasures().ConfigureAwait(false);
        var count = lists.Sum(static shard => shard.Page.Items.Count);
        if (count == 0)
            return;
        var findings = new PurgeFindings();
        await new FeedPurge(region, findings) { AwaitsReaders = false }.Run(lists).ConfigureAwait(false);
        if (findings.FirstRemaining is { } obstacle)
            throw new SmrRejectedException(SmrRejection.Unavailable, obstacle);
        _log.Info("Region {0} has erased {1} aggregates again that were purged after its backup.", settings.Name, count);
        await Task.WhenAny(PurgeCopies(purger), _clock.Delay(MaxWaitForFiles)).ConfigureAwait(false);
    }

    private async Task PurgeCopies(Purger purger)
    {
        string obstacles;
        try
        {
            obstacles = string.Join(' ', (await purger.Run().ConfigureAwait(false)).Remaining);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            obstacles = failure.Message;
        }

        if (obstacles.Length > 0)
            _log.Warning("Region {0} may keep restored copies of purged aggregates in its files. Call Purge. {1}", settings.Name, obstacles);
    }

    public static bool IsExpected(Exception failure) => failure is AkkaException or IOException or UnauthorizedAccessException
        or InvalidDataException or InvalidOperationException or OperationCanceledException;
}
