using Akka.Actor;
using Akka.Event;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>
/// Opens, keeps alive and closes all sessions of a node. Keep-alives that are due at about the same time are batched into one command, so a
/// thousand sessions cost the group no more commands than one. Before handling any message it ends overdue sessions, because the group may
/// have expired them during a process pause.
/// </summary>
internal sealed class SessionManager : TimerActor
{
    // Each id takes at most ten bytes, and the command must fit in a frame.
    private const int MaxSessionsPerKeepAlive = 4096;

    // The store derives its own ids from log indexes, which a store that is bootstrapped again repeats. A keep-alive would then renew the
    // session of another client, so this node chooses random ids. These bits keep them apart from the store's.
    private const long ChosenIdBits = 3L << 61;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<long, SessionState> _sessions = [];
    private readonly RandomSource _random = RandomSource.For(Context.System, "coordination sessions");
    private readonly StoreClient _store;
    private readonly NodeTime _time;
    private readonly double _margin;

    // Lower bounds on the next expiry and the next keep-alive. They need not be exact.
    private TimeSpan _endsNext = TimeSpan.MaxValue;
    private TimeSpan _dueNext = TimeSpan.MaxValue;
    private TimeSpan _wakesAt = TimeSpan.MaxValue;

    public SessionManager(StoreClient store, NodeTime time, SessionLimits limits) =>
        (_store, _time, _margin) = (store, time, limits.Margin);

    public static Props Props(StoreClient store, NodeTime time, SessionLimits limits) =>
        Actor.Props.Create(() => new SessionManager(store, time, limits));

