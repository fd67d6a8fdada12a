using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Keys;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// The actor for a region's <see cref="IActorRef"/> on one node. It finds each aggregate's shard in the <see cref="RoutingTable"/> and
/// forwards the message to that shard's proxy, which replies to the caller.
/// </summary>
internal sealed partial class RegionActor : TimerActor
{
    private readonly RegionSettings _settings;
    private readonly EntityMessageExtractor _extractor;
    private readonly IActorRef _coordinator;
    private readonly LocalReplicaManager? _replicas;
    private readonly PlanWatch _watch;
    private readonly ReplicaReconciler? _reconciler;
    private readonly ShardStatsCollector? _stats;
    private readonly SuspendedLockSweep _sweep;
    private readonly PartialTransactionWatch? _losses;
    private readonly PendingRequestBuffer _waiting = new();
    private readonly BootstrapRecorder _recorder;
    private readonly ShardNameGuard _names;
    private readonly RoutingTable _routes;
    private readonly RegionMetrics _metrics;
    private readonly IActorRef _log;
    private long _requestCount;

    // The due time of the timer that expires buffered requests; null if it is not set.
    private TimeSpan? _expiryDue;

    // The trace context of the current message; default if tracing is off.
    private ActivityContext _span;

    public RegionActor(
        RegionSettings settings,
        EntityMessageExtractor extractor,
        RegionGroups groups,
        IActorRef coordinator,
        LocalReplicaManager? replicas,
        RegionMetrics metrics,
        IActorRef log)
    {
        (_metrics, _log, _groups, _site) = (metrics, log, groups, groups.Site);
        (_settings, _extractor, _coordinator, _replicas) = (settings, extractor, coordinator, replicas);
        _watch = new PlanWatch(Context, Timers, groups, coordinator, replicas);
        _reconciler = replicas is null ? null : new ReplicaReconciler(
            Self, ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString(), settings, groups, coordinator);
        _recorder = new BootstrapRecorder(Self, groups, coordinator);
        _names = new ShardNameGuard(Smr.Get(Context.System), groups, Self, coordinator);
        _routes = new RoutingTable(Self, Timers, groups, _watch, _waiting, _recorder);
        _sweep = new SuspendedLockSweep(Self, settings, _routes.ShardOf);
        _losses = replicas is null ? null : new PartialTransactionWatch(Context.System, groups, metrics);
        _stats = replicas is null ? null : new ShardStatsCollector(Self, settings, _routes.ShardOf, coordinator) { Metrics = metrics };
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private RegionPlan Plan => _routes.Plan;

    /// <summary>The completion for the sender of the current message; null if there is no sender.</summary>
    private RequestCompletion? SenderCompletion => ProxyApi.CallerFor(Sender, Context);

    /// <summary>Creates the Props of a node's region actor.</summary>
    /// <param name="settings">The resolved and validated settings.</param>
    /// <param name="extractor">Extracts aggregate ids.</param>
    /// <param name="groups">The region's groups.</param>
    /// <param name="coordinator">The proxy of the coordinator group.</param>
    /// <param name="replicas">Manages this node's replicas; null for a proxy.</param>
    /// <param name="metrics">The region's metrics on this node.</param>
    /// <param name="log">The region's <see cref="RegionLog"/>.</param>
    public static Props Props(
        RegionSettings settings,
        EntityMessageExtractor extractor,
        RegionGroups groups,
        IActorRef coordinator,
        LocalReplicaManager? replicas,
        RegionMetrics metrics,
        IActorRef log) =>
        Actor.Props.Create(() => new RegionActor(settings, extractor, groups, coordinator, replicas, metrics, log));

    protected override void PreStart()
    {
        _metrics.StartReporting();
        WatchSite();
        _watch.Poll(Plan);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _metrics.StopReporting();
        foreach (var request in _waiting.RemoveWhere(static _ => true))
            Reject(request, SmrRejection.Unavailable, "The region has stopped on this node.");
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (!ProxyApi.TryUnwrapSpan(ref message, out var span))
            return base.AroundReceive(receive, message);
        _span = span;
        var isHandled = AroundReceive(receive, message);
        _span = default;
        return isHandled;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PlanWatch.PollDue when !IsInService:
                _watch.Poll(Plan);
                if (_site.Role == SiteRole.Standby)
                    _replicas?.StartNextCleanup(Context, Plan);
                break;
            case OriginRead read:
                _watch.OnOriginRead(read.Origin, Plan);
                break;
            case SiteView:
                OnSiteChanged();
                break;
            case RoutingTable.RedirectedQuery redirected:
                _routes.Resend(redirected, Now);
                break;
            case PlanWatch.PollDue:
                _watch.Poll(Plan);
                RecordOwnShards();
                if (_groups.Addresses.Unconfirmed.Count == 0)
                    _reconciler?.StartIfDue(Plan, Now);
                _names.ReserveIfDue(Plan);
                _stats?.StartIfDue(Plan, Now);
                _sweep.StartIfSuspended(Plan);
                _losses?.StartIfDue(Plan, Now);
                _replicas?.StartNextCleanup(Context, Plan);
                _replicas?.TendDisk(Context, Plan);
                break;
            case ShardDataCleaner.CleanupCompleted cleanup:
                _replicas!.OnCleanupCompleted(cleanup.IsClean, Plan);
                if (IsInService || _site.Role == SiteRole.Standby)
                    _replicas.StartNextCleanup(Context, Plan);
                break;
            case RoutingTable.OwnerLookup search:
                _routes.LookUpOwner(search);
                break;
            case RequestCompleted { About: ShowLoad } completed:
                if (completed.Result.Value is RegionLoad load)
                    _replicas!.OnLoadKnown(load, Plan);
                break;
            case RequestCompleted completed when _routes.OnReply(completed, Now):
                ScheduleExpiry();
                break;
            case RequestCompleted completed when _reconciler?.OnReply(completed) == true || _stats?.OnReply(completed) == true:
                break;
            case RequestCompleted completed when _sweep.OnReply(completed, Now) || _names.OnReply(completed):
                break;
            case RequestCompleted completed:
                OnPlanReply(completed);
                break;
            case RouteUnordered route:
                Route(route.Slice, route.Message, route.Completion, isUnordered: true);
                break;
            case OverdueTransactions overdue:
                RegionExtension.Of(Context.System).TransactionDriverFor(_settings.Name)
                    .Tell(new TransactionDriver.Resolve(_settings.Name, overdue.Parts));
                break;
            case Signal.Overdue:
                RejectOverdue();
                break;
            case var _ when _watch.CopyCheck.TryHandle(message, Sender):
                break;
            case ISmrMessage or Status:
                // These are not user messages. Rejecting a failure with another failure could loop.
                Unhandled(message);
                break;
            default:
                Route(message);
                break;
        }

        _metrics.Buffering(_waiting.Count);
    }

