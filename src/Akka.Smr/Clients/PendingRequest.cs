using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Marks;

namespace Akka.Smr.Clients;

/// <summary>The way in which a request is protected from duplicate execution.</summary>
internal enum RequestKind : byte
{
    /// <summary>A command in the proxy's own session.</summary>
    OwnSession = 0,

    /// <summary>A command with a session name and sequence number that its caller supplied.</summary>
    CallersSession = 1,

    /// <summary>A query, which is always safe to retry.</summary>
    Query = 2,

    /// <summary>The request that opens the proxy's session. A duplicate is harmless, because the extra session is never used.</summary>
    Opening = 3,

    /// <summary>An <see cref="IdempotentCommand"/>, which has no session.</summary>
    Idempotent = 4,
}

/// <summary>The state of one request from its arrival until its completion.</summary>
internal sealed class PendingRequest(long arrival, TimeSpan deadline, object? message, MessageKind intent, RequestCompletion? caller)
{
    private bool _mayBeInALog;

    // The body with reserved space in front of it, until the session header is written there.
    private byte[]? _unwrapped;

    /// <summary>The arrival number at the proxy. Requests are sent and retried in this order.</summary>
    public long Arrival { get; } = arrival;

    /// <summary>The time by which the request is completed.</summary>
    public TimeSpan Deadline { get; } = deadline;

    /// <summary>The arrival time on the high-resolution clock, for metrics.</summary>
    public TimeSpan ArrivedAt { get; set; }

    /// <summary>The user's message, until it is serialized.</summary>
    public object? Message { get; private set; } = message;

    /// <inheritdoc cref="IEntityMessage.HoldsLocks" />
    public bool HoldsLocks { get; } = message is IEntityMessage { HoldsLocks: true };

    /// <summary>The kind that the caller expects. With <see cref="MessageKind.None"/>, the message's type decides.</summary>
    public MessageKind Intent { get; } = intent;

    /// <summary>Receives the result; null if no caller is waiting.</summary>
    public RequestCompletion? Caller { get; } = caller;

    /// <summary>The request's node in the <see cref="PendingTable"/>; null once it is completed.</summary>
    public LinkedListNode<PendingRequest>? TableNode { get; set; }

    public RequestKind Kind { get; set; }

    /// <summary>The number of bytes that count against the limit on pending bytes.</summary>
    public int ReservedBytes { get; set; }

    /// <summary>The request's tracing span; null if there is no listener.</summary>
    public Activity? Activity { get; set; }

    /// <summary>The consistency level, for a query.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>The bound of a query that may read a stale state; null for all other requests.</summary>
    public ReadBound? Bound { get; init; }

    /// <summary>The name of the caller's session; empty if there is none.</summary>
    public ReadOnlyMemory<byte> SessionName { get; init; }

    /// <summary>The id of the proxy session in which <see cref="Sequence"/> was assigned; zero if there is none.</summary>
    public long SessionId { get; private set; }

    /// <inheritdoc cref="Protocol.Messages.Request.SessionRootId" />
    public ulong SessionRootId { get; set; }

    public long Sequence { get; set; }

    /// <summary>The command's lane in the <see cref="CommandOrder"/>; null if it has no order.</summary>
    public uint? Lane { get; set; }

    /// <summary>The <see cref="OrderStamp.Epoch"/> of the last attempt.</summary>
    public long Epoch { get; set; }

    /// <summary>
    /// True if an attempt may have been rejected for its session or key, after which later commands may have run. Only the sender's record
    /// of that epoch shows this, so the command must not run in another.
    /// </summary>
    public bool KeepsEpoch => (Kind == RequestKind.CallersSession || Key is not null) && InDoubt;

    /// <summary>The pending command before this one in its lane.</summary>
    public PendingRequest? Previous { get; set; }

    /// <summary>The pending command after this one in its lane.</summary>
    public PendingRequest? Next { get; set; }

    /// <summary>The position of the command's last attempt among all that have left its queue; zero before the first.</summary>
    public long SentAs { get; set; }

    /// <summary>True if the command was answered as out of order, and has not been sent since.</summary>
    public bool WasEarly { get; set; }

    /// <summary>True while the command is queued, but set aside until <see cref="Previous"/> is sent or completed.</summary>
    public bool IsHeld { get; set; }

