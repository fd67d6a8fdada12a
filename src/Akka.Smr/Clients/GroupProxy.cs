using System.Diagnostics;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <summary>
/// The actor that a group's ref points to. It serializes each message once, finds the leader, and sends pending requests in batches.
/// It retries within a session, so that no command is applied twice. Every request is completed exactly once within <c>request-timeout</c>,
/// with the reply or with what is known about the outcome.
/// </summary>
/// <remarks>
/// A request passes through <see cref="RequestIntake"/>, <see cref="ProxyQueues"/>, <see cref="BatchSender"/> and
/// <see cref="ReplyHandler"/>. <see cref="BatchRetries"/> returns it to its queue, and <see cref="RequestTracker"/> completes it.
/// </remarks>
internal sealed class GroupProxy : TimerActor
{
    private readonly GroupSettings _settings;
    private readonly ProxyContext _proxy;
    private readonly ProxyQueues _queues;
    private readonly RequestTracker _tracker;
    private readonly RequestIntake _intake;
    private readonly BatchSender _batches;
    private readonly BatchRetries _retries;
    private readonly ReplyHandler _replies;
    private IActorRef? _longPollClient;
    private bool _isFlushScheduled;
    private TimeSpan _tickDue;

    // The span in which the current message was sent; the default if tracing is off.
    private ActivityContext _callersSpan;

    public GroupProxy(GroupSettings settings, IActorRef? localReplica, Func<string, IActorRef?>? resolve, Func<int, int>? random)
    {
        var batcher = MessageBatcher.Of(Context.System);
        _settings = settings;
        _proxy = new ProxyContext(Context, settings, localReplica, resolve, random);
        _queues = new ProxyQueues(_proxy);
        _tracker = new RequestTracker(_proxy, _queues.Commands);
        _intake = new RequestIntake(_proxy, _tracker, _queues);
        _batches = new BatchSender(_proxy, _queues, _tracker.Pending, batcher);
        _retries = new BatchRetries(_proxy, _queues);
        _replies = new ReplyHandler(_proxy, _tracker, _queues, _retries);
    }

    private ProxyRouting Routing => _proxy.Routing;

    /// <summary>Creates the proxy of a group, with this node's replica if it has one.</summary>
    public static Props Props(GroupSettings settings, IActorRef? localReplica) =>
        Props(settings, localReplica, resolve: null, random: null);

    /// <summary>Creates a proxy with custom functions for resolving replicas and for drawing a random number below a bound.</summary>
    public static Props Props(GroupSettings settings, IActorRef? localReplica, Func<string, IActorRef?>? resolve, Func<int, int>? random) =>
        Actor.Props.Create(() => new GroupProxy(settings, localReplica, resolve, random));

