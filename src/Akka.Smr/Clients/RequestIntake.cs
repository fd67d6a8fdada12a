using System.Diagnostics;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Clients;

/// <summary>Validates, classifies and serializes the requests that arrive at a proxy, and queues them.</summary>
internal sealed class RequestIntake(ProxyContext proxy, RequestTracker tracker, ProxyQueues queues)
{
    private readonly GroupSettings _settings = proxy.Settings;
    private readonly SheddableCommands _sheddable = new();

    // Requests that arrived before the state machine's handled types were known, in order.
    private readonly Queue<PendingRequest> _undescribed = new();

    public bool NeedsDescription => _undescribed.Count > 0 || (proxy.Description.Classifier is null && tracker.Pending.Count > 0);

    private string ShedDetail => field ??=
        $"The group \"{_settings.Name}\" receives commands faster than it applies them, so this one was not sent. Retry later at a lower "
        + "rate. To queue longer bursts, raise "
        + (_settings.MaxQueueDelay > TimeSpan.Zero
            ? $"max-queue-delay ({_settings.MaxQueueDelay.TotalMilliseconds:0} ms)."
            : $"request-timeout ({_settings.RequestTimeout.TotalMilliseconds:0} ms) and max-pending-requests "
                + $"({_settings.MaxPendingRequests}).");

    /// <summary>Takes a caller's request. Returns false if it was refused before it became pending.</summary>
    public bool TryAccept(object message, MessageKind intent, RequestCompletion? caller, in ActivityContext callersSpan)
    {
        var now = proxy.Now;
        var deadline = now + _settings.RequestTimeout;
        var request = IncomingRequests.Unwrap(message, intent, caller, tracker.NextArrival(), deadline, _settings.Read);
        if (RefusalOf(request, message, now) is var (reason, detail))
        {
            tracker.Refuse(caller, reason, detail, reason == SmrRejection.Overloaded ? _settings.RetryInterval : default);
            return false;
        }

        tracker.Add(request, callersSpan);
        Prepare(request);
        return true;
    }

    public void OnDescribed(GroupDescription description)
    {
        if (description.Group != _settings.Name || !proxy.ShardName.Admits(description, proxy.Sender))
            return;
        if (proxy.Routing.OnDescribed(description, proxy.Sender, proxy.Now))
            proxy.Description.Refresh(proxy.Now);
        if (proxy.Sender.Path.Address.HasLocalScope)
            proxy.Hosted.Record(_settings, description);
        if (description.WindowCommands > 0)
            proxy.Session.Limit(description.WindowCommands);
        if (!proxy.Description.Update(description))
        {
            foreach (var request in _undescribed)
                request.Fault = description.Fault;
            return;
        }

        // A request of an unknown type may return to the queue.
        for (var count = _undescribed.Count; count > 0; count--)
        {
            if (_undescribed.Dequeue() is { IsAnswered: false } request)
                Prepare(request);
        }
    }

    /// <summary>Forgets the requests that have timed out while they waited for a description.</summary>
    public void DropExpired()
    {
        while (_undescribed.TryPeek(out var waiting) && waiting.IsAnswered)
            _undescribed.Dequeue();
    }

    private (SmrRejection Reason, string Detail)? RefusalOf(PendingRequest request, object message, TimeSpan now)
    {
        if (request.Message is null)
            return (SmrRejection.NotHandled, "The request contains no message.");
        if (proxy.Shutdown.Rejects(request.Intent))
        {
            return (SmrRejection.NodeLeaving,
                "This node is leaving and takes no new requests; send it again through another node, or when this one is back.");
        }

        if (proxy.SiteGate.RefusalOf(request, request.Intent) is { } refusal)
            return (SmrRejection.NotPrimary, refusal);
        if (!proxy.Shedder.HasRoom(now, queues.Commands.Count, queues.Commands.InFlight)
            && _sheddable.Include(request, proxy.Description.Classifier))
        {
            proxy.Shedder.OnRefused(now);
            return (SmrRejection.Overloaded, ShedDetail);
        }

        if (tracker.Pending.IsFull)
        {
            proxy.Shedder.OnLimitReached(now);
            return (SmrRejection.Overloaded,
                $"{_settings.MaxPendingRequests} requests are already pending, which is the limit. "
                + $"Retry later or raise max-pending-requests.");
        }

        var fault = Identifiers.Problem((message as SmrCommand)?.Session, "session name")
            ?? IncomingRequests.ValidateSession(request, _settings);
        if (fault is not null)
            return (SmrRejection.InvalidSession, fault);
        return IncomingRequests.ValidateKey(request) is { } problem ? (SmrRejection.InvalidKey, problem) : null;
    }