    private void Route(object message)
    {
        string id;
        object? payload;
        try
        {
            payload = _extractor.Read(message, out id);
        }
        catch (Exception thrown)
        {
            Reject(
                SenderCompletion,
                SmrRejection.NotHandled,
                $"The extractor of the region \"{_settings.Name}\" threw an exception for {message.GetType()}: {thrown.Message}");
            return;
        }

        if (payload is null)
        {
            var what = id.Length == 0 ? "names no aggregate" : "has no content";
            Reject(
                SenderCompletion, SmrRejection.NotHandled,
                $"{message.GetType()} {what}, according to the extractor of the region \"{_settings.Name}\". "
                + $"Send a ShardingEnvelope, or handle the type in the extractor.");
            return;
        }

        var caller = SenderCompletion;
        if (Identifiers.Problem(id, "aggregate id") is { } problem)
            Reject(caller, SmrRejection.NotSerializable, problem);
        else if (KeyedCall.Prepare(Context.System, _settings.Name, ref payload, ref caller) is { } rejected)
            Reject(caller, rejected.Rejection, rejected.Detail!);
        else
            Route(Slices.Of(id), payload, caller, isUnordered: false);
    }

    private void Route(int slice, object payload, RequestCompletion? completion, bool isUnordered)
    {
        var now = Now;
        var request = new RoutedRequest(Self, completion)
        {
            Number = ++_requestCount,
            Slice = slice,
            IsUnordered = isUnordered,
            Message = payload,
            Deadline = now + _settings.Group.RequestTimeout,
            Span = _span
        };
        if (_routes.TrySend(request, now))
            return;
        if (NeedsPrimary(request))
        {
            RejectAsNotPrimary(request);
            return;
        }

        if (_waiting.Count >= _settings.Group.MaxPendingRequests)
        {
            var what = Plan.IsFounded ? "aggregates that are moving" : "the region to start";
            Reject(
                request,
                SmrRejection.Overloaded,
                $"{_waiting.Count} requests are already waiting for {what}; see group.max-pending-requests.",
                _settings.Group.RetryInterval);
            return;
        }

        _waiting.Add(request);
        ScheduleExpiry();
    }