    protected override bool AroundReceive(Receive receive, object message)
    {
        EndOverdue();
        var isHandled = base.AroundReceive(receive, message);
        ScheduleWakeUp();
        return isHandled;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SessionOpening opening:
                Open(opening);
                break;
            case SessionClosing closing:
                _sessions.Remove(closing.Session.Id);
                Close(closing);
                break;
            case StoreRequestCompleted { Correlation: PendingOpen opening } answer:
                OnOpened(opening, answer.Result);
                break;
            case StoreRequestCompleted { Correlation: PendingKeepAlive keepAlive } answer:
                OnKeepAliveResult(keepAlive, answer.Result);
                break;
            case StoreRequestCompleted { Correlation: SessionClosing closing } answer:
                OnClosed(closing, answer.Result);
                break;
            case RetryClose again:
                Close(again.Closing);
                break;
            case CloseAllSessions:
                CloseAll(Sender);
                break;
            case Signal.Wake:
                _wakesAt = TimeSpan.MaxValue;
                KeepAlive();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Ends all sessions locally. They get no more keep-alives, whether the system is stopping or this actor has failed.</summary>
    protected override void PostStop()
    {
        foreach (var tracked in _sessions.Values)
            tracked.Session.End();
        _sessions.Clear();
    }

    private void EndOverdue()
    {
        var now = _time.Now;
        if (now < _endsNext)
            return;
        foreach (var tracked in _sessions.Values.Where(tracked => tracked.Session.EndsAt <= now).ToList())
        {
            _log.Warning(
                "Session {0} has ended: the group has not acknowledged a keep-alive for {1}.",
                tracked.Session.Id,
                tracked.Session.TimeToLive);
            End(tracked);
        }

        _endsNext = _sessions.Count > 0 ? _sessions.Values.Min(tracked => tracked.Session.EndsAt) : TimeSpan.MaxValue;
    }

    private void End(SessionState tracked)
    {
        tracked.Session.End();
        _sessions.Remove(tracked.Session.Id);
    }

    private void Open(SessionOpening opening) => _store.Execute<Protos.Sessions>(
        new Protos.OpenSession
        {
            Id = ChosenIdBits | (_random.NextLong() & long.MaxValue),
            TimeToLiveMs = (long)opening.TimeToLive.TotalMilliseconds,
            LockDelayMs = (long)opening.LockDelay.TotalMilliseconds,
        },
        Self,
        new PendingOpen(opening, _time.Now));

    private void OnOpened(PendingOpen pending, in SmrResult<object?> result)
    {
        if (!result.IsDone)
        {
            pending.Request.Opened.SetException(StoreFailure.Of(result));
            return;
        }

        var session = new Session(((Protos.Sessions)result.Value!).Sessions_[0].Id, pending.Request, _store, _time, Self);
        var tracked = new SessionState(session, pending.At, _margin);
        if (session.EndsAt <= _time.Now)
        {
            // The reply took so long that the session may already have expired.
            Close(new SessionClosing(session, Closed: null));
            Open(pending.Request);
            return;
        }

        _sessions.Add(session.Id, tracked);
        _endsNext = Earlier(_endsNext, session.EndsAt);
        _dueNext = Earlier(_dueNext, tracked.DueAt);
        if (pending.Request.Opened.TrySetResult(session))
            return;
        _sessions.Remove(session.Id);
        Close(new SessionClosing(session, Closed: null));
    }

    /// <summary>
    /// Sends the keep-alives that are due, together with those that are due soon. From then on they are due at the same time.
    /// </summary>
    private void KeepAlive()
    {
        var now = _time.Now;
        if (now < _dueNext)
            return;
        if (_sessions.Values.Any(tracked => tracked.DueAt <= now))
        {
            foreach (var batch in _sessions.Values.Where(tracked => tracked.DueAt - now <= tracked.Interval / 2)
                .Chunk(MaxSessionsPerKeepAlive))
            {
                foreach (var tracked in batch)
                    tracked.DueAt = now + tracked.Interval;
                _store.Execute<Protos.Sessions>(
                    new Protos.KeepAlive { Ids = { batch.Select(tracked => tracked.Session.Id) } }, Self, new PendingKeepAlive(batch, now));
            }
        }

        _dueNext = _sessions.Count > 0 ? _sessions.Values.Min(tracked => tracked.DueAt) : TimeSpan.MaxValue;
    }

    private void OnKeepAliveResult(PendingKeepAlive keepAlive, in SmrResult<object?> result)
    {
        var now = _time.Now;
        var alive = result.IsDone
            ? ((Protos.Sessions)result.Value!).Sessions_.Where(state => state.LeftMs > 0).Select(state => state.Id).ToHashSet()
            : null;
        foreach (var tracked in keepAlive.Batch.Where(tracked => _sessions.ContainsKey(tracked.Session.Id)))
        {
            if (alive is null)
            {
                tracked.DueAt = Earlier(tracked.DueAt, now + (tracked.Interval / 4));
                _dueNext = Earlier(_dueNext, tracked.DueAt);
            }
            else if (alive.Contains(tracked.Session.Id))
            {
                tracked.OnAcknowledged(keepAlive.At);
            }
            else
            {
                _log.Warning("Session {0} has ended: it no longer exists in the group.", tracked.Session.Id);
                End(tracked);
            }
        }
    }

    /// <summary>Closes all sessions, so that other nodes need not wait for them to expire.</summary>
    private void CloseAll(IActorRef replyTo)
    {
        var closings = new List<Task>();
        foreach (var tracked in _sessions.Values)
        {
            tracked.Session.End();
            var closed = _store.Promise<bool>(CancellationToken.None);
            Close(new SessionClosing(tracked.Session, closed));
            closings.Add(closed.Task);
        }

        _sessions.Clear();
        _ = Task.WhenAll(closings).ContinueWith(
            _ => replyTo.Tell(Done.Instance, ActorRefs.NoSender), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private void Close(SessionClosing closing) =>
        _store.Execute<Protos.Sessions>(new Protos.CloseSession { Id = closing.Session.Id }, Self, closing);

    /// <summary>
    /// Retries the close while the session may be alive. A refusal counts as success, because the group does not have the session. A
    /// leaving node cannot retry.
    /// </summary>
    private void OnClosed(SessionClosing closing, in SmrResult<object?> result)
    {
        var mayLive = result.Outcome is SmrOutcome.Rejected or SmrOutcome.Unknown && result.Rejection != SmrRejection.NodeLeaving;
        if (mayLive && _time.Now < closing.Session.EndsAt + closing.Session.TimeToLive)
            Timers.StartSingleTimer(closing.Session.Id, new RetryClose(closing), closing.Session.TimeToLive / 12);
        else
            closing.Closed?.TrySetResult(true);
    }

    private void ScheduleWakeUp()
    {
        var next = Earlier(_endsNext, _dueNext);
        if (next >= _wakesAt)
            return;
        _wakesAt = next;
        Timers.StartSingleTimer(Signal.Wake, next - _time.Now);
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private sealed record PendingOpen(SessionOpening Request, TimeSpan At);

    private sealed record PendingKeepAlive(SessionState[] Batch, TimeSpan At);

    private sealed record RetryClose(SessionClosing Closing) : ILocalMessage;

    private enum Signal
    {
        Wake,
    }
}
