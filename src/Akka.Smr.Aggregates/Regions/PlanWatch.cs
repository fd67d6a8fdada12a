using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Keeps a node's copy of the plan up to date and sends the node's heartbeats. One poll is in flight at a time. The next follows quickly
/// while the plan is about to change, and otherwise after <c>beacon-interval</c>.
/// </summary>
internal sealed class PlanWatch
{
    // The poll interval while the region is bootstrapping or a move or handover is in progress.
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(250);

    private readonly ActorTimers _timers;
    private readonly RegionSettings _settings;
    private readonly IActorRef _region;
    private readonly IActorRef _keepers;
    private readonly ILoggingAdapter _log;
    private readonly string _address;
    private readonly bool _hasAggregates;
    private readonly bool _mayKeep;
    private bool _isHurrying;

    public PlanWatch(IActorContext context, ActorTimers timers, RegionSettings settings, IActorRef coordinator, bool hasAggregates)
    {
        (_timers, _settings, _region, _keepers, _hasAggregates) = (timers, settings, context.Self, coordinator, hasAggregates);
        _log = context.System.Log;
        _address = ((ExtendedActorSystem)context.System).Provider.DefaultAddress.ToString();
        _mayKeep = hasAggregates && Smr.Get(context.System).HasReplica(RegionGroups.NameOf(settings.Name, 0));
    }

    /// <summary>The reason why this node cannot obtain a newer plan; null if there is no known problem.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Polls for a newer plan.</summary>
    public void Look(RegionPlan plan)
    {
        // Any current or former replica can return the plan, even without a leader.
        if (!_hasAggregates || !plan.IsFounded)
            Ask(new GetPlan(plan.Version), MessageKind.Query);
        if (!_hasAggregates)
            return;
        if (_mayKeep && !plan.IsFounded)
            _keepers.SubmitAdmin(GetStatus.Instance, new ActorCompletion(_region, GetStatus.Instance), _address);
        else
            Enlist(plan, isKeeper: false);
    }

    /// <summary>Requests the latest plan immediately, because a shard's reply has shown that a newer one exists.</summary>
    public void Hurry(RegionPlan plan)
    {
        if (_isHurrying)
            return;
        _isHurrying = true;
        var question = new SmrQuery(new GetPlan(plan.Version), ReadConsistency.Linearizable);
        PlanRequest.Send(_keepers, question, MessageKind.Query, new ActorCompletion(_region, question));
    }

    /// <summary>Handles a reply. Returns the plan if it is newer.</summary>
    public RegionPlan? Hear(RequestCompleted told, RegionPlan plan)
    {
        var news = told.Result is { IsDone: true, Value: PlanUpdate { Plan: { } found } } && found.Version > plan.Version ? found : null;
        NoteTrouble(told.Result);
        if (told.About is SmrQuery)
            _isHurrying = false;
        else if (told.About is GetStatus)
            OnStatus(told.Result, plan);
        else if (told.About is NodeHeartbeat || !_hasAggregates)
            LookLater(news ?? plan);
        return news;
    }

    private void NoteTrouble(in SmrResult<object?> result)
    {
        if (result.Value is PlanUpdate)
            Trouble = null;
        if (!PlanRequest.IsUnreadable(result))
            return;
        var isNew = Trouble is null;
        Trouble = $"The plan of the region \"{_settings.Name}\" could not be read on this node; retrying. Last result: {result.Detail}";
        if (isNew)
            _log.Warning("{0}", Trouble);
    }

    /// <summary>
    /// Registers the node once the coordinator group is bootstrapped, because only then can it accept heartbeats. The nodes that
    /// bootstrapped it are its members. The other nodes that started a replica as candidates are unknown to it.
    /// </summary>
    private void OnStatus(in SmrResult<object?> result, RegionPlan plan)
    {
        if (result.Value is StatusReport { Status: var status } && (status.Members.Count > 0 || status.FaultKind == ReplicaFault.NotAMember))
            Enlist(plan, isKeeper: status.Members.Any(member => member.Name == _settings.NodeName));
        else
            LookLater(plan);
    }

    private void Enlist(RegionPlan plan, bool isKeeper)
    {
        // Other nodes must not complete the node count while a coordinator member is missing: that member would be a voter that the plan
        // does not list.
        var coordinatorCount = (plan.Find(0)?.Members ?? []).Union(isKeeper ? [_settings.NodeName] : []).Count();
        var nodes = plan.IsFounded || coordinatorCount >= _settings.KeeperCount ? _settings.FoundingNodes : RegionParameters.NotYet;
        var terms = new RegionParameters(nodes, _settings.Shards, _settings.Replicas)
        {
            Moves = _settings.MovesAtOnce,
            AwayAfter = _settings.AwayAfter,
            GoneAfter = _settings.ReplaceAfter,
        };
        Ask(new NodeHeartbeat(_settings.NodeName, _address, _settings.Zone, terms, plan.Version) { IsKeeper = isKeeper }, MessageKind.Command);
    }

    private void Ask(object message, MessageKind handling)
    {
        var asked = handling == MessageKind.Query ? new SmrQuery(message, ReadConsistency.Local) : message;
        PlanRequest.Send(_keepers, asked, handling, new ActorCompletion(_region, message));
    }

    private void LookLater(RegionPlan plan)
    {
        var again = LookAgain.Instance;
        var pause = plan.IsFounded && !plan.IsMoving ? _settings.BeaconInterval : Soon;
        _timers.StartSingleTimer(again, again, pause < _settings.BeaconInterval ? pause : _settings.BeaconInterval);
    }

    /// <summary>Triggers the next poll.</summary>
    internal sealed record LookAgain : ILocalMessage
    {
        public static LookAgain Instance { get; } = new();
    }
}
