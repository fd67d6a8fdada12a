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
/// A region on one node, and the ref that users have of it. It knows where every aggregate lives by its <see cref="RoutingTable"/>, and hands each message on to the
/// ref of its shard, which answers whoever has asked.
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

    // For when the timer is set that ends the waiting; null if it is not.
    private TimeSpan? _armedFor;

    // In which the message in hand was sent; the default while nobody traces.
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

    /// <summary>Whoever has sent the message in hand; null for nobody.</summary>
    private RequestCompletion? Asker => ProxyApi.CallerFor(Sender, Context);

    /// <summary>The region of a node.</summary>
    /// <param name="settings">Complete and checked.</param>
    /// <param name="reader">Reads addresses.</param>
    /// <param name="groups">Its groups.</param>
    /// <param name="keepers">The ref of the group that keeps the plan.</param>
    /// <param name="lodgings">The replicas of this node; null for a proxy.</param>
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
            case RequestCompleted told when _routes.Hear(told, Now):
                Arm();
                break;
            case RequestCompleted told when _rounds?.Hear(told) == true || _scales?.Hear(told) == true:
                break;
            case RequestCompleted told:
                if (_watch.Hear(told, Plan) is { } plan)
                    Follow(plan);
                if (told.About is NodeHeartbeat)
                    _lodgings?.AfterEnlisting(told.Result.IsDone, Plan);
                break;
            case Overdue:
                GiveBackOverdue();
                break;
            case ISmrMessage or Status:
                // Nothing that a user has sent; and a refusal is never answered by a refusal.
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
            Refuse(Asker, SmrRejection.NotHandled, $"The extractor of the region \"{_settings.Name}\" has failed at {message.GetType()}: {thrown.Message}");
            return;
        }

        if (told is null)
        {
            var what = id.Length == 0 ? "names no aggregate" : "has nothing in it";
            Refuse(Asker, SmrRejection.NotHandled, $"{message.GetType()} {what}, says the extractor of the region \"{_settings.Name}\": send a ShardingEnvelope, or have the extractor read it.");
            return;
        }

        var now = Now;
        var letter = new RoutedRequest(Self, Asker) { Number = ++_letters, Slice = Slices.Of(id), Message = told, Until = now + _settings.Group.RequestTimeout, Span = _span };
        if (_routes.TrySend(letter, now))
            return;
        if (_waiting.Count >= _settings.Group.MaxPendingRequests)
        {
            var what = Plan.IsFounded ? "aggregates that move" : "the region to begin";
            Refuse(letter, SmrRejection.Overloaded, $"{_waiting.Count} requests wait already for {what}; see group.max-pending-requests.", _settings.Group.RetryInterval);
            return;
        }

        _waiting.Add(letter);
        Arm();
    }

    private void Follow(RegionPlan plan)
    {
        // Who only asks learns from no command of its own where the plan is kept by now.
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
            ? $"The aggregate is on its way to another shard of the region \"{_settings.Name}\", and has not arrived. See that both shards, and group 0, have a majority of their members."
            : $"The region \"{_settings.Name}\" has not begun, as far as this node knows: {Plan.Nodes.Count} of {_settings.FoundingNodes} nodes have come. See that all of them run, and reach each other.";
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

    /// <summary>The time of somebody who waits is over.</summary>
    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }
}
