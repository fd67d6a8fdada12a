using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The feed as the state machine has it. What a command publishes, or orders, comes to be when the command has succeeded, and comes to nothing
/// otherwise.
/// </summary>
internal sealed class Feed
{
    // Part of what is replicated, and so the same everywhere and no setting.
    private const int MostSubscriptions = 1000;
    private const int MostNameBytes = 256;

    // Of the command at hand.
    private readonly List<byte[]> _published = [];
    private FeedState? _ordered;
    private long _utcTicks;
    private long _nowTicks;

    // Since the last news.
    private List<FilledChunk> _closed = [];
    private bool _hasNews;
    private bool _isRestored;

    public FeedState State { get; private set; } = FeedState.Empty;

    /// <summary>What the command at hand has published so far, as bytes.</summary>
    public IReadOnlyList<byte[]> Published => _published;

    /// <summary>Whether the command at hand changes anything.</summary>
    public bool IsChanging => _published.Count > 0 || _ordered is not null;

    public void Enter(Entry entry) => (_utcTicks, _nowTicks) = (entry.UtcTicks, entry.ClusterTimeTicks);

    public void Publish(byte[] payload)
    {
        if (payload.Length > EventBytes.MostPayload)
            throw new InvalidOperationException($"An event of {payload.Length} bytes can't be published: {EventBytes.MostPayload} are the most. Publish where to find it.");
        _published.Add(payload);
    }

    /// <summary>Does what is ordered, and gives the answer to it.</summary>
    public object Do(FeedCommand order)
    {
        if (order.Action == FeedAction.Trim)
        {
            _ordered = State.Trim(order.Sequence);
            return _ordered.First;
        }

        if (string.IsNullOrEmpty(order.Subscription) || Encoding.UTF8.GetByteCount(order.Subscription) > MostNameBytes)
            return new CommandFailure($"The name of a subscription has 1 to {MostNameBytes} bytes.");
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
            return new CommandFailure($"There are {MostSubscriptions} subscriptions already, which are the most.");
        if (order.Action == FeedAction.Commit)
        {
            if (order.Sequence > State.Last)
                return new CommandFailure($"There is no event {order.Sequence}: the last one is {State.Last}.");
            passed = isKnown ? Math.Max(passed, order.Sequence) : Math.Max(0, order.Sequence);
        }

        _ordered = State with { Subscriptions = subscriptions.SetItem(order.Subscription, passed) };
        return passed;
    }

    /// <summary>The command has succeeded.</summary>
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

    /// <summary>The command is over. What was not accepted is gone.</summary>
    public void TakeBack()
    {
        _published.Clear();
        _ordered = null;
    }

    /// <summary>Replaces all of it by what was saved.</summary>
    public void Load(FeedState state)
    {
        // Whoever serves readers must hear of it, unless nobody has ever had anything to do with this.
        _hasNews = _isRestored = !state.IsUntouched || !State.IsUntouched;
        _closed = [];
        State = state;
        TakeBack();
    }

    /// <summary>What has changed since the last time, or null.</summary>
    public FeedUpdated? TakeNews()
    {
        if (!_hasNews)
            return null;
        var news = new FeedUpdated(State, _closed) { IsRestored = _isRestored };
        (_closed, _hasNews, _isRestored) = ([], false, false);
        return news;
    }
}

/// <summary>From the machine: how the feed is now. Every replica has a use for it.</summary>
/// <param name="State">It.</param>
/// <param name="Closed">The chunks that were closed since the last news, in order, to be stored.</param>
internal sealed record FeedUpdated(FeedState State, IReadOnlyList<FilledChunk> Closed) : ILocalMessage
{
    /// <summary>Whether it comes from a snapshot: there may be chunks whose events were never here.</summary>
    public bool IsRestored { get; init; }
}
