using System.Collections.Concurrent;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Events;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Events.Order;

/// <summary>
/// Finds bounds for one ordered reader, one round at a time. A round asks any replica of each shard, and then closes a stamp in the shards
/// that lag. Rounds run only while an event waits, so idle shards quiesce.
/// </summary>
internal sealed class BoundSurvey(Smr smr, IReadOnlyList<string> regions, ReaderBacklog backlog, CancellationToken cancellation)
{
    // Slices that move during a round need another pass.
    private const int MaxPasses = 4;

    // A reader that is behind closes a current stamp, so that it needs no round for each page.
    private const long MaxQuietTicks = TimeSpan.TicksPerSecond;

    // This limits a reader to 250 log entries a second, in all shards together.
    private static readonly TimeSpan PausePerShard = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(8);

    private readonly TaskClock _clock = new(smr.System);
    private readonly ShardCalls[] _regions = [.. regions.Select(region => new ShardCalls(smr, region, cancellation))];
    private readonly ConcurrentBag<string> _failed = [];
    private TimeSpan _timeout = FirstTimeout;
    private TimeSpan _nextRoundAt;
    private int _closedShards;
    private volatile bool _mustNotWait;

    /// <summary>
    /// For a history: the size of a shard's unarchived events from which an unavailable shard no longer holds back the others, whose
    /// commands would soon be rejected. Null to wait in any case.
    /// </summary>
    public long? MaxUnarchivedBytes { get; init; }

    /// <summary>Returns a bound that covers a stamp, unless a shard is unavailable. The backlog then names that shard.</summary>
    public async Task<OrderBound> Reach(long stamp)
    {
        if (_nextRoundAt - _clock.Now is { Ticks: > 0 } pause)
            await _clock.Delay(pause, cancellation).ConfigureAwait(false);
        var (startedAt, utcTicks) = (_clock.Now, smr.System.Scheduler.Now.UtcTicks);
        _failed.Clear();
        _closedShards = 0;
        _mustNotWait = false;
        var bounds = await Task.WhenAll(_regions.Select(Read)).ConfigureAwait(false);
        var newest = Math.Max(stamp, bounds.Max(static region => region.Greatest));
        var needed = Math.Max(stamp, newest - MaxQuietTicks);
        await Task.WhenAll(_regions.Select((region, number) => Raise(region, bounds[number], needed, newest))).ConfigureAwait(false);

        var bound = OrderBound.Of(bounds);
        var hasFailed = bound.Stamp < stamp;
        _timeout = hasFailed ? TimeSpan.FromTicks(Math.Min(2 * _timeout.Ticks, MaxTimeout.Ticks)) : FirstTimeout;
        _nextRoundAt = hasFailed ? _clock.Now + PauseAfterFailure : startedAt + (Math.Max(1, _closedShards) * PausePerShard);
        backlog.SetStalled(hasFailed && !_mustNotWait ? [.. _failed.Distinct()] : [], utcTicks);
        return hasFailed && _mustNotWait ? OrderBound.Unlimited : bound;
    }

    /// <summary>Names the feeds for which the reader waits in the backlog. Returns false if there are none.</summary>
    public bool ReportUnread(IEnumerable<(int Region, int Shard)> feeds)
    {
        List<string> groups = [.. feeds.Select(feed => RegionGroups.NameOf(regions[feed.Region], feed.Shard))];
        backlog.SetUnread(groups, smr.System.Scheduler.Now.UtcTicks);
        return groups.Count > 0;
    }

    private static List<int> FirstOfEachShard(ShardCalls region, IEnumerable<int> slices) =>
        region.ByShard(slices, static slice => slice).ConvertAll(static ofShard => ofShard[0]);

    private async Task<SliceBounds> Read(ShardCalls region)
    {
        var bounds = new SliceBounds();
        var asked = FirstOfEachShard(region, Enumerable.Range(0, Slices.Count)).Select(slice => Ask(region, slice, ReadConsistency.Local));
        foreach (var reply in (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<ShardStamp>())
            bounds.Add(reply);
        return bounds;
    }

    /// <summary>Closes the newest stamp in the shards that have not closed the needed one.</summary>
    private async Task Raise(ShardCalls region, SliceBounds bounds, long needed, long newest)
    {
        for (var pass = 0; pass < MaxPasses && FirstOfEachShard(region, bounds.Below(needed)) is [_, ..] slices; pass++)
        {
            Interlocked.Add(ref _closedShards, slices.Count);
            var replies = await Task.WhenAll(slices.Select(slice => Close(region, slice, newest))).ConfigureAwait(false);
            foreach (var reply in replies.OfType<ShardStamp>())
                bounds.Add(reply);
            if (Array.Exists(replies, static reply => reply is null))
                return;
        }
    }

    /// <summary>Returns null after a failure, and if the leader still keeps its shard below the level at which it stamps events.</summary>
    private async Task<ShardStamp?> Close(ShardCalls region, int slice, long stamp)
    {
        var close = ProxyApi.Idempotent(new CloseStamp(slice, stamp, IsIssued: true) { IsForOrder = true });
        var reply = await Send(region, slice, close).ConfigureAwait(false);
        if (reply is { FeedEnds: null })
            reply = await Ask(region, slice, ReadConsistency.Linearizable).ConfigureAwait(false);
        if (reply is not { FeedEnds: null })
            return reply;
        _failed.Add(region.GroupOf(slice));
        return null;
    }

    private Task<ShardStamp?> Ask(ShardCalls region, int slice, ReadConsistency consistency) =>
        Send(region, slice, new SmrQuery(new GetStamp(slice, regions) { IsForOrder = true }, consistency));

    private async Task<ShardStamp?> Send(ShardCalls region, int slice, object request)
    {
        var reply = (await region.Send<ShardStamp>(slice, request, _timeout).ConfigureAwait(false)).Value;
        if (reply is null)
            _failed.Add(region.GroupOf(slice));
        else if (reply.UnarchivedBytes >= MaxUnarchivedBytes)
            _mustNotWait = true;
        return reply;
    }
}
