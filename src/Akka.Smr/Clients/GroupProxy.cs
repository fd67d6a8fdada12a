using System.Diagnostics;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The actor that a group's ref points to. It serializes each message once, finds the leader, and sends pending requests in batches.
/// It retries within a session, so that no command is applied twice. Every request is completed exactly once within <c>request-timeout</c>,
/// with the reply or with what is known about the outcome.
/// </summary>
/// <remarks>
/// The actor owns the requests and the session. <see cref="ProxyRouting"/> tracks replicas and leader, <see cref="GroupDescriptionCache"/>
/// the handled types and limits, and <see cref="ProxyShutdown"/> the shutdown of the node.
/// </remarks>
internal sealed partial class GroupProxy : TimerActor
{
    private readonly GroupSettings _settings;
    private readonly ProxyRouting _routing;
    private readonly GroupDescriptionCache _description;
    private readonly ShardNameCheck _shardName;
    private readonly ProxyShutdown _shutdown;
    private readonly ProxySession _session;
    private readonly PendingTable _pending;
    private readonly InflightTable _inflight = new();
    private readonly CommandQueue _commands;
    private readonly RequestQueue[] _queries;

    // Bounded queries that the nearest replica should answer immediately. Queries that wait for a leader cannot block this queue.
    private readonly RequestQueue _immediateQueries;

    // The other bounded queries. On a node without a zone, this is the queue of the linearizable queries.
    private readonly RequestQueue _boundedQueries;
    private readonly RequestQueue[] _queues;

    // Requests that arrived before the state machine's handled types were known, in order.
    private readonly Queue<PendingRequest> _undescribed = new();
    private readonly GroupMetrics _metrics;
    private readonly RequestEncoder _encoder;
    private readonly SiteGate _siteGate;
    private IActorRef? _longPollClient;
    private long _lastArrival;

    // The span in which the current message was sent; the default if tracing is off.
    private ActivityContext _callersSpan;

    public GroupProxy(GroupSettings settings, IActorRef? localReplica, Func<string, IActorRef?>? resolve, Func<int, int>? random)
    {
        _settings = settings;
        _lease = SiteContext.Of(Context.System).LeaseFor(settings.Owner);
        _metrics = SmrMetrics.ForProxy(settings.Name, settings.NodeName);
        _encoder = new RequestEncoder(settings, Context);
        _siteGate = new SiteGate(Context.System, settings.Owner);
        random ??= RandomSource.For(Context.System, $"proxy of {settings.Name}").Next;
        _routing = new ProxyRouting(settings, Context, localReplica, resolve ?? ReplicaRefs.In(Context.System, settings.Name));
        _description = new GroupDescriptionCache(settings, _routing, NewBackoff(), UserJson.Of(Context.System.Serialization).BoundNameOf);
        _shutdown = new ProxyShutdown(settings, Self);
        _shardName = new ShardNameCheck(settings, _routing, Context.System.Log);
        _pending = new PendingTable(settings.MaxPendingRequests, settings.MaxPendingBytes);
        _session = new ProxySession(settings.Sessions.WindowCommands);
        _commands = new CommandQueue(NewBackoff(), _session);
        _queries = [.. Enum.GetValues<ReadConsistency>().Select(consistency => new RequestQueue(NewBackoff(), consistency))];
        _immediateQueries = new RequestQueue(NewBackoff(), ReadConsistency.Linearizable) { PrefersNearby = true };
        _boundedQueries = settings.Zone.Length == 0
            ? _queries[(int)ReadConsistency.Linearizable]
            : new RequestQueue(NewBackoff(), ReadConsistency.Linearizable) { PrefersNearby = true, WaitsForBound = true };
        _queues = [_commands, .. _queries.Union([_boundedQueries]), _immediateQueries];

        Backoff NewBackoff() => new(settings.RetryInterval / 16, settings.RetryInterval, random);
    }

    /// <summary>Creates the proxy of a group, with this node's replica if it has one.</summary>
    public static Props Props(GroupSettings settings, IActorRef? localReplica) =>
        Props(settings, localReplica, resolve: null, random: null);

