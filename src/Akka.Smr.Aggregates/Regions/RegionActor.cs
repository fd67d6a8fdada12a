using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// The actor for a region's <see cref="IActorRef"/> on one node. It finds each aggregate's shard in the <see cref="RoutingTable"/> and
/// forwards the message to that shard's proxy, which replies to the caller.
/// </summary>
internal sealed class RegionActor : UntypedActor
{
    private readonly ActorTimers _timers = new(Context);
    private readonly RegionSettings _settings;
    private readonly EntityMessageExtractor _reader;
    private readonly IActorRef _keepers;
    private readonly LocalReplicaManager? _lodgings;
    private readonly PlanWatch _watch;
    private readonly ReplicaReconciler? _rounds;
    private readonly ShardStatsCollector? _scales;
    private readonly PendingRequestBuffer _waiting = new();
    private readonly RoutingTable _routes;
    private long _letters;

    // The due time of the timer that expires buffered requests; null if it is not set.
    private TimeSpan? _armedFor;

    // The trace context of the current message; default if tracing is off.
    private ActivityContext _span;

    public RegionActor(RegionSettings settings, EntityMessageExtractor reader, RegionGroups groups, IActorRef keepers, LocalReplicaManager? lodgings)
    {
        (_settings, _reader, _keepers, _lodgings) = (settings, reader, keepers, lodgings);
        _watch = new PlanWatch(Context, _timers, settings, keepers, hasAggregates: lodgings is not null);
        _rounds = lodgings is null ? null : new ReplicaReconciler(Self, ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString(), settings, groups, keepers);
        _routes = new RoutingTable(Self, _timers, groups, _watch, _waiting);
        _scales = lodgings is null ? null : new ShardStatsCollector(Self, settings, _routes.ShardOf, keepers);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private RegionPlan Plan => _routes.Plan;

    /// <summary>The completion for the sender of the current message; null if there is no sender.</summary>
    private RequestCompletion? Asker => ProxyApi.CallerFor(Sender, Context);

    /// <summary>Creates the Props of a node's region actor.</summary>
    /// <param name="settings">The resolved and validated settings.</param>
    /// <param name="reader">Extracts aggregate ids.</param>
    /// <param name="groups">The region's groups.</param>
    /// <param name="keepers">The proxy of the coordinator group.</param>
    /// <param name="lodgings">Manages this node's replicas; null for a proxy.</param>
    public static Props Props(RegionSettings settings, EntityMessageExtractor reader, RegionGroups groups, IActorRef keepers, LocalReplicaManager? lodgings) =>
        Actor.Props.Create(() => new RegionActor(settings, reader, groups, keepers, lodgings));

    protected override void PreStart() => _watch.Look(Plan);

    protected override void PostStop()
    {
        _timers.CancelAll();
        foreach (var letter in _waiting.Take(static _ => true))
            Refuse(letter, SmrRejection.Unavailable, "The region has stopped on this node.");
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (!ProxyApi.TryUnwrapSpan(ref message, out var span))
            return !_timers.Admit(ref message) || base.AroundReceive(receive, message);
        _span = span;
        var isHandled = AroundReceive(receive, message);
        _span = default;
        return isHandled;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PlanWatch.LookAgain:
                _watch.Look(Plan);
                _rounds?.Begin(Plan, Now);
                _scales?.Begin(Plan, Now);
                _lodgings?.Sweep(Context, Plan);
                break;
            case ShardDataCleaner.Swept swept:
                _lodgings!.AfterSweeping(swept.IsClean, Plan);
                _lodgings.Sweep(Context, Plan);
                break;
            case RoutingTable.Search search:
                _routes.Seek(search);
                break;
            case RequestCompleted completed when _routes.Hear(completed, Now):
                Arm();
                break;
            case RequestCompleted completed when _rounds?.Hear(completed) == true || _scales?.Hear(completed) == true:
                break;
            case RequestCompleted completed:
                if (_watch.Hear(completed, Plan) is { } plan)
                    Follow(plan);
                if (completed.About is NodeHeartbeat)
                    _lodgings?.AfterEnlisting(completed.Result.IsDone, Plan);
                break;
            case Overdue:
                GiveBackOverdue();
                break;
            case ISmrMessage or Status:
                // These are not user messages. Rejecting a failure with another failure could loop.
                Unhandled(message);
                break;
            default:
                Take(message);
                break;
        }
    }

    private void Take(object message)
    {
        string id;
        object? told;
        try
        {
            told = _reader.Read(message, out id);
        }
        catch (Exception thrown)
        {
            Refuse(Asker, SmrRejection.NotHandled, $"The extractor of the region \"{_settings.Name}\" threw an exception for {message.GetType()}: {thrown.Message}");
            return;
        }

        if (told is null)
        {
            var what = id.Length == 0 ? "names no aggregate" : "has no content";
            Refuse(Asker, SmrRejection.NotHandled, $"{message.GetType()} {what}, according to the extractor of the region \"{_settings.Name}\". Send a ShardingEnvelope, or handle the type in the extractor.");
            return;
        }

        var now = Now;
        var letter = new RoutedRequest(Self, Asker) { Number = ++_letters, Slice = Slices.Of(id), Message = told, Until = now + _settings.Group.RequestTimeout, Span = _span };
        if (_routes.TrySend(letter, now))
            return;
        if (_waiting.Count >= _settings.Group.MaxPendingRequests)
        {
            var what = Plan.IsFounded ? "aggregates that are moving" : "the region to start";
            Refuse(letter, SmrRejection.Overloaded, $"{_waiting.Count} requests are already waiting for {what}; see group.max-pending-requests.", _settings.Group.RetryInterval);
            return;
        }

        _waiting.Add(letter);
        Arm();
    }

    private void Follow(RegionPlan plan)
    {
        // A proxy-only node sends no commands to the coordinator group, so it would not otherwise learn the group's current members.
        if (_lodgings is null && plan.IsFounded)
            _keepers.UpdateMembers(plan.AddressesOf(0));
        _lodgings?.Follow(Plan, plan);
        _routes.Follow(plan, Now);
        _scales?.Begin(plan, Now);
    }

    private void GiveBackOverdue()
    {
        var now = Now;
        var why = Plan.IsFounded
            ? $"The aggregate is still moving to another shard of the region \"{_settings.Name}\". Check that both shards and group 0 have a majority of their members."
            : $"The region \"{_settings.Name}\" has not started, as far as this node knows: {Plan.Nodes.Count} of {_settings.FoundingNodes} nodes have registered. Check that all of them are running and can reach each other.";
        foreach (var letter in _waiting.Take(letter => letter.Until <= now))
            Refuse(letter, SmrRejection.Unavailable, _watch.Trouble ?? why);
        _armedFor = null;
        Arm();
    }

    private void Arm()
    {
        if (_waiting.NextDue is not { } due || _armedFor <= due)
            return;
        _armedFor = due;
        _timers.StartSingleTimer(Overdue.Instance, Overdue.Instance, due - Now);
    }

    private void Refuse(RequestCompletion? asker, SmrRejection reason, string detail, TimeSpan retryAfter = default)
    {
        if (asker is null or RoutedRequest { HasAsker: false })
            Context.System.EventStream.Publish(new Event.UnhandledMessage(detail, Context.System.DeadLetters, Self));
        else
            asker.Answer(Results.Rejected(reason, detail, leader: null, retryAfter));
    }

    /// <summary>Signals that a buffered request has reached its deadline.</summary>
    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }
}
