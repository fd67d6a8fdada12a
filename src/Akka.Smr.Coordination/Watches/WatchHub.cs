using Akka.Actor;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Watches;

/// <summary>
/// Polls the nearest replica for changes on behalf of all watches of the node, one query at a time, and delivers the matching changes when
/// a watch asks for them. It follows only recent changes. A new or slow watch that lags beyond the window is told to read on its own until
/// it has caught up.
/// </summary>
internal sealed class WatchHub : TimerActor
{
    // Above this number of spans, reading all keys is cheaper than filtering by span.
    private const int MaxSpans = 256;

    // After more consecutive full pages than this, the hub skips to the current revision, which serves up-to-date watches better.
    private const int MaxConsecutiveFullPages = 16;

    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(10);

    private static readonly KeySpan AllKeys = new() { Key = Model.KeyBytes.Zero, RangeEnd = Model.KeyBytes.Zero };

    private readonly Dictionary<Watch, WatchCursor> _cursors = [];
    private readonly StoreClient _store;
    private readonly ChangeWindow _window;
    private HubState _state;

    // The log index of the last reply.
    private long _index;
    private int _fullPages;

    public WatchHub(StoreClient store, long windowBytes) => (_store, _window) = (store, new ChangeWindow(windowBytes));

    public static Props Props(StoreClient store, long windowBytes) => Actor.Props.Create(() => new WatchHub(store, windowBytes));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WaitForChanges wait:
                Wait(wait);
                break;
            case EndWatch end:
                _cursors.Remove(end.Watch);
                break;
            case StoreRequestCompleted { Correlation: ReadChanges } answer:
                OnChanges(answer.Result);
                break;
            case StoreRequestCompleted { Correlation: HubState.Polling } poll:
                TransitionTo(HubState.Idle, poll.Result.IsDone ? TimeSpan.Zero : ChangeReader.DelayAfter(poll.Result.Rejection));
                break;
            case HubState next:
                _state = next;
                if (next == HubState.Polling)
                    _store.WaitForIndexAfter(_index, Self, HubState.Polling);
                else
                    QueryChanges();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        foreach (var cursor in _cursors.Values)
            cursor.Deliver(new ChangePage([], cursor.After, IsBehind: true));
    }

    private void Wait(WaitForChanges wait)
    {
        if (!_cursors.TryGetValue(wait.Watch, out var cursor))
            _cursors.Add(wait.Watch, cursor = new WatchCursor(wait.Watch));
        (cursor.After, cursor.Waiting) = (wait.After, wait.Page);

        // After an idle period, restart the window at the position of the first watch that waits again.
        if (_state == HubState.Idle && cursor.After > _window.UpTo)
            StartAfter(cursor.After);
        Serve(cursor);
        if (_state == HubState.Idle)
            QueryChanges();
    }

    /// <summary>Restarts the window at a revision. Watches that have not reached it must catch up on their own.</summary>
    private void StartAfter(long revision)
    {
        _window.StartAfter(revision);
        _fullPages = 0;
        foreach (var cursor in _cursors.Values)
        {
            cursor.CoveredFrom = null;
            Serve(cursor);
        }
    }

    private void QueryChanges()
    {
        if (!_cursors.Values.Any(cursor => cursor.Waiting is not null))
            return;
        _state = HubState.Querying;
        foreach (var cursor in _cursors.Values)
            cursor.CoveredFrom ??= _window.UpTo;
        var spans = _cursors.Keys.SelectMany(watch => watch.Spans).Distinct().Take(MaxSpans + 1).ToList();
        var query = new ReadChanges
        {
            AfterRevision = _window.UpTo,
            Spans = { spans.Count <= MaxSpans ? spans : [AllKeys] },
            MaxBytes = _store.MaxReplyBytes,
            WithPrevious = _cursors.Keys.Any(watch => watch.WithPrevious),
            Established = true,
        };
        _store.Query<Changes>(query, _store.Fresh.And(ReadBound.AtLeast(_index)), Self, query);
    }

    private void OnChanges(in SmrResult<object?> result)
    {
        if (!result.IsDone)
        {
            // The index may belong to a group that has since been bootstrapped again.
            _index = 0;
            TransitionTo(HubState.Idle, ChangeReader.DelayAfter(result.Rejection));
            return;
        }

        _index = result.Index;
        var found = (Changes)result.Value!;
        var isTruncated = found.CompactRevision > 0 || found.UpToRevision < found.Header.Revision;
        _fullPages = isTruncated ? _fullPages + 1 : 0;
        if (found.CompactRevision > 0 || found.Cut > 0 || _fullPages > MaxConsecutiveFullPages)
        {
            StartAfter(found.Header.Revision);
        }
        else if (found.UpToRevision > _window.UpTo)
        {
            _window.Add(found.Events, found.UpToRevision);
            foreach (var cursor in _cursors.Values)
                Serve(cursor);
        }

        // Under constant writes, most new entries are irrelevant to this node, so wait briefly after an empty reply.
        TransitionTo(isTruncated ? HubState.Idle : HubState.Polling, found.Events.Count > 0 || isTruncated ? TimeSpan.Zero : PollDelay);
    }

    private void TransitionTo(HubState next, TimeSpan delay)
    {
        _state = HubState.Delaying;
        if (delay > TimeSpan.Zero)
            Timers.StartSingleTimer(HubState.Delaying, next, delay);
        else
            OnReceive(next);
    }

    private void Serve(WatchCursor cursor)
    {
        if (cursor.Waiting is null || cursor.After >= _window.UpTo)
            return;
        if (cursor.CoveredFrom is not { } from || cursor.After < Math.Max(from, _window.After))
        {
            cursor.Deliver(new ChangePage([], cursor.After, IsBehind: true));
            return;
        }

        var events = _window.Since(cursor.After).Where(change => cursor.Watch.Covers(change.Kv.Key)).ToList();
        cursor.After = _window.UpTo;
        if (events.Count > 0)
            cursor.Deliver(new ChangePage(events, cursor.After, IsBehind: false));
        else
            cursor.Watch.IdleUpTo = cursor.After;
    }

    /// <summary>The position of one watch.</summary>
    private sealed class WatchCursor(Watch watch)
    {
        public Watch Watch => watch;

        /// <summary>The watch needs no changes up to this revision.</summary>
        public long After { get; set; }

        /// <summary>The revision after which the window includes this watch's spans; null if they have not been queried yet.</summary>
        public long? CoveredFrom { get; set; }

        public Promise<ChangePage>? Waiting { get; set; }

        public void Deliver(ChangePage page)
        {
            Waiting?.TrySetResult(page);
            Waiting = null;
        }
    }
}