    /// <summary>Creates a proxy with custom functions for resolving replicas and for drawing a random number below a bound.</summary>
    public static Props Props(GroupSettings settings, IActorRef? localReplica, Func<string, IActorRef?>? resolve, Func<int, int>? random) =>
        Actor.Props.Create(() => new GroupProxy(settings, localReplica, resolve, random));

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private static TimeSpan PreciseNow => Context.System.Scheduler.HighResMonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        _routing.SubscribeToLeaders();
        _description.RefreshIfDue(Now);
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
                OnReplies(batch);
                ProcessDueWork();
                break;
            case GroupDescription description:
                OnDescribed(description);
                ProcessDueWork();
                break;
            case LeaderKnown notification:
                OnLeaderKnown(notification);
                ProcessDueWork();
                break;
            case DisassociatedEvent lost:
                OnConnectionLost(lost.RemoteAddress.ToString());
                ProcessDueWork();
                break;
            case NodesKnown known:
                if (_routing.OnNodesKnown(known))
                    _description.Refresh(Now);
                break;
            case MembersKnown known:
                _routing.Finder.UpdateMembers(known.Addresses, leader: null);
                break;
            case AddressesExcluded excluded:
                _routing.Exclude(excluded.Addresses);
                break;
            case ReplicaMoved moved:
                _routing.OnReplicaMoved(moved);
                _description.Refresh(Now);
                ProcessDueWork();
                break;
            case ClientRequest request:
                Accept(request.Message, request.Intent, request.Caller);
                break;
            case AdministrationRequest request when _siteGate.RefusalOf(request) is { } refusal:
                Refuse(request.Caller, SmrRejection.NotPrimary, refusal);
                break;
            case AdministrationRequest request:
                Context.ActorOnSameDispatcher(AdministrationCall.Props(
                    request, _settings, _routing.AddressesFor(request), _routing.Finder.Candidates, _routing.Replicas));
                break;
            case SurveyRequest request:
                Context.ActorOnSameDispatcher(SurveyCall.Props(request, _settings, _routing.Finder.Candidates, _routing.Replicas));
                break;
            case HistoricalQueryRequest request:
                Context.ActorOnSameDispatcher(
                    HistoricalQueryCall.Props(request, _settings, _routing.NearestFirst(Now), _routing.Replicas, _encoder));
                break;
            case LongPollRequest request:
                _longPollClient ??= Context.ActorOnSameDispatcher(LongPollClient.Props(_settings));
                _longPollClient.Tell(_routing.Route(request, Now));
                break;
            case NearbyReplicaSilent silent:
                _routing.OnSilent(silent.Address);
                break;
            case PrepareToLeave:
                if (_shutdown.Start(Sender))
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
        Context.System.EventStream.Unsubscribe(Self);
        while (_pending.First is { } request)
            Finish(request, RetryDecision.Stopped(request));
        CloseSession();
        _metrics.Dispose();
    }

    private void Accept(object message, MessageKind intent, RequestCompletion? caller)
    {
        var request = IncomingRequests.Unwrap(message, intent, caller, ++_lastArrival, Now + _settings.RequestTimeout, _settings.Read);
        if (request.Message is null)
            Refuse(caller, SmrRejection.NotHandled, "The request contains no message.");
        else if (_shutdown.HasStarted)
            Refuse(
                caller,
                SmrRejection.NodeLeaving,
                "This node is leaving and takes no new requests; send it again through another node, or when this one is back.");
        else if (_siteGate.RefusalOf(request, request.Intent) is { } refusal)
            Refuse(caller, SmrRejection.NotPrimary, refusal);
        else if (_pending.IsFull)
            Refuse(
                caller, SmrRejection.Overloaded,
                $"{_settings.MaxPendingRequests} requests are already pending, which is the limit. "
                + $"Retry later or raise max-pending-requests.", _settings.RetryInterval);
        else if ((Identifiers.Problem((message as SmrCommand)?.Session, "session name")
            ?? IncomingRequests.ValidateSession(request, _settings)) is { } fault)
            Refuse(caller, SmrRejection.InvalidSession, fault);
        else if (IncomingRequests.ValidateKey(request) is { } problem)
            Refuse(caller, SmrRejection.InvalidKey, problem);
        else
            Add(request);
    }

    private void Add(PendingRequest request)
    {
        request.Activity = SmrTracing.StartRequest(_settings.Name, request.Intent == MessageKind.Query, _callersSpan);
        request.ArrivedAt = PreciseNow;
        _pending.Add(request);
        _metrics.Pending = _pending.Count;
        if (_description.Classifier is null)
            _undescribed.Enqueue(request);
        else
            Prepare(request);
        if (_isFlushScheduled)
            return;
        _isFlushScheduled = true;
        Self.Tell(FlushBatch.Instance);
    }

    /// <summary>Classifies and serializes a request, or rejects it if it is invalid.</summary>
    private void Prepare(PendingRequest request)
    {
        var message = request.Message!;
        var entityMessage = message as IEntityMessage;
        var type = (entityMessage?.Message ?? message).GetType();
        var kind = _description.Classifier!.Classify(type);
        if (kind == MessageKind.None)
        {
            // The state machine may have been upgraded, so refresh its description. The refresh is rate-limited.
            _description.RefreshIfDue(Now);
            if (_description.IsRefreshing)
            {
                _undescribed.Enqueue(request);
                return;
            }

            Reject(request, SmrRejection.NotHandled, $"The group \"{_settings.Name}\" declares no handler for {type}.");
            return;
        }

        if (request.Intent != MessageKind.None && request.Intent != kind)
        {
            var declared = kind == MessageKind.Query ? "a query" : "a command";
            Reject(request, SmrRejection.NotHandled, $"The group \"{_settings.Name}\" declares {type} as {declared}.");
            return;
        }

        if (_siteGate.RefusalOf(request, kind) is { } refusal)
        {
            Reject(request, SmrRejection.NotPrimary, refusal);
            return;
        }

        if (kind == MessageKind.Query)
            request.Kind = RequestKind.Query;
        if (!TryEncode(request, entityMessage?.For(kind) ?? message, type))
            return;
        if (request.Kind == RequestKind.CallersSession)
            WrapInCallersSession(request);
        QueueOf(request).Enqueue(request);
    }

    private bool TryEncode(PendingRequest request, object message, Type type)
    {
        // Every version that supports entity messages reads format version 2, whether or not the log says so.
        var formatVersion = request.Message is IEntityMessage ? PayloadFormatVersion.Second : _description.FormatVersion;
        if (KeyedRequests.EncodeLookup(request) is not { } bytes
            && !(_encoder.TryEncode(message, type, request.HeaderBytes, formatVersion, out bytes, out var error)
                && KeyedRequests.TryWriteKey(request, bytes, Context.System.Serialization, _settings.IdempotencyKeyRetention, out error)))
        {
            Reject(request, SmrRejection.NotSerializable, error);
            return false;
        }

        var length = bytes.Length - request.SessionHeaderBytes;
        if (length > _description.MaxPayloadBytes)
        {
            Reject(request, SmrRejection.TooLarge,
                $"{type} has {length} bytes, but the limit is {_description.MaxPayloadBytes}; see max-command-bytes.");
            return false;
        }

        if (!_pending.TryReserve(request, length))
        {
            Finish(request, Results.Rejected(
                SmrRejection.Overloaded,
                $"The pending requests would exceed the limit of {_settings.MaxPendingBytes} bytes. "
                + $"Retry later or raise max-pending-bytes.",
                _routing.LeaderName, _settings.RetryInterval));
            return false;
        }

        request.SetBody(bytes);
        return true;
    }

    /// <summary>
    /// Wraps a command in its caller's session. A caller does not acknowledge replies, so the low-water mark trails by half the window.
    /// This bounds the group's memory for the session, and that many recent commands can still be retried.
    /// </summary>
    private void WrapInCallersSession(PendingRequest request)
    {
        var lowWater = Math.Max(0, request.Sequence - Math.Max(1, _description.SessionWindow / 2));
        request.Wrap(0, request.Sequence, lowWater);
    }

    private void Reject(PendingRequest request, SmrRejection reason, string detail) =>
        Finish(request, Results.Rejected(reason, detail, _routing.LeaderName));

    private void Refuse(RequestCompletion? caller, SmrRejection reason, string detail, TimeSpan retryAfter = default)
    {
        _metrics.RequestCompleted(isQuery: false, SmrOutcome.Rejected, reason, TimeSpan.Zero);
        caller?.Answer(Results.Rejected(reason, detail, _routing.LeaderName, retryAfter));
    }

    /// <summary>Completes a request exactly once and releases its resources.</summary>
    private void Finish(PendingRequest request, in SmrResult<object?> result)
    {
        if (!_pending.Remove(request))
            return;
        Measure(request, result);
        _inflight.RemoveAttemptsOf(request);
        if (request.Kind == RequestKind.OwnSession)
            _session.Settle(request.SessionId, request.Sequence);
        request.MarkAnswered();
        if (request == _opening)
            OnOpeningEnded(result);
        else
            request.Caller?.Answer(_shardName.Explain(result));
    }
}
