using Akka.Actor;
using Akka.Event;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>
/// Opens, keeps alive and closes all sessions of a node. Keep-alives that are due at about the same time are batched into one command, so a
/// thousand sessions cost the group no more commands than one. Before handling any message it ends overdue sessions, because the group may
/// have expired them during a process pause.
/// </summary>
internal sealed class SessionManager : UntypedActor
{
    // Each id takes at most ten bytes, and the command must fit in a frame.
    private const int MostAtOnce = 4096;

    private readonly ActorTimers _timers = new(Context);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<long, SessionState> _sessions = [];
    private readonly StoreClient _store;
    private readonly NodeTime _time;
    private readonly double _margin;

    // Lower bounds on the next expiry and the next keep-alive. They need not be exact.
    private TimeSpan _endsNext = TimeSpan.MaxValue;
    private TimeSpan _dueNext = TimeSpan.MaxValue;
    private TimeSpan _wakesAt = TimeSpan.MaxValue;

    public SessionManager(StoreClient store, NodeTime time, SessionLimits limits) => (_store, _time, _margin) = (store, time, limits.Margin);

    public static Props Props(StoreClient store, NodeTime time, SessionLimits limits) => Actor.Props.Create(() => new SessionManager(store, time, limits));

    protected override bool AroundReceive(Receive receive, object message)
    {
        EndOverdue();
        if (!_timers.Admit(ref message))
            return true;
        var isHandled = base.AroundReceive(receive, message);
        Sleep();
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
            case Answered { Question: Opening opening } answer:
                OnOpened(opening, answer.Result);
                break;
            case Answered { Question: SignOfLife sign } answer:
                OnHeard(sign, answer.Result);
                break;
            case Answered { Question: SessionClosing closing } answer:
                OnClosed(closing, answer.Result);
                break;
            case CloseAgain again:
                Close(again.Closing);
                break;
            case CloseAllSessions:
                CloseAll(Sender);
                break;
            case Wake:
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
        _timers.CancelAll();
        foreach (var kept in _sessions.Values)
            kept.Session.End();
        _sessions.Clear();
    }

    private void EndOverdue()
    {
        var now = _time.Now;
        if (now < _endsNext)
            return;
        foreach (var kept in _sessions.Values.Where(kept => kept.Session.EndsAt <= now).ToList())
        {
            _log.Warning("Session {0} has ended: the group has not acknowledged a keep-alive for {1}.", kept.Session.Id, kept.Session.TimeToLive);
            End(kept);
        }

        _endsNext = _sessions.Count > 0 ? _sessions.Values.Min(kept => kept.Session.EndsAt) : TimeSpan.MaxValue;
    }

    private void End(SessionState kept)
    {
        kept.Session.End();
        _sessions.Remove(kept.Session.Id);
    }

    private void Open(SessionOpening opening) => _store.Execute<Protos.Sessions>(
        new Protos.OpenSession
        {
            TimeToLiveMs = (long)opening.TimeToLive.TotalMilliseconds,
            LockDelayMs = (long)opening.LockDelay.TotalMilliseconds,
        },
        Self,
        new Opening(opening, _time.Now));

    private void OnOpened(Opening asked, in SmrResult<object?> result)
    {
        if (!result.IsDone)
        {
            asked.What.Opened.Break(StoreFailure.Of(result));
            return;
        }

        var session = new Session(((Protos.Sessions)result.Value!).Sessions_[0].Id, asked.What, _store, _time, Self);
        var kept = new SessionState(session, asked.At, _margin);
        if (session.EndsAt <= _time.Now)
        {
            // The reply took so long that the session may already have expired.
            Close(new SessionClosing(session, Closed: null));
            Open(asked.What);
            return;
        }

        _sessions.Add(session.Id, kept);
        _endsNext = Earlier(_endsNext, session.EndsAt);
        _dueNext = Earlier(_dueNext, kept.DueAt);
        if (asked.What.Opened.Keep(session))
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
        if (_sessions.Values.Any(kept => kept.DueAt <= now))
        {
            foreach (var some in _sessions.Values.Where(kept => kept.DueAt - now <= kept.Interval / 2).Chunk(MostAtOnce))
            {
                foreach (var kept in some)
                    kept.DueAt = now + kept.Interval;
                _store.Execute<Protos.Sessions>(new Protos.KeepAlive { Ids = { some.Select(kept => kept.Session.Id) } }, Self, new SignOfLife(some, now));
            }
        }

        _dueNext = _sessions.Count > 0 ? _sessions.Values.Min(kept => kept.DueAt) : TimeSpan.MaxValue;
    }

    private void OnHeard(SignOfLife sign, in SmrResult<object?> result)
    {
        var now = _time.Now;
        var living = result.IsDone ? ((Protos.Sessions)result.Value!).Sessions_.Where(state => state.LeftMs > 0).Select(state => state.Id).ToHashSet() : null;
        foreach (var kept in sign.Of.Where(kept => _sessions.ContainsKey(kept.Session.Id)))
        {
            if (living is null)
            {
                kept.DueAt = Earlier(kept.DueAt, now + (kept.Interval / 4));
                _dueNext = Earlier(_dueNext, kept.DueAt);
            }
            else if (living.Contains(kept.Session.Id))
            {
                kept.Heard(sign.At);
            }
            else
            {
                _log.Warning("Session {0} has ended: it no longer exists in the group.", kept.Session.Id);
                End(kept);
            }
        }
    }

    /// <summary>Closes all sessions, so that other nodes need not wait for them to expire.</summary>
    private void CloseAll(IActorRef asker)
    {
        var closings = new List<Task>();
        foreach (var kept in _sessions.Values)
        {
            kept.Session.End();
            var closed = _store.Promise<bool>(CancellationToken.None);
            Close(new SessionClosing(kept.Session, closed));
            closings.Add(closed.Task);
        }

        _sessions.Clear();
        _ = Task.WhenAll(closings).ContinueWith(
            _ => asker.Tell(Done.Instance, ActorRefs.NoSender), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private void Close(SessionClosing closing) => _store.Execute<Protos.Sessions>(new Protos.CloseSession { Id = closing.Session.Id }, Self, closing);

    /// <summary>
    /// Retries the close while the session may be alive. A refusal counts as success, because the group does not have the session. A
    /// leaving node cannot retry.
    /// </summary>
    private void OnClosed(SessionClosing closing, in SmrResult<object?> result)
    {
        var mayLive = result.Outcome is SmrOutcome.Rejected or SmrOutcome.Unknown && result.Rejection != SmrRejection.NodeLeaving;
        if (mayLive && _time.Now < closing.Session.EndsAt + closing.Session.TimeToLive)
            _timers.StartSingleTimer(closing.Session.Id, new CloseAgain(closing), closing.Session.TimeToLive / 12);
        else
            closing.Closed?.Keep(true);
    }

    private void Sleep()
    {
        var next = Earlier(_endsNext, _dueNext);
        if (next >= _wakesAt)
            return;
        _wakesAt = next;
        _timers.StartSingleTimer(Wake.Instance, Wake.Instance, next - _time.Now);
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private sealed record Opening(SessionOpening What, TimeSpan At);

    private sealed record SignOfLife(SessionState[] Of, TimeSpan At);

    private sealed record CloseAgain(SessionClosing Closing) : ILocalMessage;

    private sealed record Wake : ILocalMessage
    {
        public static readonly Wake Instance = new();
    }
}
