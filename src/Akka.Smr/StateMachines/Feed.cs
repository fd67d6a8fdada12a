using System.Runtime.InteropServices;
using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The state machine's side of the event feed. Events that a command publishes, and its changes to the feed, take effect only if the
/// command succeeds.
/// </summary>
internal sealed class Feed
{
    // These limits affect replicated state. They must be the same on every node, so they are not settings.
    private const int MaxSubscriptions = 1000;
    private const int MaxNameBytes = 256;

    // Uncommitted changes of the current command.
    private readonly List<(ReadOnlyMemory<byte> Payload, byte[]? Sorted)> _published = [];
    private FeedState? _pendingState;
    private FilledChunk? _pendingChunk;
    private long _utcTicks;
    private long _nowTicks;

    // Changes since the last update was taken.
    private List<FilledChunk> _closed = [];
    private bool _hasUpdate;
    private bool _isRestored;
    private bool _hasErasures;

    public FeedState State { get; private set; } = FeedState.Empty;

    /// <summary>The serialized events that the current command has published so far, each with its sorted form or null.</summary>
    public ReadOnlySpan<(ReadOnlyMemory<byte> Payload, byte[]? Sorted)> Published => CollectionsMarshal.AsSpan(_published);

    /// <summary>True if the current command changes the feed.</summary>
    public bool IsChanging => _published.Count > 0 || _pendingState is not null;

    /// <summary>The number of chunks that were closed since the last update was taken.</summary>
    public int UnreportedChunks => _closed.Count;

    public void Enter(Entry entry) => (_utcTicks, _nowTicks) = (entry.UtcTicks, entry.ClusterTimeTicks);

    /// <summary>Gives the events of the current entry a stamp instead of the entry's time.</summary>
    public void UseStamp(long stamp) => _utcTicks = stamp;

    public void Publish(ReadOnlyMemory<byte> payload, byte[]? sorted = null)
    {
        CheckSize(payload.Length);

        // Chunks must end at the same event on all replicas, so an order that changes the size, as under compression, is compared.
        var hasSameSize = sorted is not null
            && ComparisonForm.Of(new ReadOnlySpan<byte>(sorted)).Length == ComparisonForm.Of(payload).Length;
        _published.Add((payload, hasSameSize ? sorted : null));
    }

    public static byte[] CheckSize(byte[] payload)
    {
        CheckSize(payload.Length);
        return payload;
    }

    public static void CheckSize(int bytes)
    {
        if (bytes > EventBytes.MaxPayloadBytes)
            throw new InvalidOperationException(
                $"Cannot publish an event of {bytes} bytes: the limit is {EventBytes.MaxPayloadBytes}. "
                + $"Publish a reference to the data instead.");
    }

    /// <summary>Executes a feed command and returns its reply.</summary>
    public object Execute(FeedCommand command)
    {
        if (command.Action == FeedAction.Trim)
        {
            _pendingState = State.Trim(command.Sequence);
            return _pendingState.First;
        }

        if (string.IsNullOrEmpty(command.Subscription) || Encoding.UTF8.GetByteCount(command.Subscription) > MaxNameBytes)
            return new CommandFailure($"The name of a subscription must have 1 to {MaxNameBytes} bytes.");
        var subscriptions = State.Subscriptions;
        var isKnown = subscriptions.TryGetValue(command.Subscription, out var committed);
        if (!isKnown)
            committed = State.First - 1;
        if (command.Action == FeedAction.Unsubscribe)
        {
            _pendingState = State with { Subscriptions = subscriptions.Remove(command.Subscription) };
            return committed;
        }

        if (!isKnown && subscriptions.Count >= MaxSubscriptions)
            return new CommandFailure($"Cannot add a subscription: the limit of {MaxSubscriptions} subscriptions has been reached.");
        if (command.Action == FeedAction.Commit)
        {
            if (command.Sequence > State.Last)
                return new CommandFailure($"There is no event {command.Sequence}: the last one is {State.Last}.");
            if (State.GapAt(command.Sequence) is { } gap && command.Sequence < gap.UpTo)
                return new CommandFailure($"There is no event {command.Sequence}: the group was restored to event {gap.After}.");
            committed = isKnown ? Math.Max(committed, command.Sequence) : Math.Max(0, command.Sequence);
        }

        _pendingState = State with { Subscriptions = subscriptions.SetItem(command.Subscription, committed) };
        return committed;
    }

    /// <summary>Adds the missing subscriptions at the oldest event, as far as their limit allows.</summary>
    public void AddSubscriptions(IEnumerable<string> names)
    {
        var state = _pendingState ?? State;
        foreach (var name in names.Except(state.Subscriptions.Keys).Take(MaxSubscriptions - state.Subscriptions.Count))
            _pendingState = state = state with { Subscriptions = state.Subscriptions.Add(name, state.First - 1) };
    }

