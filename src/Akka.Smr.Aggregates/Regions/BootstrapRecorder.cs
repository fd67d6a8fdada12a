using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Makes the plan record that a shard is bootstrapped, once the shard has answered a linearizable query. This node sends a shard no request
/// before that, so a shard that is bootstrapped a second time has lost nothing. The members of a shard do this at once, and any other node
/// when it has a request for the shard.
/// </summary>
internal sealed class BootstrapRecorder(IActorRef region, RegionGroups groups, IActorRef coordinator)
{
    // The shards that have slices and no record, as far as this node knows.
    private readonly HashSet<int> _unrecorded = [];

    // The shards that this node has recorded. Its copy of the plan may not show that yet.
    private readonly HashSet<int> _recorded = [];
    private readonly HashSet<int> _inProgress = [];
    private readonly List<int> _answered = [];
    private RegionPlan _plan = new();
    private bool _isRecording;

    /// <summary>Returns true if a shard may get requests.</summary>
    public bool IsRecorded(int shard) => _unrecorded.Count == 0 || !_unrecorded.Contains(shard);

    public void ApplyPlan(RegionPlan plan)
    {
        // A proxy may keep running while its region is restored.
        if (plan.BootstrapId != _plan.BootstrapId)
            _recorded.Clear();
        _plan = plan;

        // Requests reach the new shard of a split only by redirects, and the handover records that shard before it moves a slice.
        _unrecorded.Clear();
        _unrecorded.UnionWith(plan.Shards.Where(shard => !shard.IsUnused && BootstrapRecords.AwaitsRecord(plan, shard))
            .Select(static shard => shard.Number).Except(_recorded));
    }

    /// <summary>Starts to record the shards of which this node is a member.</summary>
    public void RecordOwnShards(TimeSpan now)
    {
        foreach (var shard in _plan.Groups.Where(shard => !IsRecorded(shard.Number) && shard.Members.Contains(groups.Settings.NodeName)))
            Record(shard.Number, now);
    }

    /// <summary>Starts to record a shard, unless that is in progress.</summary>
    public void Record(int shard, TimeSpan now)
    {
        if (!_inProgress.Add(shard))
            return;
        groups.Connect(shard, _plan.AddressesOf(shard)).Submit(
            new SmrQuery(new GetShardStats(), ReadConsistency.Linearizable), MessageKind.Query,
            new ActorCompletion(region, new Step([shard], IsCommand: false, now)));
    }

    /// <summary>Handles a reply. Returns true if the requests that wait for a record are worth another attempt now.</summary>
    public bool OnReply(Step step, in SmrResult<object?> result, TimeSpan now)
    {
        if (!step.IsCommand && result.IsDone)
            _answered.AddRange(step.Shards);
        else
            _inProgress.ExceptWith(step.Shards);
        var isRecorded = step.IsCommand && result.Value is true;
        if (isRecorded)
        {
            _recorded.UnionWith(step.Shards);
            _unrecorded.ExceptWith(step.Shards);
        }

        _isRecording &= !step.IsCommand;
        if (!_isRecording && _answered.Count > 0)
        {
            var next = new Step([.. _answered], IsCommand: true, now);
            _isRecording = true;
            _answered.Clear();
            coordinator.Submit(
                ProxyApi.Idempotent(new RecordBootstraps(next.Shards)), MessageKind.Command, new ActorCompletion(region, next));
        }

        // A request that was rejected at once would be rejected again.
        return isRecorded || (!result.IsDone && now - step.SentAt >= groups.Settings.Group.RetryInterval);
    }

    /// <summary>Identifies the query to one shard, or the command that records several.</summary>
    internal sealed record Step(IReadOnlyList<int> Shards, bool IsCommand, TimeSpan SentAt);
}
