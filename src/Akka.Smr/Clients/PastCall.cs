using Akka.Actor;
using Akka.Smr.Groups;
using Akka.Smr.Protocol;
using Akka.Smr.Raft.Log;
using Akka.Smr.Serialization;
using Akka.Smr.Serialization.Json;

namespace Akka.Smr.Clients;

/// <summary>A query on a past state.</summary>
/// <param name="Message">The user's object.</param>
/// <param name="At">Which state.</param>
/// <param name="Caller">Who waits.</param>
internal sealed record PastRequest(object Message, StateAt At, Caller Caller) : ILocalMessage;

/// <summary>
/// Carries one query on a past state from replica to replica, this node's first, until one has answered it. Some may go back further than
/// others; who is busy, or has not come so far yet, is asked again within <c>request-timeout</c>.
/// </summary>
internal sealed class PastCall : UntypedActor
{
    private readonly SteadyTimers _timers = new(Context);
    private readonly PastRequest _request;
    private readonly GroupSettings _settings;
    private readonly IReadOnlyList<string> _addresses;
    private readonly ReplicaRefs _replicas;
    private readonly PayloadForm _form;
    private readonly PendingRequest _pending;
    private ReadOnlyMemory<byte> _query;
    private TimeSpan _tryUntil;
    private long _attempt;
    private int _next;
    private bool _isWorthAnotherRound;
    private long? _first;
    private SmrRejection _reason = SmrRejection.Unavailable;
    private string _fault = "";
    private bool _isAnswered;

    public PastCall(PastRequest request, GroupSettings settings, IReadOnlyList<string> addresses, ReplicaRefs replicas, PayloadForm form)
    {
        (_request, _settings, _addresses, _replicas, _form) = (request, settings, addresses, replicas, form);
        _pending = new PendingRequest(0, TimeSpan.MaxValue, null, Handling.Query, request.Caller) { Kind = RequestKind.Query };
    }

    /// <summary>The call of a request; the first of the addresses is asked first.</summary>
    public static Props Props(PastRequest request, GroupSettings settings, IReadOnlyList<string> addresses, ReplicaRefs replicas, PayloadForm form) =>
        Actor.Props.Create(() => new PastCall(request, settings, addresses, replicas, form));

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        if (_request.At.Time > Context.System.Scheduler.Now)
        {
            Finish(Results.Rejected(SmrRejection.StateTooOld, $"There is no state yet of {_request.At.Time.Value.UtcDateTime:O}: it lies in the future."));
            return;
        }

        try
        {
            _query = UserPayload.EncodeBehind(0, Context.System.Serialization, _request.Message, PayloadUse.Request, _form);
        }
        catch (Exception unfit)
        {
            Finish(Results.Rejected(SmrRejection.NotSerializable, $"{_request.Message.GetType()} can't be serialized: {unfit.Message}"));
            return;
        }

        _tryUntil = Now + _settings.RequestTimeout;
        _timers.StartSingleTimer(End.Instance, End.Instance, PastQuery.Patience);
        AskNext();
    }

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReplyBatch { Replies.Count: 0 }:
                // It is being done, and may take a while.
                _timers.Cancel(Next.Instance);
                break;
            case ReplyBatch batch when batch.Replies[0].Id == _attempt || batch.Replies[0].Kind is ReplyKind.Done or ReplyKind.Failed:
                OnReply(batch.Replies[0], batch);
                break;
            case ReplyBatch:
                // Somebody else was asked since, and this one does not help.
                break;
            case Next:
                // After a pause nobody has been asked; else somebody was, and is silent.
                _isWorthAnotherRound |= _next > 0 && _first is null;
                AskNext();
                break;
            case End:
                GiveUp();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        _timers.CancelAll();
        if (!_isAnswered)
            Finish(Results.Rejected(SmrRejection.Unavailable, "The proxy stopped before an answer came."));
    }

    private void OnReply(in Reply reply, ReplyBatch batch)
    {
        switch (reply.Kind)
        {
            case ReplyKind.PastGone:
                _first = Math.Min(_first ?? long.MaxValue, reply.At.Index.Value);
                break;
            case ReplyKind.PastUnreadable:
                _fault = System.Text.Encoding.UTF8.GetString(reply.Payload.Span);
                break;
            case ReplyKind.TooOld:
                _isWorthAnotherRound = true;
                (_reason, _fault) = (SmrRejection.StateTooOld, $"The log is at {reply.At.Index}.");
                break;
            default:
                if (ReplyRule.Judge(_pending, reply, batch, Decode, out var result) == NextStep.Finish)
                {
                    Finish(result);
                    return;
                }

                _isWorthAnotherRound = true;
                _fault = batch.Fault ?? _fault;
                break;
        }

        AskNext();
    }

    private void AskNext()
    {
        if (_next == _addresses.Count)
        {
            _next = 0;
            if (!_isWorthAnotherRound || Now + _settings.RetryInterval > _tryUntil)
            {
                GiveUp();
                return;
            }

            _isWorthAnotherRound = false;
            _timers.StartSingleTimer(Next.Instance, Next.Instance, _settings.RetryInterval);
            return;
        }

        _replicas.At(_addresses[_next++])?.Tell(new PastQuery(new Request(++_attempt, default(EntryKind), _query), _request.At), Self);
        _timers.StartSingleTimer(Next.Instance, Next.Instance, _settings.RetryInterval);
    }

    private void GiveUp() => Finish(_first is { } first
        ? Results.Rejected(SmrRejection.StateGone, $"No replica can go back to {_request.At}: index {first} is the first one that is left. See past-entries.") with { Index = first }
        : Results.Rejected(_reason, $"No replica has answered on {_request.At}. {_fault}".TrimEnd()));

    private object? Decode(ReadOnlyMemory<byte> payload, Type? expected) => UserPayload.DecodeReply(Context.System.Serialization, payload, expected);

    private void Finish(in SmrResult<object?> result)
    {
        if (_isAnswered)
            return;
        _isAnswered = true;
        _request.Caller.Answer(result);
        Context.Stop(Self);
    }

    private sealed record Next : ILocalMessage
    {
        public static Next Instance { get; } = new();
    }

    private sealed record End : ILocalMessage
    {
        public static End Instance { get; } = new();
    }
}
