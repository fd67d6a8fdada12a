using System.Buffers;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// What a state machine wants to happen later: its timers, and its calls to the outside. It is part of the replicated state, beside the
/// user's own, and changes with the command that asks for it or not at all.
/// </summary>
/// <remarks>
/// When the user's state is rolled back, commands are run again that have succeeded before. What they have put on the agenda stands there
/// already, and may have been crossed out since; so they change nothing, and hear again what they were told the first time.
/// </remarks>
internal sealed partial class ScheduledWork
{
    // Of the room for a command's changes, which the next one uses again.
    private const int MostKeptBytes = 4096;

    private const int MostDue = 32;

    private readonly TimerQueue _timers = new();
    private readonly SortedDictionary<WorkId, PendingEffect> _calls = [];

    // What the command at hand has changed, to be taken back if it fails.
    private readonly List<(PendingTimer? Before, PendingTimer? After)> _timerChanges = [];
    private readonly List<PendingEffect> _callsAsked = [];
    private readonly List<PendingTell> _toldNow = [];
    private ArrayBufferWriter<byte>? _changeBytes;

    // Since the last news.
    private readonly List<PendingEffect> _opened = [];
    private readonly List<WorkId> _closed = [];
    private readonly List<PendingTell> _told = [];
    private int _elapsed;
    private bool _hasNews;

    // In a group that was restored, until an operator says that it may go on: nothing is to be done twice in the world.
    private bool _isResting;

    // All of it is news.
    private bool _isWholeNews;

    private Akka.Serialization.Serialization? _serialization;

    // Reads back what the current command produces; null if its entry is not checked.
    private CommandReader? _checker;
    private Turn _turn;
    private PayloadFormatVersion _form;
    private long _index;
    private long _nowTicks;
    private int _ordinal;

    // What the command at hand was told about timers; when it is run again, what it is to be told.
    private List<bool>? _answers;
    private int _nextAnswer;

    private enum Turn : byte
    {
        None,
        Command,
        CommandAgain,
        Query,
    }

    /// <summary>Of the state machine in force.</summary>
    public required HandlerTable Handlers { get; set; }

    /// <summary>What it tells others, which keeps to the same rules.</summary>
    public Feed Feed { get; } = new();

    /// <summary>Whether anything is to happen later.</summary>
    public bool HasPlans => _timers.Count > 0 || _calls.Count > 0;

    /// <summary>Whether there is nothing on it.</summary>
    public bool IsEmpty => !HasPlans && !_isResting && Feed.State.IsUntouched;

    /// <summary>What the last command was told about its timers, to be said again when it is run again; null for most.</summary>
    public IReadOnlyList<bool>? Answers => _answers;

    /// <summary>What the last command has changed, as bytes for the digest; empty for most. The next command writes over them.</summary>
    public ReadOnlyMemory<byte> Changes { get; private set; }

    /// <summary>Has everything wait, or go on.</summary>
    public void Rest(bool isResting) => (_isResting, _hasNews, _isWholeNews) = (isResting, true, true);

    /// <summary>A command is run.</summary>
    public void Enter(Entry entry, PayloadFormatVersion form, Akka.Serialization.Serialization serialization, CommandReader? checker)
    {
        (_turn, _form, _serialization, _checker) = (Turn.Command, form, serialization, checker);
        (_index, _nowTicks, _ordinal) = (entry.Index.Value, entry.ClusterTimeTicks, 0);
        _answers = null;
        Feed.Enter(entry);
    }

    /// <summary>A command that has succeeded is run again.</summary>
    public void EnterAgain(IReadOnlyList<bool>? answers)
    {
        _turn = Turn.CommandAgain;
        _answers = answers is null ? null : [.. answers];
        _nextAnswer = 0;
    }

    public void EnterQuery() => _turn = Turn.Query;

    /// <summary>The command has succeeded.</summary>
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

    /// <summary>The command, or query, is over. What was not accepted is taken back.</summary>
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

    /// <summary>Another entry begins.</summary>
    public void Forget() => (Changes, _answers) = (default, null);

    /// <summary>The first timer that is due by now, which has gone off thereby; null if there is none.</summary>
    public PendingTimer? TakeDue(long nowTicks)
    {
        _elapsed++;
        _hasNews = true;
        return _isResting ? null : _timers.TakeDue(nowTicks);
    }

    /// <summary>A call is answered. False for one that was answered before, or that a restored group does not know.</summary>
    public bool Close(WorkId call)
    {
        // Whoever leads hears of it in any case, and stops calling.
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
            throw new InvalidOperationException($"What is to happen when nobody answers {message.GetType()}? Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (!MayNotChange("asked for"))
            AddCall(Encode(message, "effect"));
    }

    public void Tell(PendingTell message)
    {
        ArgumentNullException.ThrowIfNull(message.Message);
        if (!MayNotChange("told"))
            _toldNow.Add(message);
    }

    /// <summary>Tells whoever reads the feed.</summary>
    public void Publish(object happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        if (!MayNotChange("published"))
            Feed.Publish(Encode(happened, "event"));
    }

    /// <summary>Handles a command that is about the feed alone. What it answers when it is run again, nobody hears.</summary>
    public object? Do(FeedCommand order) => MayNotChange("ordered") ? null : Feed.Do(order);

    /// <summary>What has changed since the last time, or null.</summary>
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

    /// <summary>All that is on it.</summary>
    public ScheduledWorkChanged Describe()
    {
        // What was to be told was for the leader of then.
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

    /// <summary>Replaces all of it by what was saved; by nothing if that is empty.</summary>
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
            throw new InvalidOperationException($"A timer runs a command: declare Command<{message.GetType().Name}>(...) in the constructor.");
    }

    /// <summary>Whether a change is to be passed over, for it was made when the command was first run. Throws where nothing can be changed.</summary>
    private bool MayNotChange(string how) => _turn switch
    {
        Turn.Command => false,
        Turn.CommandAgain => true,
        Turn.Query => throw new InvalidOperationException($"Nothing can be {how} in a query: it changes nothing, and is run on one replica only. Do it in a command."),
        _ => throw OutsideOfHandlers(),
    };

    private static InvalidOperationException OutsideOfHandlers() =>
        new("Timers, Effects and Publish can be used while a command is handled, and at no other time.");
}
