using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Periodically measures the shards of which this node is the preferred leader, and reports to the coordinator group. It queries the
/// nearest replica, so no quiesced group wakes up.
/// </summary>
internal sealed class ShardStatsCollector(IActorRef region, RegionSettings settings, Func<int, IActorRef> shardOf, IActorRef coordinator)
{
    private readonly List<ShardLoad> _loads = [];
    private Dictionary<int, ShardStats> _previous = [];
    private Dictionary<int, ShardStats> _samples = [];
    private TimeSpan _startedAt;
    private TimeSpan _interval;
    private int _pendingReplies;
    private RegionPlan _plan = new();

    // No shard can split until the coordinator has a report from this node, so the first report is retried with each heartbeat.
    private bool _hasReported;

    // The loads that the coordinator has acknowledged, and the plan version under which their measurement began.
    private (IReadOnlyList<ShardLoad> Loads, long Version)? _acknowledged;

    /// <summary>While it is active, an unchanged report is not repeated.</summary>
    public required HeartbeatPause Pause { get; init; }

    /// <summary>Receives each measurement.</summary>
    public required RegionMetrics Metrics { get; init; }

    public required CoreUse Cores { get; init; }

    private GrowthSettings Limits => settings.GrowthIn(_plan);

    /// <summary>Starts the next measurement if it is due.</summary>
    public void StartIfDue(RegionPlan plan, TimeSpan now)
    {
        if (_pendingReplies > 0 || !plan.IsFounded || plan.Find(settings.NodeName) is null
            || (_hasReported && now - _startedAt < settings.Growth.WeighInterval))
            return;
        (_interval, _startedAt, _previous, _samples, _plan) = (now - _startedAt, now, _samples, [], plan);
        Cores.EndInterval(_interval);
        foreach (var shard in _hasReported ? LedShards() : [])
            Ask(shardOf(shard), new SmrQuery(new GetShardStats(), ReadConsistency.Local), new StatsRequest(shard));
        ReportIfComplete();
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed)
    {
        if (completed.About is not (StatsRequest or ShardStatsReport))
            return false;
        _pendingReplies--;
        if (completed.About is not StatsRequest(var shard))
        {
            _hasReported |= completed.Result.IsDone;
            _acknowledged = completed is { Result.IsDone: true, About: ShardStatsReport report } ? (report.Loads, _plan.Version) : null;
            return true;
        }

        if (completed.Result.Value is ShardStats sample)
        {
            _samples[shard] = sample;
            var limitsSessions = _plan.HasLargeShards && settings.DerivesSplitBytes;
            if (_previous.TryGetValue(shard, out var before) && LoadOf(shard, before, sample, _interval) is { } load)
                _loads.Add(Cores.Assess(load with { SessionBytes = limitsSessions ? sample.SessionBytes : 0 }, _plan, Limits));
        }

        ReportIfComplete();
        return true;
    }

    /// <summary>Computes the load from two samples; null if slices moved or the replica restarted between them.</summary>
    public static ShardLoad? LoadOf(int shard, ShardStats before, ShardStats after, TimeSpan between)
    {
        // A replica that is catching up runs the commands of a long period in a short time.
        var seconds = Math.Max(between.TotalSeconds, (after.At - before.At).TotalSeconds);
        if (before.Slices != after.Slices || before.Commands > after.Commands)
            return null;
        var busy = new TimeSpan(after.BusyTicks - before.BusyTicks);
        return new ShardLoad(shard, after.Slices, after.Aggregates, after.Bytes, (long)((after.Commands - before.Commands) / seconds))
        {
            BusyPercent = (int)Math.Clamp(100 * busy.TotalSeconds / seconds, 0, 100),
            HasHotSlice = after.HasHotSlice,
        };
    }

    /// <summary>Returns the shards with slices that this node should lead. Only a leader runs their command handlers.</summary>
    private IEnumerable<int> LedShards()
    {
        var inZone = settings.Group.LeaderZone is { Length: > 0 } zone ? LeaderBalancer.WithinZone(_plan, zone) : null;
        return from shard in _plan.Shards
               let leader = inZone?.GetValueOrDefault(shard.Number) ?? shard.Members[0]
               where leader == settings.NodeName && _plan.Slices.Contains(shard.Number)
               select shard.Number;
    }

    private void ReportIfComplete()
    {
        if (_pendingReplies > 0)
            return;
        var report = new ShardStatsReport(settings.NodeName, Limits, [.. _loads]);
        Metrics.Measured([.. _loads]);
        Metrics.Locks = [.. _samples.Select(static sample => (sample.Key, sample.Value.Locks))];
        _loads.Clear();
        if (!Pause.IsActive || _acknowledged is not var (loads, version) || version != _plan.Version
            || report.Loads.Except(loads).Any())
            Ask(coordinator, report, report);
    }

    private void Ask(IActorRef group, object request, object about)
    {
        _pendingReplies++;
        group.Submit(request, MessageKind.None, new ActorCompletion(region, about));
    }

    private sealed record StatsRequest(int Shard);
}
