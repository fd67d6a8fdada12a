using System.Buffers;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// The pending timers and effects of a state machine. They are replicated state, kept next to the user's state, and change atomically with
/// the command that requests the change.
/// </summary>
/// <remarks>
/// A rollback of the user's state replays commands that succeeded earlier. Their timers and effects are already recorded here, and may have
/// been removed since. A replayed command therefore changes nothing here, and gets the same answers about timers as in its first execution.
/// </remarks>
internal sealed partial class ScheduledWork
{
    // The largest change buffer that is retained for reuse by the next command.
    private const int MostKeptBytes = 4096;

    private const int MostDue = 32;

    private readonly TimerQueue _timers = new();
    private readonly SortedDictionary<WorkId, PendingEffect> _calls = [];

    // The current command's changes, which are undone if it fails.
    private readonly List<(PendingTimer? Before, PendingTimer? After)> _timerChanges = [];
    private readonly List<PendingEffect> _callsAsked = [];
    private readonly List<PendingTell> _toldNow = [];
    private ArrayBufferWriter<byte>? _changeBytes;

    // Changes since the last update was taken.
    private readonly List<PendingEffect> _opened = [];
    private readonly List<WorkId> _closed = [];
    private readonly List<PendingTell> _told = [];
    private int _elapsed;
    private bool _hasNews;

    // Set in a restored group until an operator resumes it, so that no external side effect is repeated.
    private bool _isResting;

    // The next update must contain the full state.
    private bool _isWholeNews;

    private Akka.Serialization.Serialization? _serialization;

    // Reads back what the current command produces; null if its entry is not checked.
    private CommandReader? _checker;
    private Turn _turn;
    private PayloadFormatVersion _form;
    private long _index;
    private long _nowTicks;
    private int _ordinal;

    // The results of the current command's IsTimerActive calls. During a replay, the results to return.
    private List<bool>? _answers;
    private int _nextAnswer;

    private enum Turn : byte
    {
        None,
        Command,
        CommandAgain,
        Query,
    }

    /// <summary>The handlers of the active state machine version.</summary>
    public required HandlerTable Handlers { get; set; }

    /// <summary>The event feed, which follows the same commit and replay rules.</summary>
    public Feed Feed { get; } = new();

    /// <summary>True if any timer or effect is pending.</summary>
    public bool HasPlans => _timers.Count > 0 || _calls.Count > 0;

    /// <summary>True if there is nothing to store in a snapshot.</summary>
    public bool IsEmpty => !HasPlans && !_isResting && Feed.State.IsUntouched;

    /// <summary>
    /// The results of the last command's <see cref="IsTimerActive"/> calls, to be returned again in a replay; null if it made none.
    /// </summary>
    public IReadOnlyList<bool>? Answers => _answers;

    /// <summary>The last command's changes, serialized for the digest; usually empty. The next command overwrites the buffer.</summary>
    public ReadOnlyMemory<byte> Changes { get; private set; }

    /// <summary>Suspends or resumes all timers and effects.</summary>
    public void Rest(bool isResting) => (_isResting, _hasNews, _isWholeNews) = (isResting, true, true);

    /// <summary>Begins the first execution of a command.</summary>
    public void Enter(Entry entry, PayloadFormatVersion form, Akka.Serialization.Serialization serialization, CommandReader? checker)
    {
        (_turn, _form, _serialization, _checker) = (Turn.Command, form, serialization, checker);
        (_index, _nowTicks, _ordinal) = (entry.Index.Value, entry.ClusterTimeTicks, 0);
        _answers = null;
        Feed.Enter(entry);
    }

    /// <summary>Begins the replay of a command that succeeded earlier.</summary>
    public void EnterAgain(IReadOnlyList<bool>? answers)
    {
        _turn = Turn.CommandAgain;
        _answers = answers is null ? null : [.. answers];
        _nextAnswer = 0;
    }

    public void EnterQuery() => _turn = Turn.Query;

    /// <summary>Keeps the changes of the current command, which has succeeded.</summary>
    public void Accept()
    {
        var isChanging = _timerChanges.Count > 0 || _callsAsked.Count > 0 || _toldNow.Count > 0;
        if (!isChanging && !Feed.IsChanging)
            return;
        Changes = Encode();
        Feed.Accept();
        _opened.AddRange(_callsAsked);
        _told.AddRange(_toldNow);
        _hasNews |= isChanging;
        _timerChanges.Clear();
        _callsAsked.Clear();
        _toldNow.Clear();
    }

    /// <summary>Ends the command or query, and undoes any changes that were not accepted.</summary>
    public void Leave()
    {
        _turn = Turn.None;
        for (var i = _timerChanges.Count - 1; i >= 0; i--)
        {
            var (before, after) = _timerChanges[i];
            if (after is not null)
                _timers.Remove(after.Key);
            if (before is not null)
                _timers.Put(before);
        }

        foreach (var call in _callsAsked)
            _calls.Remove(call.Origin);
        _timerChanges.Clear();
        _callsAsked.Clear();
        _toldNow.Clear();
        Feed.TakeBack();
    }

    /// <summary>Clears the last command's results before the next entry.</summary>
    public void Forget() => (Changes, _answers) = (default, null);

    /// <summary>Fires and returns the first timer that is due; null if there is none.</summary>
    public PendingTimer? TakeDue(long nowTicks)
    {
        _elapsed++;
        _hasNews = true;
        return _isResting ? null : _timers.TakeDue(nowTicks);
    }

