using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <content>What goes out when: batches, and the one timer.</content>
internal sealed partial class GroupProxy
{
    private readonly MessageBatcher _post = MessageBatcher.Of(Context.System);
    private bool _flushIsTold;
    private TimeSpan _tickDue;

    /// <summary>Everything that is due now. A turn follows every message that may have changed what that is.</summary>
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
            // Those who wait for a session have their own time; another opening follows while there are any.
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
    /// A query with a bound goes to this node's replica first. What that can't answer at once goes the way of linearizable queries, bound
    /// included: whoever is asked answers by itself if it is new enough, and else with the leader's help.
    /// </summary>
    private RequestQueue LaneOf(PendingRequest request)
    {
        if (request.Kind != RequestKind.Query)
            return _commands;
        var isFirst = request is { Bound: not null, WasSent: false } && _routing.LocalAddress is not null
            && Now >= _atOnce.NearestShunnedUntil;
        return isFirst ? _atOnce : _queries[(int)request.Consistency];
    }

    /// <summary>How long a batch may be without a word: longer each time, for a group that is slow is not helped by copies.</summary>
    private TimeSpan SilenceOf(RequestQueue lane) => Backoff.Doubled(_settings.RetryInterval, Math.Min(lane.Silences, 3));

    /// <summary>One timer, for whatever is due next, and none when nothing waits.</summary>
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

    /// <summary>What the proxy tells itself with the first request: whatever else waits in the mailbox by then joins the batch.</summary>
    private sealed record Flush : ILocalMessage
    {
        public static Flush Instance { get; } = new();
    }

    /// <summary>Something is due.</summary>
    private sealed record Tick : ILocalMessage
    {
        public static Tick Instance { get; } = new();
    }
}