    protected override void PreStart()
    {
        SharedSubscription<DisassociatedEvent>.Add(Context);
        SharedSubscription<ThisActorSystemQuarantinedEvent>.Add(Context);
        Routing.SubscribeToLeaders();
        _proxy.Description.Prefetch(_proxy.Now);
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not TracedMessage traced)
            return base.AroundReceive(receive, message);
        _callersSpan = traced.Caller;
        var isHandled = AroundReceive(receive, traced.Message);
        _callersSpan = default;
        return isHandled;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FlushBatch:
                _isFlushScheduled = false;
                ProcessDueWork();
                break;
            case Signal.Tick:
                ProcessDueWork();
                break;
            case ReplyBatch batch:
                _replies.OnReplies(batch);
                ProcessDueWork();
                break;
            case ReplyFetched fetched:
                _replies.OnFetched(fetched);
                ProcessDueWork();
                break;
            case GroupDescription description:
                _intake.OnDescribed(description);
                ProcessDueWork();
                break;
            case LeaderKnown notification:
                _retries.OnLeaderKnown(notification);
                ProcessDueWork();
                break;
            case DisassociatedEvent lost:
                _retries.OnConnectionLost(lost.RemoteAddress.ToString());
                ProcessDueWork();
                break;
            case ThisActorSystemQuarantinedEvent quarantined:
                // Any other node, such as a client that was suspended, must not get this one restarted.
                if (Routing.Finder.Candidates.Contains(quarantined.RemoteAddress.ToString()))
                    QuarantinedProxies.Of(Context.System).Add(_settings.Name, quarantined.RemoteAddress);
                break;
            case NodesKnown known:
                if (Routing.OnNodesKnown(known))
                    _proxy.Description.Refresh(_proxy.Now);
                break;
            case MembersKnown known:
                Routing.Finder.UpdateMembers(known.Addresses, leader: null);
                break;
            case AddressesExcluded excluded:
                Routing.Exclude(excluded.Addresses);
                break;
            case ReplicaMoved moved:
                Routing.OnReplicaMoved(moved);
                _proxy.Description.Refresh(_proxy.Now);
                ProcessDueWork();
                break;
            case LocalMembership local:
                if (!Routing.OnLocalMembership(Sender, local.IsInUse))
                    break;
                _proxy.Description.Refresh(_proxy.Now);
                ProcessDueWork();
                break;
            case ClientRequest request:
                Accept(request.Message, request.Intent, request.Caller);
                break;
            case AdministrationRequest request when _proxy.SiteGate.RefusalOf(request) is { } refusal:
                _tracker.Refuse(request.Caller, SmrRejection.NotPrimary, refusal);
                break;
            case AdministrationRequest request:
                Context.ActorOnSameDispatcher(AdministrationCall.Props(request, _settings, Routing.RouteOf(request), Routing.Replicas));
                break;
            case FindRoute find:
                Sender.Tell(Routing.RouteOf(find.Request));
                break;
            case SurveyRequest request:
                Context.ActorOnSameDispatcher(SurveyCall.Props(request, _settings, Routing.Finder.Candidates, Routing.Replicas));
                break;
            case HistoricalQueryRequest request:
                Context.ActorOnSameDispatcher(
                    HistoricalQueryCall.Props(request, _settings, Routing.NearestFirst(_proxy.Now), Routing.Replicas, _proxy.Encoder));
                break;
            case MemberQueryRequest request:
                Context.ActorOnSameDispatcher(
                    MemberQueryCall.Props(request, _settings, Routing.Finder.Candidates, Routing.Replicas, _proxy.Encoder));
                break;
            case LongPollRequest request:
                _longPollClient ??= Context.ActorOnSameDispatcher(LongPollClient.Props(_settings));
                _longPollClient.Tell(Routing.Route(request, _proxy.Now));
                break;
            case NearbyReplicaSilent silent:
                Routing.OnSilent(silent.Address);
                break;
            case PrepareToLeave:
                if (_proxy.Shutdown.Start(Sender))
                    ProcessDueWork();
                break;
            case ISmrMessage or Status:
                // These are not user requests. Never answer a failure with another failure.
                Unhandled(message);
                break;
            default:
                Accept(message, MessageKind.None, ProxyApi.CallerFor(Sender, Context));
                break;
        }
    }

    protected override void PostStop()
    {
        SharedSubscription<DisassociatedEvent>.Remove(Context);
        SharedSubscription<ThisActorSystemQuarantinedEvent>.Remove(Context);
        while (_tracker.Pending.First is { } request)
            _tracker.Finish(request, RetryDecision.Stopped(request));
        _batches.CloseSession();
        _proxy.Metrics.Dispose();
    }

    private void Accept(object message, MessageKind intent, RequestCompletion? caller)
    {
        if (!_intake.TryAccept(message, intent, caller, _callersSpan) || _isFlushScheduled)
            return;
        _isFlushScheduled = true;
        Self.Tell(FlushBatch.Instance);
    }

    /// <summary>Does all work that is due. It runs after every message that may have changed what is due.</summary>
    private void ProcessDueWork()
    {
        var now = _proxy.Now;
        _tracker.Expire(now);
        _intake.DropExpired();
        foreach (var queue in _queues.All)
            _retries.RetryTimedOutBatches(queue, now);
        if (_intake.NeedsDescription)
            _proxy.Description.RetryIfDue(now);
        _tracker.OpenSessionIfNeeded(now);
        foreach (var queue in _queues.All)
            _batches.Send(queue, now);
        ScheduleTick(now);
        _proxy.Shutdown.ConfirmIfDrained(_tracker.Pending.Count);
    }

    /// <summary>Sets the single timer for the next deadline. No timer runs while no request is pending.</summary>
    private void ScheduleTick(TimeSpan now)
    {
        if (_tracker.Pending.NextDeadline is not { } due)
            return;
        due = _queues.DeadlineBefore(due, now);
        if (_proxy.Description.Classifier is null && _proxy.Description.NextRefreshAt < due)
            due = _proxy.Description.NextRefreshAt;
        if (Timers.IsTimerActive(Signal.Tick) && _tickDue <= due)
            return;

        _tickDue = due;
        var delay = due - now;
        var minDelay = TimeSpan.FromMilliseconds(1);
        Timers.StartSingleTimer(Signal.Tick, delay > minDelay ? delay : minDelay);
    }

    private enum Signal
    {
        /// <summary>A deadline has been reached.</summary>
        Tick,
    }
}