    private void OnPlanReply(RequestCompleted completed)
    {
        var arrivedAt = _watch.ArrivedAt;
        if (_watch.OnReply(completed, Plan) is { } newer && _names.Admit(newer) is { } plan)
        {
            Follow(plan);
            _log.Tell(new RegionLog.PlanApplied(plan));
        }
        else if (arrivedAt != _watch.ArrivedAt)
        {
            Follow(_stored);
        }

        _metrics.NameConflict = _names.Conflict;
        if (completed is not ({ About: NodeHeartbeat } or { About: NodeCopyCheck, Result.IsDone: false }) || _replicas is null)
            return;
        _replicas.OnHeartbeatCompleted(completed.Result.IsDone, Plan);
        if (completed.Result.IsDone && _replicas.NeedsLoad(Plan))
        {
            var query = new ShowLoad();
            _coordinator.Submit(new SmrQuery(query, ReadConsistency.Linearizable), MessageKind.Query, new ActorCompletion(Self, query));
        }
    }

    private void RecordOwnShards()
    {
        if (_replicas is not null && IsInService)
            _recorder.RecordOwnShards(Now);
    }

    private void RejectOverdue()
    {
        var now = Now;
        var why = _names.Conflict is { } conflict ? conflict
            : Plan.IsFounded ? $"The aggregate is still moving to another shard of the region \"{_settings.Name}\". "
                + $"Check that both shards and group 0 have a majority of their members."
            : _site.HasCopies
                ? $"This site is the standby, and has no copy of the region \"{_settings.Name}\" yet. See the status of the sites."
            : _groups.SiteObstacle is { } forbidden ? forbidden
            : RestoreSource.ObstacleIn(Plan) is { } obstacle ? $"The region \"{_settings.Name}\" cannot start, because {obstacle}"
            : $"The region \"{_settings.Name}\" has not started, as far as this node knows: {Plan.Nodes.Count} of "
                + $"{_settings.BootstrapNodes} nodes have registered. Check that all of them are running and can reach each other.";
        foreach (var request in _waiting.RemoveWhere(request => request.Deadline <= now))
            Reject(request, SmrRejection.Unavailable, _watch.Loss ?? _watch.LastError ?? _routes.UnrecordedShardOf(request) ?? why);
        _expiryDue = null;
        ScheduleExpiry();
    }

    private void ScheduleExpiry()
    {
        if (_waiting.NextDue is not { } due || _expiryDue <= due)
            return;
        _expiryDue = due;
        Timers.StartSingleTimer(Signal.Overdue, due - Now);
    }

    private void Reject(RequestCompletion? completion, SmrRejection reason, string detail, TimeSpan retryAfter = default)
    {
        if (completion is null or RoutedRequest { HasCaller: false })
            Context.System.EventStream.Publish(new Event.UnhandledMessage(detail, Context.System.DeadLetters, Self));
        else
            completion.Answer(Results.Rejected(reason, detail, leader: null, retryAfter));
    }

    private enum Signal
    {
        /// <summary>Signals that a buffered request has reached its deadline.</summary>
        Overdue,
    }
}