    /// <summary>
    /// Trims the chunks that hold an event up to a number, as far as the archive and all other subscriptions have passed them. It closes
    /// the open chunk if that holds such an event. Returns the number of the oldest retained event.
    /// </summary>
    public long Purge(long upTo)
    {
        CloseChunk(upTo);
        var state = _pendingState ?? State;
        var passed = state.Subscriptions.ContainsKey(FeedArchive.Subscription) ? state.Subscriptions.Values.Min() : 0;
        _pendingState = state.Trim(Math.Min(passed, state.ChunkOf(upTo)?.Last ?? upTo));
        return _pendingState.First;
    }

    /// <summary>Closes the open chunk if it holds an event up to a number.</summary>
    public void CloseChunk(long upTo)
    {
        if (State.Open.Count == 0 || State.Open.First > upTo)
            return;
        _pendingChunk = State.Open.Close();
        _pendingState = State.WithClosed(_pendingChunk.Value.Chunk);
    }

    /// <summary>Replaces the metadata of full chunks with later forms. Returns false if one of them is outdated.</summary>
    public bool Erase(IReadOnlyList<FeedChunk> chunks)
    {
        var state = chunks.Aggregate(State, static (before, chunk) => before.WithErased(chunk));
        _pendingState = state;
        _hasErasures |= !ReferenceEquals(state, State);
        return chunks.All(chunk => state.ChunkAt(chunk.Number) is not { } own || (chunk.Erased & ~own.Erased).IsZero);
    }

    /// <summary>Applies the changes of the current command, which has succeeded.</summary>
    public void Accept()
    {
        if (!IsChanging)
            return;
        var state = _pendingState ?? State;
        if (_pendingChunk is { } chunk)
            _closed.Add(chunk);
        foreach (var (payload, sorted) in _published)
        {
            state = state.Add(payload.Span, _utcTicks, _nowTicks, _closed);
            if (sorted is not null && !state.Open.IgnoresOrder)
                state = state with { Open = state.Open with { IgnoresOrder = true } };
        }

        _hasUpdate |= state != State;
        State = state;
        DiscardPending();
    }

    /// <summary>Ends the current command and discards any changes that were not accepted.</summary>
    public void DiscardPending()
    {
        _published.Clear();
        (_pendingState, _pendingChunk) = (null, null);
    }

    /// <summary>Replaces the feed's state with a saved state.</summary>
    public void Load(FeedState state)
    {
        // The component that serves readers needs an update, unless the feed has never been used.
        _hasUpdate = _isRestored = !state.IsUntouched || !State.IsUntouched;
        _closed = [];
        State = state;
        DiscardPending();
    }

    /// <summary>Returns the changes since the last call, or null if there are none.</summary>
    public FeedUpdated? TakeUpdate()
    {
        if (!_hasUpdate)
            return null;
        var update = new FeedUpdated(State, _closed) { IsRestored = _isRestored, HasErasures = _hasErasures };
        _hasErasures = false;
        (_closed, _hasUpdate, _isRestored) = ([], false, false);
        return update;
    }
}

/// <summary>From the state machine: the current state of the feed. Every replica needs it, not only the leader.</summary>
/// <param name="State">The feed's state.</param>
/// <param name="Closed">The chunks that were closed since the last update, in order. They must be stored.</param>
internal sealed record FeedUpdated(FeedState State, IReadOnlyList<FilledChunk> Closed) : ILocalMessage
{
    /// <summary>True if the state comes from a snapshot. It may then refer to chunks whose events this replica never had.</summary>
    public bool IsRestored { get; init; }

    /// <summary>True if the <see cref="FeedChunk.Erased"/> of a chunk may have grown.</summary>
    public bool HasErasures { get; init; }

    /// <summary>True if that snapshot replaces a diverged state, whose stored chunks may hold other events.</summary>
    public bool ReplacesDivergedState { get; init; }

    /// <summary>True if one stored record may have several chunks. The replica sets it.</summary>
    public bool AllowsBundles { get; init; }

    /// <summary>The group's <see cref="ForkHistory.RootIdOf"/>, which the replica adds.</summary>
    public ulong RootId { get; init; }

    /// <summary>The last applied index, if this update ends a window. The reply is then <see cref="EventWindowStored"/>.</summary>
    public LogIndex? WindowEnd { get; init; }
}

/// <summary>To the state machine: the chunks that were closed up to this entry are stored.</summary>
internal sealed record EventWindowStored(LogIndex WindowEnd) : ILocalMessage;
