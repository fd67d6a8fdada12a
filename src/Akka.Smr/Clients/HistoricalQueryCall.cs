using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Clients;

/// <summary>A query on a historical state.</summary>
/// <param name="Message">The user's query.</param>
/// <param name="At">The state to query.</param>
/// <param name="Caller">Receives the result.</param>
internal sealed record HistoricalQueryRequest(object Message, StateAt At, RequestCompletion Caller) : ILocalMessage;

/// <summary>
/// Runs one historical query, trying each replica in turn, starting with this node's, until one answers. Some replicas may retain more
/// history than others. A replica that is busy or has not reached the state yet is retried within <c>request-timeout</c>.
/// </summary>
internal sealed class HistoricalQueryCall : ReplicaCall
{
    private readonly HistoricalQueryRequest _request;
    private readonly ReplicaRefs _replicas;
    private readonly RequestEncoder _encoder;
    private readonly PendingRequest _pending;
    private byte[] _query = [];
    private RequestMark _mark;
    private long _attempt;
    private bool _isWorthAnotherRound;
    private long? _oldestIndex;

    // The error for an index from an abandoned part of the group's history.
    private string? _lost;
    private SmrRejection _reason = SmrRejection.Unavailable;
    private string _fault = "";

    public HistoricalQueryCall(
        HistoricalQueryRequest request,
        GroupSettings settings,
        IReadOnlyList<string> addresses,
        ReplicaRefs replicas,
        RequestEncoder encoder)
        : base(request.Caller, settings, addresses)
    {
        (_request, _replicas, _encoder) = (request, replicas, encoder);
        _pending = new PendingRequest(0, TimeSpan.MaxValue, null, MessageKind.Query, request.Caller) { Kind = RequestKind.Query };
    }

    /// <summary>Creates the actor for a request. The first address is tried first.</summary>
    public static Props Props(
        HistoricalQueryRequest request,
        GroupSettings settings,
        IReadOnlyList<string> addresses,
        ReplicaRefs replicas,
        RequestEncoder encoder) =>
        Actor.Props.Create(() => new HistoricalQueryCall(request, settings, addresses, replicas, encoder));

    protected override void PreStart()
    {
        if (_request.At.Time > Context.System.Scheduler.Now)
        {
            Finish(
                Results.Rejected(
                    SmrRejection.StateTooOld,
                    $"Cannot query the state at {_request.At.Time.Value.UtcDateTime:O}: that time lies in the future."));
            return;
        }

        // Every version that answers historical queries reads the second format.
        var query = _request.Message;
        if (!_encoder.TryEncode(query, query.GetType(), reservedBytes: 0, out _query, out _mark, out var error))
        {
            Finish(Results.Rejected(SmrRejection.NotSerializable, error));
            return;
        }

        StartDeadlines(PastQuery.QueryTimeout);
        AskNext();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReplyBatch { Replies.Count: 0 }:
                // The replica has started the query, which may take a while.
                Timers.Cancel(Signal.Next);
                break;
            case ReplyBatch { Replies: [{ Parts: not null } large, ..] } batch:
                Timers.Cancel(Signal.Next);
                ReplyFetch.Start(Context, _pending, large, batch, Settings.RetryInterval);
                break;
            case ReplyFetched fetched:
                _pending.Fetch = null;
                OnReply(fetched.Reply, fetched.Batch);
                break;
            case ReplyBatch when _pending.Fetch is not null:
                // A late reply from another replica.
                break;
            case ReplyBatch batch when batch.Replies[0].Id == _attempt || batch.Replies[0].Kind is ReplyKind.Done or ReplyKind.Failed:
                OnReply(batch.Replies[0], batch);
                break;
            case ReplyBatch:
                // A late refusal from a replica that was tried earlier.
                break;
            case Signal.Next:
                // Either the delay between rounds has ended, or the current replica did not respond.
                _isWorthAnotherRound |= Cursor.HasCurrent && _oldestIndex is null;
                AskNext();
                break;
            case TimedOut:
                GiveUp();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override SmrResult<object?> Unanswered(string detail) => Results.Rejected(SmrRejection.Unavailable, detail);

    private void OnReply(in Reply reply, ReplyBatch batch)
    {
        switch (reply.Kind)
        {
            case ReplyKind.PastGone:
                _oldestIndex = Math.Min(_oldestIndex ?? long.MaxValue, reply.At.Index.Value);
                _lost ??= reply.Payload.IsEmpty ? null : System.Text.Encoding.UTF8.GetString(reply.Payload.Span);
                break;
            case ReplyKind.PastUnreadable:
                _fault = System.Text.Encoding.UTF8.GetString(reply.Payload.Span);
                break;
            case ReplyKind.TooOld:
                _isWorthAnotherRound = true;
                (_reason, _fault) = (SmrRejection.StateTooOld, $"The log is at {reply.At.Index}.");
                break;
            default:
                if (RetryDecision.Decide(_pending, reply, batch, Decode, out var result) == NextStep.Finish)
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
        if (!Cursor.MoveNext())
        {
            if (!_isWorthAnotherRound || RetryTimeLeft < Settings.RetryInterval)
            {
                GiveUp();
                return;
            }

            _isWorthAnotherRound = false;
            Timers.StartSingleTimer(Signal.Next, Settings.RetryInterval);
            return;
        }

        _replicas.At(Cursor.Current)?.Tell(
            new PastQuery(new Request(++_attempt, default(EntryKind), _query) { Mark = _mark }, _request.At), Self);
        Timers.StartSingleTimer(Signal.Next, Settings.RetryInterval);
    }

    private void GiveUp() => Finish(_oldestIndex is { } first
        ? Results.Rejected(SmrRejection.StateGone,
            _lost ?? $"No replica retains {_request.At}: the oldest available index is {first}. See past-entries.") with
        { Index = first }
        : Results.Rejected(_reason, $"No replica answered the query on {_request.At}. {_fault}".TrimEnd()));

    private object? Decode(ReadOnlyMemory<byte> payload, Type? expected) =>
        UserPayload.DecodeReply(Context.System.Serialization, payload, expected);

    private enum Signal
    {
        Next,
    }
}
