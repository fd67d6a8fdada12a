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
/// Keeps a node's copy of the plan up to date, and says that the node is there. One question is under way at a time, and the next follows soon while
/// something is about to change, else after <c>beacon-interval</c>.
/// </summary>
internal sealed class PlanWatch
{
    // While the region begins, or members or slices are on their way.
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

    public PlanWatch(IActorContext context, ActorTimers timers, RegionSettings settings, IActorRef keepers, bool hasAggregates)
    {
        (_timers, _settings, _region, _keepers, _hasAggregates) = (timers, settings, context.Self, keepers, hasAggregates);
        _log = context.System.Log;
        _address = ((ExtendedActorSystem)context.System).Provider.DefaultAddress.ToString();
        _mayKeep = hasAggregates && Smr.Get(context.System).HasReplica(RegionGroups.NameOf(settings.Name, 0));
    }

    /// <summary>Why there is a newer plan that this node does not have; null if none is known of.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Asks what is new.</summary>
    public void Look(RegionPlan plan)
    {
        // Any replica that was ever there can tell the plan, whether somebody leads or not.
        if (!_hasAggregates || !plan.IsFounded)
            Ask(new GetPlan(plan.Version), MessageKind.Query);
        if (!_hasAggregates)
            return;
        if (_mayKeep && !plan.IsFounded)
            _keepers.SubmitAdmin(GetStatus.Instance, new ActorCompletion(_region, GetStatus.Instance), _address);
        else
            Enlist(plan, isKeeper: false);
    }

    /// <summary>Asks for the newest plan out of turn, for a shard has shown that there is one.</summary>
    public void Hurry(RegionPlan plan)
    {
        if (_isHurrying)
            return;
        _isHurrying = true;
        var question = new SmrQuery(new GetPlan(plan.Version), ReadConsistency.Linearizable);
        PlanRequest.Send(_keepers, question, MessageKind.Query, new ActorCompletion(_region, question));
    }

    /// <summary>Takes an answer in. Returns the plan, if it is a newer one.</summary>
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
        Trouble = $"The plan of the region \"{_settings.Name}\" does not reach this node, which asks again. The answer was: {result.Detail}";
        if (isNew)
            _log.Warning("{0}", Trouble);
    }

    /// <summary>Only a group that is founded can take anybody in. Those who have founded it keep the plan from then on; it does not know the others, who stand ready as well.</summary>
    private void OnStatus(in SmrResult<object?> result, RegionPlan plan)
    {
        if (result.Value is StatusReport { Status: var status } && (status.Members.Count > 0 || status.FaultKind == ReplicaFault.NotAMember))
            Enlist(plan, isKeeper: status.Members.Any(member => member.Name == _settings.NodeName));
        else
            LookLater(plan);
    }

    private void Enlist(RegionPlan plan, bool isKeeper)
    {
        // Other nodes must not make up the number while one is missing that keeps the plan: it would be a voter of which the plan does not know.
        var keepers = (plan.Find(0)?.Members ?? []).Union(isKeeper ? [_settings.NodeName] : []).Count();
        var nodes = plan.IsFounded || keepers >= _settings.KeeperCount ? _settings.FoundingNodes : RegionParameters.NotYet;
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

    /// <summary>It is time to look again.</summary>
    internal sealed record LookAgain : ILocalMessage
    {
        public static LookAgain Instance { get; } = new();
    }
}
