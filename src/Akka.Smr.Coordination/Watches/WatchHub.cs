using Akka.Actor;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Runtime.Timers;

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

    private readonly StoreClient _store;
    private readonly WatchCursors _cursors;
    private HubState _state;

    // The log index of the last reply.
    private long _index;
    private int _fullPages;

    public WatchHub(StoreClient store, long windowBytes) => (_store, _cursors) = (store, new WatchCursors(windowBytes));

    public static Props Props(StoreClient store, long windowBytes) => Actor.Props.Create(() => new WatchHub(store, windowBytes));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WaitForChanges wait:
                Wait(wait);
                break;
            case EndWatch end:
                _cursors.End(end.Watch);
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

    protected override void PostStop() => _cursors.ReleaseAll();

    private void Wait(WaitForChanges wait)
    {
        // After an idle period, restart the window at the position of the first watch that waits again.
        if (_state == HubState.Idle && wait.After > _cursors.UpTo)
            StartAfter(wait.After);
        _cursors.Wait(wait.Watch, wait.After, wait.Page);
        if (_state == HubState.Idle)
            QueryChanges();
    }

    private void StartAfter(long revision)
    {
        _fullPages = 0;
        _cursors.StartAfter(revision);
    }

    private void QueryChanges()
    {
        if (!_cursors.AreWaiting)
            return;
        _state = HubState.Querying;
        _cursors.Cover();
        var query = new ReadChanges
        {
            AfterRevision = _cursors.UpTo,
            Spans = { _cursors.Spans.Count <= MaxSpans ? _cursors.Spans : [AllKeys] },
            MaxBytes = _store.MaxReplyBytes,
            WithPrevious = _cursors.NeedPrevious,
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
        _store.AccessChanges.Observe(found.AccessRevision);
        var isTruncated = found.CompactRevision > 0 || found.UpToRevision < found.Header.Revision;
        _fullPages = isTruncated ? _fullPages + 1 : 0;
        if (found.CompactRevision > 0 || found.Cut > 0 || _fullPages > MaxConsecutiveFullPages)
            StartAfter(found.Header.Revision);
        else if (found.UpToRevision > _cursors.UpTo)
            _cursors.Add(found.Events, found.UpToRevision);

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
}