    /// <summary>The size of the session header that precedes the body.</summary>
    public int SessionHeaderBytes =>
        Kind is RequestKind.Query or RequestKind.Idempotent ? 0 : SessionCommand.BytesBeforeBody(SessionName.Length);

    /// <summary>The idempotency key of a command, or the key that a query looks up; null for other requests.</summary>
    public string? Key { get; init; }

    /// <inheritdoc cref="SmrKeyedCommand.Reader" />
    public Model.Keys.DeliveryReader? Reader { get; init; }

    /// <summary>The size of the session header and the key's header, which precede the serialized message.</summary>
    public int HeaderBytes => SessionHeaderBytes + (Key is null ? 0 : KeyedPayload.HeadBytes);

    /// <summary>The serialized user message.</summary>
    public ReadOnlyMemory<byte> Body { get; private set; }

    /// <inheritdoc cref="Protocol.Messages.Request.Mark" />
    public RequestMark Mark { get; set; }

    /// <summary>The bytes that every attempt sends.</summary>
    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>The unanswered send attempts, oldest first.</summary>
    public List<SendAttempt> Attempts { get; } = new(1);

    /// <summary>True while the request is queued for sending.</summary>
    public bool IsQueued { get; set; }

    public bool IsAnswered { get; private set; }

    /// <summary>True if the request has been sent at least once.</summary>
    public bool WasSent { get; set; }

    /// <summary>The reason of the last refusal.</summary>
    public RefusalReason LastRefusal { get; set; }

    /// <summary>
    /// The fault of the replica that last refused the request or could not describe the handled types; null if none is known.
    /// </summary>
    public string? Fault { get; set; }

    /// <summary>True if an attempt has failed because the site's lease was missing.</summary>
    public bool LacksSiteLease { get; set; }

    /// <summary>For a query: true if it promises nothing about the age of the state, so that it needs no primary site or lease.</summary>
    public bool MayBeStale => Consistency == ReadConsistency.Local || Bound is { Age: null };

    /// <summary>The retry delay that the last refusal suggested.</summary>
    public TimeSpan RetryAfter { get; set; }

    /// <summary>
    /// True if an attempt may have had, or may still have, an effect that the caller must know about. Only a refusal rules that out, and
    /// only for the attempt that it answers.
    /// </summary>
    public bool InDoubt => Kind is not (RequestKind.Query or RequestKind.Opening) && (_mayBeInALog || Attempts.Count > 0);

    /// <summary>The <see cref="ReplyFetch"/> of its reply; null unless one is running.</summary>
    public IActorRef? Fetch { get; set; }

    /// <summary>True if the request is in a batch that has not been abandoned, or if its reply is being fetched.</summary>
    public bool IsInFlight => Fetch is not null || (Attempts.Count > 0 && !Attempts[^1].Batch.IsAbandoned);

    /// <summary>Records that a replica had the request in its log and does not know its outcome.</summary>
    public void MarkPossiblyLogged() => _mayBeInALog = true;

    /// <summary>Stores the serialized body, which follows <see cref="SessionHeaderBytes"/> reserved bytes.</summary>
    public void SetBody(byte[] bytes)
    {
        Message = null;
        _unwrapped = bytes;
        Payload = Body = bytes.AsMemory(SessionHeaderBytes);
    }

    /// <summary>
    /// Writes the session header of a command. The first call writes in place. Later calls copy the body, because this node's log may hold
    /// the very array that was sent.
    /// </summary>
    public void Wrap(long sessionId, long sequence, long lowWater)
    {
        var payload = _unwrapped ?? [.. new byte[SessionHeaderBytes], .. Body.Span];
        _unwrapped = null;
        new SessionCommand(sessionId, SessionName, sequence, lowWater, Body).EncodeHead(payload);
        SessionId = sessionId;
        Sequence = sequence;
        Payload = payload;
        Body = payload.AsMemory(SessionHeaderBytes);
    }

    /// <summary>Detaches the command from a session that is gone, and in which it certainly did not run.</summary>
    public void DetachFromSession()
    {
        SessionId = 0;
        Sequence = 0;
        Payload = Body;
    }

    public void MarkAnswered()
    {
        IsAnswered = true;
        Message = null;
        _unwrapped = null;
        Body = default;
        Payload = default;
    }
}
