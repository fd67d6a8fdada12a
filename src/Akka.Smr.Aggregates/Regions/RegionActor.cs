using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// The actor for a region's <see cref="IActorRef"/> on one node. It finds each aggregate's shard in the <see cref="RoutingTable"/> and
/// forwards the message to that shard's proxy, which replies to the caller.
/// </summary>
internal sealed class RegionActor : TimerActor
{
    private static readonly TimeSpan WarnAfter = TimeSpan.FromMinutes(1);

    private readonly RegionSettings _settings;
    private readonly RegionGroups _groups;
    private readonly IActorRef _coordinator;
    private readonly LocalReplicaManager? _replicas;
    private readonly PlanWatch _watch;
    private readonly ReplicaReconciler? _reconciler;
    private readonly ShardStatsCollector? _stats;
    private readonly SuspendedLockSweep _sweep;
    private readonly PartialTransactionWatch? _losses;
    private readonly RepeatedErasures? _erasures;
    private readonly PendingRequestBuffer _waiting = new();
    private readonly ShardNameGuard _names;
    private readonly RoutingTable _routes;
    private readonly RegionMetrics _metrics;
    private readonly IActorRef _log;
    private readonly PlanFollower _follower;
    private readonly RequestRouter _router;
    private TimeSpan _warnAt = Now + WarnAfter;

    public RegionActor(
        RegionSettings settings,
        EntityMessageExtractor extractor,
        RegionGroups groups,
        IActorRef coordinator,
        LocalReplicaManager? replicas,
        RegionMetrics metrics,
        IActorRef log)
    {
        (_metrics, _log, _groups) = (metrics, log, groups);
        (_settings, _coordinator, _replicas) = (settings, coordinator, replicas);
        _watch = new PlanWatch(Context, Timers, groups, coordinator, replicas);
        _reconciler = replicas is null ? null : new ReplicaReconciler(
            Self, ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString(), settings, groups, coordinator,
            shard => replicas.DropBootstrap(Context, Plan, shard));
        var recorder = new BootstrapRecorder(Self, groups, coordinator);
        _names = new ShardNameGuard(Smr.Get(Context.System), groups, Self, coordinator);
        _routes = new RoutingTable(Self, Timers, groups, _watch, _waiting, recorder);
        _sweep = new SuspendedLockSweep(Self, settings, _routes.ShardOf);
        _losses = replicas is null ? null : new PartialTransactionWatch(Context.System, groups, metrics);
        _erasures = replicas is null ? null : new RepeatedErasures(Smr.Get(Context.System), settings);
        _stats = replicas is null ? null
            : new ShardStatsCollector(Self, settings, _routes.ShardOf, coordinator)
            {
                Metrics = metrics,
                Pause = _watch.Pause,
                Cores = CoreUse.Of(Context.System),
            };
        _follower = new PlanFollower(Context, groups, _watch, _routes, replicas, recorder, _names, _stats, metrics);
        _router = new RequestRouter(Context, Timers, settings, extractor, _routes, _waiting, _follower);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private RegionPlan Plan => _routes.Plan;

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
        _routes.ApplyHold(_metrics.PurgedIds, Now);
        _follower.WatchSite();
        _watch.Poll(Plan);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _metrics.StopReporting();
        _router.Stop();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (!ProxyApi.TryUnwrapSpan(ref message, out var span))
            return base.AroundReceive(receive, message);
        _router.Span = span;
        var isHandled = AroundReceive(receive, message);
        _router.Span = default;
        return isHandled;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PlanWatch.PollDue when !_follower.IsInService:
                _watch.Poll(Plan);
                if (_follower.Site.Role == SiteRole.Standby)
                    _replicas?.StartNextCleanup(Context, Plan);
                break;
            case NodeAlive alive:
                _watch.Pause.OnAlive(alive, Plan);
                break;
            case SiteView:
                if (_follower.OnSiteChanged())
                    _router.OnSiteRoleChanged();
                break;
            case RoutingTable.RedirectedQuery redirected:
                _routes.Resend(redirected, Now);
                break;
            case PlanWatch.PollDue:
                _watch.Poll(Plan);
                WarnIfNotStarted();
                _follower.RecordOwnShards();
                if (_groups.Addresses.Unconfirmed.Count == 0)
                    _reconciler?.StartIfDue(Plan, Now);
                _names.ReserveIfDue(Plan);
                _stats?.StartIfDue(Plan, Now);
                _sweep.StartIfSuspended(Plan);
                _losses?.StartIfDue(Plan, Now);
                _erasures?.StartIfDue(Plan);
                _replicas?.StartNextCleanup(Context, Plan);
                _replicas?.TendDisk(Context, Plan);
                break;
            case ShardDataCleaner.CleanupCompleted cleanup:
                _replicas!.OnCleanupCompleted(cleanup.IsClean, Plan);
                if (_follower.IsInService || _follower.Site.Role == SiteRole.Standby)
                    _replicas.StartNextCleanup(Context, Plan);
                break;
            case StartingSubscribers.IMessage subscriber:
                _routes.OnSubscriber(subscriber, Now);
                break;
            case PurgedIdHold hold:
                _routes.ApplyHold(hold, Now);
                break;
            case RoutingTable.OwnerLookup search:
                _routes.LookUpOwner(search);
                break;
            case RequestCompleted { About: ShowLoad } completed:
                if (completed.Result.Value is RegionLoad load)
                    _replicas!.OnLoadKnown(load, Plan);
                break;
            case RequestCompleted completed when _routes.OnReply(completed, Now):
                _router.ScheduleExpiry();
                break;
            case RequestCompleted completed when _reconciler?.OnReply(completed) == true || _stats?.OnReply(completed) == true:
                break;
            case RequestCompleted completed when _sweep.OnReply(completed, Now) || _names.OnReply(completed):
                break;
            case RequestCompleted completed:
                OnPlanReply(completed);
                break;
            case RouteUnordered route:
                _router.Route(route.Slice, route.Message, route.Completion, isUnordered: true);
                break;
            case RouteCall call:
                _router.Route(call.Slice, call.Message, call.Completion, isUnordered: false);
                break;
            case OverdueTransactions overdue:
                RegionExtension.Of(Context.System).TransactionDriverFor(_settings.Name)
                    .Tell(new TransactionDriver.Resolve(_settings.Name, overdue.Parts));
                break;
            case RequestRouter.Signal.Overdue:
                RejectOverdue();
                break;
            case var _ when _watch.TryHandle(message, Sender, Plan):
                break;
            case var _ when !ProxyApi.IsUserMessage(message):
                Unhandled(message);
                break;
            default:
                _router.Route(message);
                break;
        }

