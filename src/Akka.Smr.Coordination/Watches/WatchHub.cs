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
internal sealed class WatchHub : UntypedActor
{
    // Above this number of spans, reading all keys is cheaper than filtering by span.
    private const int MostSpans = 256;

    // After more consecutive full pages than this, the hub skips to the current revision, which serves up-to-date watches better.
    private const int MostLongPages = 16;

    private static readonly TimeSpan ShortRest = TimeSpan.FromMilliseconds(10);

    private static readonly KeySpan AllKeys = new() { Key = Model.KeyBytes.Zero, RangeEnd = Model.KeyBytes.Zero };

    private readonly ActorTimers _timers = new(Context);
    private readonly Dictionary<Watch, Place> _places = [];
    private readonly StoreClient _store;
    private readonly ChangeWindow _window;
    private HubState _state;

    // The log index of the last reply.
    private long _index;
    private int _longPages;

    public WatchHub(StoreClient store, long windowBytes) => (_store, _window) = (store, new ChangeWindow(windowBytes));

    public static Props Props(StoreClient store, long windowBytes) => Actor.Props.Create(() => new WatchHub(store, windowBytes));

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WaitForChanges wait:
                Wait(wait);
                break;
            case EndWatch end:
                _places.Remove(end.Watch);
                break;
            case Answered { Question: ReadChanges } answer:
                OnAnswered(answer.Result);
                break;
            case Answered { Question: HubState.Listening } news:
                Turn(HubState.Idle, news.Result.IsDone ? TimeSpan.Zero : ChangeReader.LongRest);
                break;
            case HubState next:
                _state = next;
                if (next == HubState.Listening)
                    _store.WaitForNews(_index, Self, HubState.Listening);
                else
                    Ask();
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
            place.Give(new ChangePage([], place.After, IsBehind: true));
    }

    private void Wait(WaitForChanges wait)
    {
        if (!_places.TryGetValue(wait.Watch, out var place))
            _places.Add(wait.Watch, place = new Place(wait.Watch));
        (place.After, place.Waiting) = (wait.After, wait.Page);

        // After an idle period, restart the window at the position of the first watch that waits again.
        if (_state == HubState.Idle && place.After > _window.UpTo)
            StartAfter(place.After);
        Serve(place);
        if (_state == HubState.Idle)
            Ask();
    }

    /// <summary>Restarts the window at a revision. Watches that have not reached it must catch up on their own.</summary>
    private void StartAfter(long revision)
    {
        _window.StartAfter(revision);
        _longPages = 0;
        foreach (var place in _places.Values)
        {
            place.CoveredFrom = null;
            Serve(place);
        }
    }

    private void Ask()
    {
        if (!_places.Values.Any(place => place.Waiting is not null))
            return;
        _state = HubState.Asking;
        foreach (var place in _places.Values)
            place.CoveredFrom ??= _window.UpTo;
        var spans = _places.Keys.SelectMany(watch => watch.Spans).Distinct().Take(MostSpans + 1).ToList();
        var question = new ReadChanges
        {
            AfterRevision = _window.UpTo,
            Spans = { spans.Count <= MostSpans ? spans : [AllKeys] },
            MaxBytes = _store.AnswerBytes,
            WithPrevious = _places.Keys.Any(watch => watch.WithPrevious),
            Established = true,
        };
        _store.Query<Changes>(question, StoreClient.Fresh.And(ReadBound.AtLeast(_index)), Self, question);
    }

    private void OnAnswered(in SmrResult<object?> result)
    {
        if (!result.IsDone)
        {
            // The index may belong to a group that has since been bootstrapped again.
            _index = 0;
            Turn(HubState.Idle, ChangeReader.LongRest);
            return;
        }

        _index = result.Index;
        var found = (Changes)result.Value!;
        var isCut = found.CompactRevision > 0 || found.UpToRevision < found.Header.Revision;
        _longPages = isCut ? _longPages + 1 : 0;
        if (found.CompactRevision > 0 || found.Cut > 0 || _longPages > MostLongPages)
        {
            StartAfter(found.Header.Revision);
        }
        else if (found.UpToRevision > _window.UpTo)
        {
            _window.Add(found.Events, found.UpToRevision);
            foreach (var place in _places.Values)
                Serve(place);
        }

        // Under constant writes, most new entries are irrelevant to this node, so wait briefly after an empty reply.
        Turn(isCut ? HubState.Idle : HubState.Listening, found.Events.Count > 0 || isCut ? TimeSpan.Zero : ShortRest);
    }

    private void Turn(HubState next, TimeSpan rest)
    {
        _state = HubState.Resting;
        if (rest > TimeSpan.Zero)
            _timers.StartSingleTimer(HubState.Resting, next, rest);
        else
            OnReceive(next);
    }

    private void Serve(Place place)
    {
        if (place.Waiting is null || place.After >= _window.UpTo)
            return;
        if (place.CoveredFrom is not { } from || place.After < Math.Max(from, _window.After))
        {
            place.Give(new ChangePage([], place.After, IsBehind: true));
            return;
        }

        var events = _window.Since(place.After).Where(happened => place.Watch.IsFor(happened.Kv.Key)).ToList();
        place.After = _window.UpTo;
        if (events.Count > 0)
            place.Give(new ChangePage(events, place.After, IsBehind: false));
        else
            place.Watch.IdleUpTo = place.After;
    }

    /// <summary>The position of one watch.</summary>
    private sealed class Place(Watch watch)
    {
        public Watch Watch => watch;

        /// <summary>The watch needs no changes up to this revision.</summary>
        public long After { get; set; }

        /// <summary>The revision after which the window includes this watch's spans; null if they have not been queried yet.</summary>
        public long? CoveredFrom { get; set; }

        public Promise<ChangePage>? Waiting { get; set; }

        public void Give(ChangePage page)
        {
            Waiting?.Keep(page);
            Waiting = null;
        }
    }
}
