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
internal sealed class ShardStatsCollector(IActorRef region, RegionSettings settings, Func<int, IActorRef> shardOf, IActorRef keepers)
{
    private readonly List<ShardLoad> _loads = [];
    private Dictionary<int, ShardStats> _before = [];
    private Dictionary<int, ShardStats> _weights = [];
    private TimeSpan _begunAt;
    private TimeSpan _between;
    private int _unheard;

    // No shard can split until the coordinator has a report from this node, so the first report is retried with each heartbeat.
    private bool _isHeard;

    /// <summary>Starts the next measurement if it is due.</summary>
    public void Begin(RegionPlan plan, TimeSpan now)
    {
        if (_unheard > 0 || !plan.IsFounded || plan.Find(settings.NodeName) is null || (_isHeard && now - _begunAt < settings.Growth.WeighInterval))
            return;
        (_between, _begunAt, _before, _weights) = (now - _begunAt, now, _weights, []);
        foreach (var group in plan.Groups.Where(group => _isHeard && group.Members[0] == settings.NodeName && plan.Slices.Contains(group.Number)))
            Ask(shardOf(group.Number), new SmrQuery(new GetShardStats(), ReadConsistency.Local), new Weighing(group.Number));
        ReportOnceAllAreHeard();
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool Hear(RequestCompleted told)
    {
        if (told.About is not (Weighing or ShardStatsReport))
            return false;
        _unheard--;
        if (told.About is not Weighing(var shard))
        {
            _isHeard |= told.Result.IsDone;
            return true;
        }

        if (told.Result.Value is ShardStats weight)
        {
            _weights[shard] = weight;
            if (_before.TryGetValue(shard, out var before) && LoadOf(shard, before, weight, _between) is { } load)
                _loads.Add(load);
        }

        ReportOnceAllAreHeard();
        return true;
    }

    /// <summary>Computes the load from two samples; null if slices moved or the replica restarted between them.</summary>
    public static ShardLoad? LoadOf(int shard, ShardStats before, ShardStats after, TimeSpan between)
    {
        // A replica that is catching up runs the commands of a long period in a short time.
        var seconds = Math.Max(between.TotalSeconds, (after.At - before.At).TotalSeconds);
        return before.Slices == after.Slices && before.Commands <= after.Commands
            ? new ShardLoad(shard, after.Slices, after.Aggregates, after.Bytes, (long)((after.Commands - before.Commands) / seconds))
            : null;
    }

    private void ReportOnceAllAreHeard()
    {
        if (_unheard > 0)
            return;
        var report = new ShardStatsReport(settings.NodeName, settings.Growth, [.. _loads]);
        _loads.Clear();
        Ask(keepers, report, report);
    }

    private void Ask(IActorRef group, object question, object about)
    {
        _unheard++;
        group.Submit(question, MessageKind.None, new ActorCompletion(region, about));
    }

    private sealed record Weighing(int Shard);
}