        _metrics.Buffering(_waiting.Count);
    }

    private void OnPlanReply(RequestCompleted completed)
    {
        var arrivedAt = _watch.ArrivedAt;
        if (_watch.OnReply(completed, Plan) is { } newer && _names.Admit(newer) is { } plan)
        {
            var isFirst = plan.IsFounded && !Plan.IsFounded;
            _follower.Follow(plan);
            _log.Tell(new RegionLog.PlanApplied(plan));

            // New shards are in memory, and a bulk load could fill a small heap before the next node heartbeat.
            if (isFirst && _follower.IsInService)
                _replicas?.TendDisk(Context, Plan);
        }
        else if (arrivedAt != _watch.ArrivedAt)
        {
            _follower.FollowAgain();
        }

        _metrics.NameConflict = _names.Conflict;

        // Only the reply to a command shows that the region is still new. A read may come from a replica that replays its log.
        if (Plan.IsFounded || completed is { About: NodeHeartbeat, Result.IsDone: true })
            _groups.Node.ReportAwaitsNodes(
                !Plan.IsFounded && _replicas?.BootstrapId?.Value is null && (_watch.Loss ?? _names.Conflict) is null);
        if (completed is not ({ About: NodeHeartbeat } or { About: NodeCopyCheck, Result.IsDone: false }) || _replicas is null)
            return;
        _replicas.OnHeartbeatCompleted(completed.Result.IsDone, Plan);
        if (completed.Result.IsDone && _replicas.NeedsLoad(Plan))
        {
            var query = new ShowLoad();
            _coordinator.Submit(new SmrQuery(query, ReadConsistency.Linearizable), MessageKind.Query, new ActorCompletion(Self, query));
        }
    }

    /// <summary>While the coordinator group itself waits, its replica logs the warning.</summary>
    private void WarnIfNotStarted()
    {
        if (Plan.IsFounded || Plan.Nodes.Count == 0 || Plan.Nodes.Count >= _settings.BootstrapNodes || Now < _warnAt)
            return;
        _warnAt = TimeSpan.MaxValue;
        Context.GetLogger().Warning("Region {0} has not started yet: {1}", _settings.Name, RegionWait.Describe(_groups, Plan));
    }

    private void RejectOverdue()
    {
        var why = _names.Conflict is { } conflict ? conflict
            : Plan is { IsFounded: true, AwaitsErasures: true } ? RestoreGate.Describe(_settings.Name)
            : Plan.IsFounded ? $"The aggregate is still moving to another shard of the region \"{_settings.Name}\". "
                + $"Check that both shards and group 0 have a majority of their members."
            : _follower.Site.HasCopies
                ? $"This site is the standby, and has no copy of the region \"{_settings.Name}\" yet. See the status of the sites."
            : _groups.SiteObstacle is { } forbidden ? forbidden
            : RestoreSource.ObstacleIn(Plan) is { } obstacle ? $"The region \"{_settings.Name}\" cannot start, because {obstacle}"
            : $"The region \"{_settings.Name}\" has not started, as far as this node knows: {RegionWait.Describe(_groups, Plan)}";
        _router.RejectOverdue(request =>
            _watch.Loss ?? _watch.LastError ?? _routes.UnrecordedShardOf(request) ?? _routes.UnsubscribedShardOf(request)
            ?? (IsHeldAsPurged(request) ? _routes.PurgedIds.Describe(_settings.Name) : why));

        bool IsHeldAsPurged(RoutedRequest request) =>
            Plan is { IsFounded: true, AwaitsErasures: false } && _routes.PurgedIds.Holds(request.Message, Plan);
    }
}