    /// <summary>
    /// Removes an effect that has a result. Returns false if it already had one, or if a restored group does not know it.
    /// </summary>
    public bool Close(WorkId call)
    {
        // The leader is notified in either case, so that it stops retrying the effect.
        _closed.Add(call);
        _hasNews = true;
        return _calls.Remove(call);
    }

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        MustBeCommand(message);
        if (!MayNotChange("started"))
            AddTimer(key, Encode(message, "timer message", isCommand: true), delay.Ticks, interval.Ticks);
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_turn == Turn.None)
            throw OutsideOfHandlers();
        if (_turn == Turn.CommandAgain)
            return _answers is { } known && _nextAnswer < known.Count && known[_nextAnswer++];
        var answer = _timers.Find(key) is not null;
        if (_turn == Turn.Command)
            (_answers ??= []).Add(answer);
        return answer;
    }

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (!MayNotChange("cancelled") && _timers.Remove(key) is { } timer)
            _timerChanges.Add((timer, null));
    }

    public void CancelAllTimers()
    {
        if (MayNotChange("cancelled"))
            return;
        foreach (var timer in _timers.ByDue.ToArray())
        {
            _timers.Remove(timer.Key);
            _timerChanges.Add((timer, null));
        }
    }

    public void Call(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Handlers.Find(typeof(EffectGivenUp)) is not { IsQuery: false })
            throw new InvalidOperationException($"Cannot run effect {message.GetType()}: the state machine has no handler for effects that get no reply. Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (!MayNotChange("run as an effect"))
            AddCall(Encode(message, "effect"));
    }

    public void Tell(PendingTell message)
    {
        ArgumentNullException.ThrowIfNull(message.Message);
        if (!MayNotChange("sent"))
            _toldNow.Add(message);
    }

    /// <summary>Publishes an event to the feed.</summary>
    public void Publish(object happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        if (!MayNotChange("published"))
            Feed.Publish(Encode(happened, "event"));
    }

    /// <summary>Executes a feed command. During a replay it does nothing, because the reply is discarded.</summary>
    public object? Do(FeedCommand order) => MayNotChange("changed in the feed") ? null : Feed.Do(order);

    /// <summary>Returns the changes since the last call, or null if there are none.</summary>
    public ScheduledWorkChanged? TakeNews()
    {
        if (!_hasNews)
            return null;
        if (_isWholeNews || _isResting)
            return Describe();
        var news = new ScheduledWorkChanged(_timers.FirstDue(MostDue)) { Elapsed = _elapsed, Opened = [.. _opened], Closed = [.. _closed], Told = [.. _told] };
        ForgetNews();
        return news;
    }

    /// <summary>Returns the full state as an update.</summary>
    public ScheduledWorkChanged Describe()
    {
        // Pending tells are dropped: only the leader at the time of their commit sends them.
        ForgetNews();
        return _isResting
            ? new ScheduledWorkChanged(default) { IsWhole = true, IsResting = true }
            : new ScheduledWorkChanged(_timers.FirstDue(MostDue)) { Opened = [.. _calls.Values], IsWhole = true };
    }

    public void Save(IBufferWriter<byte> destination)
    {
        if (!Feed.State.IsUntouched)
            ScheduledWorkCodec.WriteFeed(destination, Feed.State);
        ScheduledWorkCodec.Write(_isResting, _timers, _calls.Values, destination);
    }

    /// <summary>Replaces all state with a saved state. Empty input clears it.</summary>
    public void Load(ReadOnlyMemory<byte> saved)
    {
        _timers.Clear();
        _calls.Clear();
        _isResting = false;
        ForgetNews();
        Feed.Load(ScheduledWorkCodec.ReadFeed(ref saved) ?? FeedState.Empty);
        if (!saved.IsEmpty)
            _isResting = ScheduledWorkCodec.Read(saved, _timers, _calls);
    }

    private void ForgetNews()
    {
        _opened.Clear();
        _closed.Clear();
        _told.Clear();
        (_elapsed, _hasNews, _isWholeNews) = (0, false, false);
    }

    private WorkId NextOrigin() => new(_index, ++_ordinal);

    private ReadOnlyMemory<byte> Encode()
    {
        var changes = _changeBytes = _changeBytes is { Capacity: <= MostKeptBytes } ? _changeBytes : new ArrayBufferWriter<byte>();
        changes.ResetWrittenCount();
        foreach (var (before, after) in _timerChanges)
        {
            if (after is not null)
                ScheduledWorkCodec.Write(changes, after);
            else
                ScheduledWorkCodec.Write(changes, global::System.Text.Encoding.UTF8.GetBytes(before!.Key));
        }

        foreach (var call in _callsAsked)
            ScheduledWorkCodec.Write(changes, call);
        foreach (var happened in Feed.Published)
            ScheduledWorkCodec.Write(changes, happened);
        return changes.WrittenMemory;
    }

    private void MustBeCommand(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Handlers.Find(message.GetType()) is not { IsQuery: false })
            throw new InvalidOperationException($"Cannot start the timer: its message has no command handler. Declare Command<{message.GetType().Name}>(...) in the constructor.");
    }

    /// <summary>
    /// Returns true if a change must be skipped because the command is being replayed. Throws where changes are not allowed.
    /// </summary>
    private bool MayNotChange(string how) => _turn switch
    {
        Turn.Command => false,
        Turn.CommandAgain => true,
        Turn.Query => throw new InvalidOperationException($"Nothing can be {how} in a query, because a query is read-only and runs on only one replica. Use a command."),
        _ => throw OutsideOfHandlers(),
    };

    private static InvalidOperationException OutsideOfHandlers() =>
        new("Timers, Effects and Publish can be used only while a command is handled.");
}
