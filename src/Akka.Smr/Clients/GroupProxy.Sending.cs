using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <content>Batches and sends requests, and manages the proxy's single timer.</content>
internal sealed partial class GroupProxy
{
    private readonly MessageBatcher _batcher = MessageBatcher.Of(Context.System);
    private bool _isFlushScheduled;
    private TimeSpan _tickDue;

    /// <summary>Does all work that is due. It runs after every message that may have changed what is due.</summary>
    private void ProcessDueWork()
    {
        var now = Now;
        Expire(now);
        foreach (var queue in _queues)
            RetryTimedOutBatches(queue, now);
        if (_undescribed.Count > 0 || (_description.Classifier is null && _pending.Count > 0))
            _description.RefreshIfDue(now);
        if (_commands.NeedsSession && _opening is null)
            OpenSession(now);
        foreach (var queue in _queues)
            Send(queue, now);
        ScheduleTick(now);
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
            if (!request.WasSent)
                request.LacksSiteLease = _opening?.LacksSiteLease == true || _lease is { IsHeld: false };
            Finish(request, RetryDecision.TimedOut(request, _routing.Finder.IsConfirmed, _routing.LeaderName, _settings.RetryInterval));
        }

        while (_undescribed.TryPeek(out var waiting) && waiting.IsAnswered)
            _undescribed.Dequeue();
    }

    private void Send(RequestQueue queue, TimeSpan now)
    {
        while (now >= queue.PausedUntil && queue.HasWork
            && _routing.TargetOf(queue, now) is { } target && queue.ActiveBatches < _routing.MaxInflightBatches(target))
        {
            if (_routing.Replicas.At(target) is not { } replica)
            {
                if (!_routing.Finder.OnNotLeader(target, hint: null))
                    queue.Pause(now, TimeSpan.Zero);
                continue;
            }

            var batch = queue.TakeBatch(_settings.MaxBatchRequests, _settings.MaxBatchBytes);
            var inflight = _inflight.Send(queue, target, batch, now + ReplyTimeoutOf(queue));
            var requests = inflight.Attempts.ConvertAll(static sent => new Request(sent.Id, KindOf(sent.Request), sent.Request.Payload)
            {
                Bound = sent.Request.Bound,
                SessionOrigin = sent.Request.SessionOrigin,
            });
            _metrics.BatchSent();
            _batcher.Tell(
                replica,
                queue.Consistency is { } consistency
                    ? new QueryBatch(consistency, requests) { AnswerImmediately = queue == _immediateQueries }
                    : new CommandBatch(requests) { Spans = SpansOf(inflight) },
                Self);
        }
    }

    private static Dictionary<long, string>? SpansOf(InflightBatch inflight)
    {
        Dictionary<long, string>? spans = null;
        foreach (var sent in inflight.Attempts)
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
        RequestKind.Idempotent => EntryKind.Command,
        _ => EntryKind.SessionCommand,
    };

    /// <summary>
    /// Chooses the queue of a request. A bounded query goes to the nearest replica first. If that replica cannot answer immediately, the
    /// query is sent as linearizable and keeps its bound: the receiving replica answers alone if its state is recent enough, and
    /// with the leader's help otherwise.
    /// </summary>
    private RequestQueue QueueOf(PendingRequest request)
    {
        if (request.Kind != RequestKind.Query)
            return _commands;
        if (request.Bound is null)
            return _queries[(int)request.Consistency];
        return !request.WasSent && _routing.NearestFor(_immediateQueries, Now) is not null ? _immediateQueries : _boundedQueries;
    }

    /// <summary>
    /// Returns how long a batch may go without a reply. The timeout grows with each retry, because duplicates do not help a slow group.
    /// It stays below the request timeout: a batch ends with its last request, and would then never make the proxy leave a silent replica.
    /// </summary>
    private TimeSpan ReplyTimeoutOf(RequestQueue queue) => Earlier(
        Backoff.Doubled(_settings.RetryInterval, Math.Min(queue.ConsecutiveTimeouts, 3)),
        (_settings.RetryInterval + _settings.RequestTimeout) / 2);

    /// <summary>Sets the single timer for the next deadline. No timer runs while no request is pending.</summary>
    private void ScheduleTick(TimeSpan now)
    {
        if (_pending.NextDeadline is not { } due)
            return;
        foreach (var queue in _queues)
        {
            foreach (var inflight in queue.InflightBatches)
                due = Earlier(due, inflight.Deadline);
            if (queue.PausedUntil > now && queue.HasWork)
                due = Earlier(due, queue.PausedUntil);
        }

        if (_description.Classifier is null)
            due = Earlier(due, _description.NextRefreshAt);
        if (Timers.IsTimerActive(Signal.Tick) && _tickDue <= due)
            return;

        _tickDue = due;
        var delay = due - now;
        var minDelay = TimeSpan.FromMilliseconds(1);
        Timers.StartSingleTimer(Signal.Tick, delay > minDelay ? delay : minDelay);
    }

    private static TimeSpan Earlier(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private enum Signal
    {
        /// <summary>A deadline has been reached.</summary>
        Tick,
    }
}
