using Akka.Actor;
using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Watches;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>
/// Acquires key ranges for this node's caches under one session, and returns a range as soon as a writer recalls it. The local cache is
/// invalidated first, and then the group is notified.
/// </summary>
internal sealed class CacheManager : TimerActor
{
    // A range that was just written is likely to be written again.
    private static readonly TimeSpan DelayAfterRecall = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DelayAfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<KeySpan, CachedRange> _ranges = [];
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

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case KeyCacheMissed wanted:
                Acquire(wanted.Cache);
                break;
            case CacheSessionOpened opened:
                OnSessionOpened(opened.Session);
                break;
            case StoreRequestCompleted { Correlation: Acquisition acquisition } answer:
                OnAcquired(acquisition, answer.Result);
                break;
            case StoreRequestCompleted { Correlation: ReadChanges } answer:
                OnRecalls(answer.Result);
                break;
            case StoreRequestCompleted { Correlation: Step.Listen }:
                PollRecalls();
                break;
            case Step.Listen:
                _store.WaitForIndexAfter(_index, Self, Step.Listen);
                break;
            case Step.CleanUp:
                CleanUp();
                break;
            case StoreRequestCompleted { Correlation: Step.Return }:
                // If the return failed, the range is recalled again.
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        foreach (var range in _ranges.Values)
            range.Invalidate();

        // Without this actor, the session's ranges would never be returned.
        _session?.End();
    }

    private void Acquire(KeyCache cache)
    {
        var (key, end) = KeyBytes.Of(cache.Keys);
        var span = new KeySpan { Key = key, RangeEnd = end };
        if (!_ranges.TryGetValue(span, out var range))
            _ranges.Add(span, range = new CachedRange(cache, span));
        if (cache.IsHeld || range.IsAcquiring || _time.Now < range.NextAttemptAt)
            return;
        if (_session is { IsAlive: true } session)
        {
            range.IsAcquiring = true;
            _store.Execute<RangeResponse>(
                new TakeCache { Session = session.Id, Span = span }, Self, new Acquisition(range, range.Recalls, session));
        }
        else if (!_isOpening)
        {
            _isOpening = true;
            var self = Self;
            _ = _open(new SessionOptions { TimeToLive = _limits.TimeToLive }).ContinueWith(
                opened => self.Tell(new CacheSessionOpened(opened.IsCompletedSuccessfully ? opened.Result : null), ActorRefs.NoSender),
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }

    private void OnSessionOpened(Session? session)
    {
        _isOpening = false;
        if (session is null)
            return;
        _session = session;
        Timers.StartSingleTimer(Step.CleanUp, _limits.KeepFor / 4);
        foreach (var range in _ranges.Values.Where(range => _time.Now - range.Cache.ReadAt < _limits.KeepFor).ToList())
            Acquire(range.Cache);
    }

    private void OnAcquired(Acquisition acquisition, in SmrResult<object?> result)
    {
        var range = acquisition.CachedRange;
        range.IsAcquiring = false;
        if (!result.IsDone)
        {
            // The group may have granted the range, with values that were too large for a reply.
            if (result.Outcome == SmrOutcome.Unknown)
                Return(acquisition.Session, [range.Span]);
            range.NextAttemptAt = _time.Now + DelayAfterFailure;
            return;
        }

        // A range that was recalled before this reply arrived has been returned, and may have been written since.
        if (range.Recalls != acquisition.Recalls || acquisition.Session != _session)
            return;
        var read = (RangeResponse)result.Value!;
        range.Cache.Hold(new CachedKeys(KeyList.Of(read, read.Header.Revision), acquisition.Session));
        (_revision, _index) = (Math.Max(_revision, read.Header.Revision), Math.Max(_index, result.Index));
        if (_isListening)
            return;
        _isListening = true;
        PollRecalls();
    }

    /// <summary>Polls for recalled ranges only, not for key changes.</summary>
    private void PollRecalls()
    {
        if (_session is not { IsAlive: true } session)
        {
            _isListening = false;
            return;
        }

        var query = new ReadChanges { AfterRevision = _revision, Session = session.Id };
        _store.Query<Changes>(query, _store.Fresh.And(ReadBound.AtLeast(_index)), Self, query);
    }

    private void OnRecalls(in SmrResult<object?> result)
    {
        var delay = ChangeReader.RetryDelay;
        if (result.IsDone)
        {
            var found = (Changes)result.Value!;
            (_revision, _index, delay) = (Math.Max(_revision, found.Header.Revision), result.Index, PollDelay);
            if (found.Recalled.Count > 0 && _session is { } session)
                Return(session, found.Recalled);
        }

        Timers.StartSingleTimer(Step.Listen, delay);
    }

    private void Return(Session session, IReadOnlyCollection<KeySpan> spans)
    {
        foreach (var span in spans)
        {
            if (!_ranges.TryGetValue(span, out var range))
                continue;
            range.Invalidate();
            range.NextAttemptAt = _time.Now + DelayAfterRecall;
        }

        _store.Execute<CacheHolders>(new ReturnCache { Session = session.Id, Spans = { spans } }, Self, Step.Return);
    }

    /// <summary>Returns ranges that are no longer read, because they delay writers. Closes the session if no range is left.</summary>
    private void CleanUp()
    {
        if (_session is not { } session)
            return;
        var now = _time.Now;
        KeySpan[] unread = [.. _ranges.Values.Where(range => now - range.Cache.ReadAt >= _limits.KeepFor).Select(range => range.Span)];
        if (unread.Length < _ranges.Count)
        {
            if (unread.Length > 0)
                Return(session, unread);
            Timers.StartSingleTimer(Step.CleanUp, _limits.KeepFor / 4);
        }
        else
        {
            foreach (var range in _ranges.Values)
                range.Invalidate();
            _session = null;
            _ = session.DisposeAsync().AsTask();
        }

        foreach (var span in unread)
            _ranges.Remove(span);
    }

    private enum Step
    {
        Listen,
        CleanUp,
        Return,
    }

    /// <summary>The state of a key range that is read on this node.</summary>
    private sealed class CachedRange(KeyCache cache, KeySpan span)
    {
        public KeyCache Cache => cache;

        public KeySpan Span => span;

        public bool IsAcquiring { get; set; }

        /// <summary>The number of times that the range was invalidated.</summary>
        public int Recalls { get; private set; }

        public TimeSpan NextAttemptAt { get; set; } = TimeSpan.MinValue;

        public void Invalidate()
        {
            Recalls++;
            cache.Invalidate();
        }
    }

    private sealed record Acquisition(CachedRange CachedRange, int Recalls, Session Session);
}