    /// <summary>Classifies and serializes a request, or rejects it if it is invalid.</summary>
    private void Prepare(PendingRequest request)
    {
        var message = request.Message!;
        var entityMessage = message as IEntityMessage;
        var content = entityMessage?.Message ?? message;
        var type = content.GetType();
        if (proxy.Description.KindOf(content) is not { } kind)
        {
            _undescribed.Enqueue(request);
            return;
        }

        // A request of an unknown type keeps its place until the group has described it.
        if (kind == MessageKind.Query)
            tracker.LeaveLane(request);
        else if (request.Lane is null && LaneOf(request) is { } lane)
            proxy.Order.Add(request, lane);
        if (kind == MessageKind.None)
        {
            // The state machine may have been upgraded, so refresh its description. The refresh is rate-limited.
            proxy.Description.RefreshIfDue(proxy.Now);
            if (proxy.Description.IsRefreshing)
            {
                _undescribed.Enqueue(request);
                return;
            }

            tracker.Reject(
                request,
                MayBeHandledLater(content) ? SmrRejection.NotYetHandled : SmrRejection.NotHandled,
                $"The group \"{_settings.Name}\" declares no handler for {UnionType.Describe(content)}. "
                + "If a deployment is adding one, retry after it.");
            return;
        }

        if (request.Intent != MessageKind.None && request.Intent != kind)
        {
            var declared = kind == MessageKind.Query ? "a query" : "a command";
            tracker.Reject(request, SmrRejection.NotHandled, $"The group \"{_settings.Name}\" declares {type} as {declared}.");
            return;
        }

        if (proxy.SiteGate.RefusalOf(request, kind) is { } refusal)
        {
            tracker.Reject(request, SmrRejection.NotPrimary, refusal);
            return;
        }

        if (kind == MessageKind.Query)
            request.Kind = RequestKind.Query;
        if (!TryEncode(request, entityMessage?.For(kind) ?? message, type))
            return;
        if (request.Kind == RequestKind.CallersSession)
            WrapInCallersSession(request);
        queues.Enqueue(request);
    }

    /// <summary>Returns true for a marked request whose handler this node's own code has, or may have.</summary>
    private bool MayBeHandledLater(object message)
    {
        var type = message.GetType();
        var lacksHandler = proxy.Hosted.In(_settings) is { } own
            && new TypeClassifier(own, UserJson.Of(proxy.Serialization).BoundNameOf).KindOf(message) == MessageKind.None;
        return _settings.StrictRequests && !lacksHandler
            && proxy.Encoder.TryEncode(message, type, reservedBytes: 0, out _, out var mark, out _) && !mark.IsNone;
    }

    /// <summary>Returns a command's lane. A region's own messages have none, because one may end a lock for which others wait.</summary>
    private uint? LaneOf(PendingRequest request) =>
        request.Kind == RequestKind.Idempotent || request.Intent == MessageKind.Query ? null
        : (request.Message as IEntityMessage)?.OrderedEntity is { } entity ? CommandOrder.LaneOf(entity)
        : _settings.Region.Length == 0 && request.Message is not IEntityMessage ? 0
        : null;

    private bool TryEncode(PendingRequest request, object message, Type type)
    {
        var mark = default(RequestMark);
        if (KeyedRequests.EncodeLookup(request) is not { } bytes
            && !(proxy.Encoder.TryEncode(message, type, request.HeaderBytes, out bytes, out mark, out var error)
                && KeyedRequests.TryWriteKey(request, bytes, proxy.Serialization, _settings.IdempotencyKeyRetention, out error)))
        {
            tracker.Reject(request, SmrRejection.NotSerializable, error);
            return false;
        }

        var payload = bytes.AsSpan(request.SessionHeaderBytes);
        if (payload.Length > proxy.Description.MaxPayloadBytes && !UserPayload.IsExempt(payload, _settings))
        {
            tracker.Reject(request, SmrRejection.TooLarge,
                $"{type} has {payload.Length} bytes, but the limit is {proxy.Description.MaxPayloadBytes}; see max-command-bytes.");
            return false;
        }

        if (!tracker.Pending.TryReserve(request, payload.Length) && !UserPayload.IsExempt(payload, _settings))
        {
            proxy.Shedder.OnLimitReached(proxy.Now);
            var reason = tracker.Pending.WouldExceedLimit(payload.Length)
                ? $"The pending requests would exceed the limit of {_settings.MaxPendingBytes} bytes. "
                    + "Retry later or raise max-pending-bytes."
                : "The pending requests and logs of this process fill its free memory. Retry later or give the process more memory.";
            tracker.Finish(request, Results.Rejected(SmrRejection.Overloaded, reason, proxy.Routing.LeaderName, _settings.RetryInterval));
            return false;
        }

        request.SetBody(bytes);
        request.Mark = mark;
        return true;
    }

    /// <summary>
    /// Wraps a command in its caller's session. A caller does not acknowledge replies, so the low-water mark trails by half the window.
    /// This bounds the group's memory for the session, and that many recent commands can still be retried.
    /// </summary>
    private void WrapInCallersSession(PendingRequest request)
    {
        var lowWater = Math.Max(0, request.Sequence - Math.Max(1, proxy.Description.SessionWindow / 2));
        request.Wrap(0, request.Sequence, lowWater);
    }
}
