using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <content>Batches and sends requests, and manages the proxy's single timer.</content>
internal sealed partial class GroupProxy
{
    private readonly MessageBatcher _post = MessageBatcher.Of(Context.System);
    private bool _flushIsTold;
    private TimeSpan _tickDue;

    /// <summary>Does all work that is due. It runs after every message that may have changed what is due.</summary>
    private void Turn()
    {
        var now = Now;
        Expire(now);
        foreach (var lane in _lanes)
            GiveUpSilent(lane, now);
        if (_undescribed.Count > 0 || (_description.Classifier is null && _pending.Count > 0))
            _description.RefreshIfDue(now);
        if (_commands.NeedsSession && _opening is null)
            OpenSession(now);
        foreach (var lane in _lanes)
            Send(lane, now);
        Arm(now);
        _shutdown.ConfirmIfDrained(_pending.Count);
    }

    private void Expire(TimeSpan now)
    {
        while (_pending.Due(now) is { } request)
        {
            // Commands that wait for a session have their own deadlines. Another attempt to open it follows while any remain.
            if (request == _opening)
                _opening = null;
            else if (request is { Kind: RequestKind.OwnSession, WasSent: false })
                request.Fault = _opening?.Fault ?? request.Fault;
            Finish(request, RetryDecision.TimedOut(request, _routing.Finder.IsConfirmed, _routing.LeaderName, _settings.RetryInterval));
        }

        while (_undescribed.TryPeek(out var waiting) && waiting.IsAnswered)
            _undescribed.Dequeue();
    }

    private void Send(RequestQueue lane, TimeSpan now)
    {
        while (now >= lane.PausedUntil && lane.HasWork
            && _routing.TargetOf(lane, now) is { } target && lane.Flights.Count < _routing.MaxFlights(target))
        {
            if (_routing.Replicas.At(target) is not { } replica)
            {
                if (!_routing.Finder.NotLeading(target, hint: null))
                    lane.Pause(now, TimeSpan.Zero);
                continue;
            }

            var batch = lane.TakeBatch(_settings.MaxBatchRequests, _settings.MaxBatchBytes);
            var flight = _flights.Send(lane, target, batch, now + SilenceOf(lane));
            var requests = flight.Transmissions.ConvertAll(static sent => new Request(sent.Id, KindOf(sent.Request), sent.Request.Payload) { Bound = sent.Request.Bound });
            _metrics.BatchSent();
            _post.Tell(
                replica,
                lane.Consistency is { } consistency ? new QueryBatch(consistency, requests) { IsForNow = lane == _atOnce } : new CommandBatch(requests) { Spans = SpansOf(flight) },
                Self);
        }
    }

    private static Dictionary<long, string>? SpansOf(InflightBatch flight)
    {
        Dictionary<long, string>? spans = null;
        foreach (var sent in flight.Transmissions)
        {
            if (sent.Request.Activity is { Recorded: true, Id: { } span })
                (spans ??= []).Add(sent.Id, span);
        }

        return spans;
    }

    private static EntryKind KindOf(PendingRequest request) => request.Kind switch
    {
        RequestKind.Query => default,
        RequestKind.Opening => EntryKind.OpenSession,
        RequestKind.Repeatable => EntryKind.Command,
        _ => EntryKind.SessionCommand,
    };

    /// <summary>
    /// Chooses the queue of a request. A bounded query goes to the local replica first. If that replica cannot answer immediately, the
    /// query joins the linearizable queries and keeps its bound: the receiving replica answers alone if its state is recent enough, and
    /// with the leader's help otherwise.
    /// </summary>
    private RequestQueue LaneOf(PendingRequest request)
    {
        if (request.Kind != RequestKind.Query)
            return _commands;
        var isFirst = request is { Bound: not null, WasSent: false } && _routing.LocalAddress is not null
            && Now >= _atOnce.NearestShunnedUntil;
        return isFirst ? _atOnce : _queries[(int)request.Consistency];
    }

    /// <summary>
    /// Returns how long a batch may go without a reply. The timeout grows with each retry, because duplicates do not help a slow group.
    /// </summary>
    private TimeSpan SilenceOf(RequestQueue lane) => Backoff.Doubled(_settings.RetryInterval, Math.Min(lane.Silences, 3));

    /// <summary>Sets the single timer for the next deadline. No timer runs while no request is pending.</summary>
    private void Arm(TimeSpan now)
    {
        if (_pending.NextDeadline is not { } due)
            return;
        foreach (var lane in _lanes)
        {
            foreach (var flight in lane.Flights)
                due = Earlier(due, flight.GiveUpAt);
            if (lane.PausedUntil > now && lane.HasWork)
                due = Earlier(due, lane.PausedUntil);
        }

        if (_description.Classifier is null)
            due = Earlier(due, _description.NextRefreshAt);
        if (_timers.IsTimerActive(Tick.Instance) && _tickDue <= due)
            return;

        _tickDue = due;
        var delay = due - now;
        var least = TimeSpan.FromMilliseconds(1);
        _timers.StartSingleTimer(Tick.Instance, Tick.Instance, delay > least ? delay : least);
    }

    private static TimeSpan Earlier(TimeSpan left, TimeSpan right) => left < right ? left : right;

    /// <summary>
    /// Sent by the proxy to itself on the first request, so that all requests already in the mailbox join the same batch.
    /// </summary>
    private sealed record Flush : ILocalMessage
    {
        public static Flush Instance { get; } = new();
    }

    /// <summary>A deadline has been reached.</summary>
    private sealed record Tick : ILocalMessage
    {
        public static Tick Instance { get; } = new();
    }
}
