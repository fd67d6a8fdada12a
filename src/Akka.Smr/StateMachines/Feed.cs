using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The state machine's side of the event feed. Events that a command publishes, and its changes to the feed, take effect only if the
/// command succeeds.
/// </summary>
internal sealed class Feed
{
    // These limits affect replicated state. They must be the same on every node, so they are not settings.
    private const int MostSubscriptions = 1000;
    private const int MostNameBytes = 256;

    // Uncommitted changes of the current command.
    private readonly List<byte[]> _published = [];
    private FeedState? _ordered;
    private long _utcTicks;
    private long _nowTicks;

    // Changes since the last update was taken.
    private List<FilledChunk> _closed = [];
    private bool _hasNews;
    private bool _isRestored;

    public FeedState State { get; private set; } = FeedState.Empty;

    /// <summary>The serialized events that the current command has published so far.</summary>
    public IReadOnlyList<byte[]> Published => _published;

    /// <summary>True if the current command changes the feed.</summary>
    public bool IsChanging => _published.Count > 0 || _ordered is not null;

    public void Enter(Entry entry) => (_utcTicks, _nowTicks) = (entry.UtcTicks, entry.ClusterTimeTicks);

    public void Publish(byte[] payload)
    {
        if (payload.Length > EventBytes.MostPayload)
            throw new InvalidOperationException($"Cannot publish an event of {payload.Length} bytes: the limit is {EventBytes.MostPayload}. Publish a reference to the data instead.");
        _published.Add(payload);
    }

    /// <summary>Executes a feed command and returns its reply.</summary>
    public object Do(FeedCommand order)
    {
        if (order.Action == FeedAction.Trim)
        {
            _ordered = State.Trim(order.Sequence);
            return _ordered.First;
        }

        if (string.IsNullOrEmpty(order.Subscription) || Encoding.UTF8.GetByteCount(order.Subscription) > MostNameBytes)
            return new CommandFailure($"The name of a subscription must have 1 to {MostNameBytes} bytes.");
        var subscriptions = State.Subscriptions;
        var isKnown = subscriptions.TryGetValue(order.Subscription, out var passed);
        if (!isKnown)
            passed = State.First - 1;
        if (order.Action == FeedAction.Unsubscribe)
        {
            _ordered = State with { Subscriptions = subscriptions.Remove(order.Subscription) };
            return passed;
        }

        if (!isKnown && subscriptions.Count >= MostSubscriptions)
            return new CommandFailure($"Cannot add a subscription: the limit of {MostSubscriptions} subscriptions has been reached.");
        if (order.Action == FeedAction.Commit)
        {
            if (order.Sequence > State.Last)
                return new CommandFailure($"There is no event {order.Sequence}: the last one is {State.Last}.");
            passed = isKnown ? Math.Max(passed, order.Sequence) : Math.Max(0, order.Sequence);
        }

        _ordered = State with { Subscriptions = subscriptions.SetItem(order.Subscription, passed) };
        return passed;
    }

    /// <summary>Applies the changes of the current command, which has succeeded.</summary>
    public void Accept()
    {
        if (!IsChanging)
            return;
        var state = _ordered ?? State;
        foreach (var payload in _published)
            state = state.Add(payload, _utcTicks, _nowTicks, _closed);
        _hasNews |= state != State;
        State = state;
        TakeBack();
    }

    /// <summary>Ends the current command and discards any changes that were not accepted.</summary>
    public void TakeBack()
    {
        _published.Clear();
        _ordered = null;
    }

    /// <summary>Replaces the feed's state with a saved state.</summary>
    public void Load(FeedState state)
    {
        // The component that serves readers needs an update, unless the feed has never been used.
        _hasNews = _isRestored = !state.IsUntouched || !State.IsUntouched;
        _closed = [];
        State = state;
        TakeBack();
    }

    /// <summary>Returns the changes since the last call, or null if there are none.</summary>
    public FeedUpdated? TakeNews()
    {
        if (!_hasNews)
            return null;
        var news = new FeedUpdated(State, _closed) { IsRestored = _isRestored };
        (_closed, _hasNews, _isRestored) = ([], false, false);
        return news;
    }
}

/// <summary>From the state machine: the current state of the feed. Every replica needs it, not only the leader.</summary>
/// <param name="State">The feed's state.</param>
/// <param name="Closed">The chunks that were closed since the last update, in order. They must be stored.</param>
internal sealed record FeedUpdated(FeedState State, IReadOnlyList<FilledChunk> Closed) : ILocalMessage
{
    /// <summary>True if the state comes from a snapshot. It may then refer to chunks whose events this replica never had.</summary>
    public bool IsRestored { get; init; }
}
