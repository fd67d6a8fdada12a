using Akka.Actor;
using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Watches;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>
/// Acquires key ranges for this node's caches under one session, and returns a range as soon as a writer recalls it. The local cache is
/// invalidated first, and then the group is notified.
/// </summary>
internal sealed class CacheManager : UntypedActor
{
    // A range that was just written is likely to be written again.
    private static readonly TimeSpan RestAfterRecall = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestAfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortRest = TimeSpan.FromMilliseconds(10);

    private readonly ActorTimers _timers = new(Context);
    private readonly Dictionary<KeySpan, Place> _places = [];
    private readonly StoreClient _store;
    private readonly NodeTime _time;
    private readonly CacheLimits _limits;
    private readonly Func<SessionOptions, Task<Session>> _open;
    private Session? _session;
    private bool _isOpening;
    private bool _isListening;
    private long _index;
    private long _revision;

    public CacheManager(StoreClient store, NodeTime time, CacheLimits limits, Func<SessionOptions, Task<Session>> open) =>
        (_store, _time, _limits, _open) = (store, time, limits, open);

    public static Props Props(StoreClient store, NodeTime time, CacheLimits limits, Func<SessionOptions, Task<Session>> open) =>
        Actor.Props.Create(() => new CacheManager(store, time, limits, open));

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case CacheWanted wanted:
                Want(wanted.Cache);
                break;
            case CacheSession opened:
                Begin(opened.Session);
                break;
            case Answered { Question: Taking taking } answer:
                OnTaken(taking, answer.Result);
                break;
            case Answered { Question: ReadChanges } answer:
                OnHeard(answer.Result);
                break;
            case Answered { Question: Step.Listen }:
                Ask();
                break;
            case Step.Listen:
                _store.WaitForNews(_index, Self, Step.Listen);
                break;
            case Step.CleanUp:
                CleanUp();
                break;
            case Answered { Question: Step.Return }:
                // If the return failed, the range is recalled again.
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        _timers.CancelAll();
        foreach (var place in _places.Values)
            place.LetGo();

        // Without this actor, the session's ranges would never be returned.
        _session?.End();
    }

    private void Want(KeyCache cache)
    {
        var (key, end) = KeyBytes.Of(cache.Keys);
        var span = new KeySpan { Key = key, RangeEnd = end };
        if (!_places.TryGetValue(span, out var place))
            _places.Add(span, place = new Place(cache, span));
        if (cache.IsHeld || place.IsTaking || _time.Now < place.RestsUntil)
            return;
        if (_session is { IsAlive: true } session)
        {
            place.IsTaking = true;
            _store.Execute<RangeResponse>(new TakeCache { Session = session.Id, Span = span }, Self, new Taking(place, place.Recalls, session));
        }
        else if (!_isOpening)
        {
            _isOpening = true;
            var self = Self;
            _ = _open(new SessionOptions { TimeToLive = _limits.TimeToLive }).ContinueWith(
                opened => self.Tell(new CacheSession(opened.IsCompletedSuccessfully ? opened.Result : null), ActorRefs.NoSender),
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }

    private void Begin(Session? session)
    {
        _isOpening = false;
        if (session is null)
            return;
        _session = session;
        _timers.StartSingleTimer(Step.CleanUp, Step.CleanUp, _limits.KeepFor / 4);
        foreach (var place in _places.Values.Where(place => _time.Now - place.Cache.ReadAt < _limits.KeepFor).ToList())
            Want(place.Cache);
    }

    private void OnTaken(Taking taking, in SmrResult<object?> result)
    {
        var place = taking.Place;
        place.IsTaking = false;
        if (!result.IsDone)
        {
            // The group may have granted the range, with values that were too large for a reply.
            if (result.Outcome == SmrOutcome.Unknown)
                Return(taking.Session, [place.Span]);
            place.RestsUntil = _time.Now + RestAfterFailure;
            return;
        }

        // A range that was recalled before this reply arrived has been returned, and may have been written since.
        if (place.Recalls != taking.Recalls || taking.Session != _session)
            return;
        var read = (RangeResponse)result.Value!;
        place.Cache.Hold(new CachedKeys(KeyList.Of(read, read.Header.Revision), taking.Session));
        (_revision, _index) = (Math.Max(_revision, read.Header.Revision), Math.Max(_index, result.Index));
        if (_isListening)
            return;
        _isListening = true;
        Ask();
    }

    /// <summary>Polls for recalled ranges only, not for key changes.</summary>
    private void Ask()
    {
        if (_session is not { IsAlive: true } session)
        {
            _isListening = false;
            return;
        }

        var question = new ReadChanges { AfterRevision = _revision, Session = session.Id };
        _store.Query<Changes>(question, StoreClient.Fresh.And(ReadBound.AtLeast(_index)), Self, question);
    }

    private void OnHeard(in SmrResult<object?> result)
    {
        var rest = ChangeReader.LongRest;
        if (result.IsDone)
        {
            var found = (Changes)result.Value!;
            (_revision, _index, rest) = (Math.Max(_revision, found.Header.Revision), result.Index, ShortRest);
            if (found.Recalled.Count > 0 && _session is { } session)
                Return(session, found.Recalled);
        }

        _timers.StartSingleTimer(Step.Listen, Step.Listen, rest);
    }

    private void Return(Session session, IReadOnlyCollection<KeySpan> spans)
    {
        foreach (var span in spans)
        {
            if (!_places.TryGetValue(span, out var place))
                continue;
            place.LetGo();
            place.RestsUntil = _time.Now + RestAfterRecall;
        }

        _store.Execute<CacheHolders>(new ReturnCache { Session = session.Id, Spans = { spans } }, Self, Step.Return);
    }

    /// <summary>Returns ranges that are no longer read, because they delay writers. Closes the session if no range is left.</summary>
    private void CleanUp()
    {
        if (_session is not { } session)
            return;
        var now = _time.Now;
        KeySpan[] unread = [.. _places.Values.Where(place => now - place.Cache.ReadAt >= _limits.KeepFor).Select(place => place.Span)];
        if (unread.Length < _places.Count)
        {
            if (unread.Length > 0)
                Return(session, unread);
            _timers.StartSingleTimer(Step.CleanUp, Step.CleanUp, _limits.KeepFor / 4);
        }
        else
        {
            foreach (var place in _places.Values)
                place.LetGo();
            _session = null;
            _ = session.DisposeAsync().AsTask();
        }

        foreach (var span in unread)
            _places.Remove(span);
    }

    private enum Step
    {
        Listen,
        CleanUp,
        Return,
    }

    /// <summary>The state of a key range that is read on this node.</summary>
    private sealed class Place(KeyCache cache, KeySpan span)
    {
        public KeyCache Cache => cache;

        public KeySpan Span => span;

        public bool IsTaking { get; set; }

        /// <summary>The number of times that the range was invalidated.</summary>
        public int Recalls { get; private set; }

        public TimeSpan RestsUntil { get; set; } = TimeSpan.MinValue;

        public void LetGo()
        {
            Recalls++;
            cache.LetGo();
        }
    }

    private sealed record Taking(Place Place, int Recalls, Session Session);
}
