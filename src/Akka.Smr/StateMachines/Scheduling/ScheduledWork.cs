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
    private const int MaxRetainedBufferBytes = 4096;

    private const int MaxReportedDueTimes = 32;

    private readonly TimerQueue _timers = new();
    private readonly SortedDictionary<WorkId, PendingEffect> _effects = [];

    // The current command's changes, which are undone if it fails.
    private readonly List<(PendingTimer? Before, PendingTimer? After)> _timerChanges = [];
    private readonly List<PendingEffect> _addedEffects = [];
    private readonly List<PendingTell> _addedTells = [];
    private readonly List<Range> _changedPayloads = [];
    private ArrayBufferWriter<byte>? _changeBytes;

    // Changes since the last update was taken.
    private readonly List<PendingEffect> _opened = [];
    private readonly List<WorkId> _closed = [];
    private readonly List<PendingTell> _tells = [];
    private int _elapsed;
    private bool _hasUpdate;

    // Set in a restored group until an operator resumes it, so that no external side effect is repeated.
    private bool _isSuspended;

    // The next update must contain the full state.
    private bool _needsFullUpdate;

    private Akka.Serialization.Serialization? _serialization;

    // Reads back what the current command produces; null if its entry is not checked.
    private CommandReader? _checker;
    private EntryKind _kind;
    private Phase _phase;
    private PayloadFormatVersion _formatVersion;
    private long _index;
    private long _nowTicks;
    private int _ordinal;

    // The results of the current command's IsTimerActive calls. During a replay, the results to return.
    private List<bool>? _answers;
    private int _nextAnswer;

    private enum Phase : byte
    {
        None,
        Command,
        Replay,
        Query,
    }

    /// <summary>The handlers of the active state machine version.</summary>
    public required HandlerTable Handlers { get; set; }

    /// <summary>The event feed, which follows the same commit and replay rules.</summary>
    public Feed Feed { get; } = new();

    /// <summary>True if any timer or effect is pending.</summary>
    public bool HasPendingWork => _timers.Count > 0 || _effects.Count > 0;

    /// <summary>True if there is nothing to store in a snapshot.</summary>
    public bool IsEmpty => !HasPendingWork && !_isSuspended && Feed.State.IsUntouched && !Decisions.IsOn;

    /// <summary>
    /// The results of the last command's <see cref="IsTimerActive"/> calls, to be returned again in a replay; null if it made none.
    /// </summary>
    public IReadOnlyList<bool>? TimerAnswers => _answers;

    /// <summary>The last command's changes, serialized for the digest; usually empty. The next command overwrites the buffer.</summary>
    public ReadOnlyMemory<byte> Changes { get; private set; }

    public ChangeRecord CopyChanges() => Changes.IsEmpty ? default : new ChangeRecord(Changes.ToArray(), [.. _changedPayloads]);

    /// <summary>Suspends or resumes all timers and effects.</summary>
    public void SetSuspended(bool isSuspended) => (_isSuspended, _hasUpdate, _needsFullUpdate) = (isSuspended, true, true);

    /// <summary>Begins the first execution of a command.</summary>
    public void Enter(
        Entry entry, PayloadFormatVersion formatVersion, Akka.Serialization.Serialization serialization, CommandReader? checker)
    {
        (_phase, _formatVersion, _serialization, _checker) = (Phase.Command, formatVersion, serialization, checker);
        (_index, _nowTicks, _ordinal, _kind) = (entry.Index.Value, entry.ClusterTimeTicks, 0, entry.Kind);
        _answers = null;
        Feed.Enter(entry);
    }

    /// <summary>Begins the replay of a command that succeeded earlier.</summary>
    public void EnterReplay(IReadOnlyList<bool>? answers)
    {
        _phase = Phase.Replay;
        _answers = answers is null ? null : [.. answers];
        _nextAnswer = 0;
    }

    public void EnterQuery() => _phase = Phase.Query;

    /// <summary>Keeps the changes of the current command, which has succeeded.</summary>
    public void Accept()
    {
        var isChanging = _timerChanges.Count > 0 || _addedEffects.Count > 0 || _addedTells.Count > 0;
        if (!isChanging && !Feed.IsChanging)
            return;
        Changes = Encode();
        Feed.Accept();
        _opened.AddRange(_addedEffects);
        _tells.AddRange(_addedTells);
        _hasUpdate |= isChanging;
        _timerChanges.Clear();
        _addedEffects.Clear();
        _addedTells.Clear();
    }

    /// <summary>Ends the command or query, and undoes any changes that were not accepted.</summary>
    public void Leave()
    {
        _phase = Phase.None;
        for (var i = _timerChanges.Count - 1; i >= 0; i--)
        {
            var (before, after) = _timerChanges[i];
            if (after is not null)
                _timers.Remove(after.Key);
            if (before is not null)
                _timers.Put(before);
        }

        foreach (var effect in _addedEffects)
            _effects.Remove(effect.Id);
        _timerChanges.Clear();
        _addedEffects.Clear();
        _addedTells.Clear();
        Feed.DiscardPending();
    }

    /// <summary>Clears the last command's results before the next entry.</summary>
    public void ClearLastCommand() => (Changes, _answers) = (default, null);

    /// <summary>Fires and returns the first timer that is due; null if there is none, or if timers fire through decisions.</summary>
    public PendingTimer? TakeDue(long nowTicks, bool isChecked)
    {
        _elapsed++;
        _hasUpdate = true;
        return _isSuspended || Decisions.IsOn ? null : _timers.TakeDue(nowTicks, saturate: isChecked);
    }

    /// <summary>
    /// Removes an effect that has a result. Returns false if it already had one, or if a restored group does not know it.
    /// </summary>
    public bool Close(WorkId effect)
    {
        // The leader is notified in either case, so that it stops retrying the effect.
        _closed.Add(effect);
        _hasUpdate = true;
        return _effects.Remove(effect);
    }

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ThrowIfMalformed(key);
        MustBeCommand(message);
        if (!ShouldSkipChange("started"))
            AddTimer(key, Encode(message, "timer message", isCommand: true), delay.Ticks, interval.Ticks);
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_phase == Phase.None)
            throw OutsideOfHandlers();
        if (_phase == Phase.Replay)
            return _answers is { } known && _nextAnswer < known.Count && known[_nextAnswer++];
        var answer = _timers.Find(key) is not null;
        if (_phase == Phase.Command)
            (_answers ??= []).Add(answer);
        return answer;
    }

    /// <summary>Returns a pending timer. The answer is not recorded for a replay, so only queries may depend on it.</summary>
    public PendingTimer? FindTimer(string key) => _timers.Find(key);

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (!ShouldSkipChange("cancelled") && _timers.Remove(key) is { } timer)
            _timerChanges.Add((timer, null));
    }

    public void CancelAllTimers()
    {
        if (ShouldSkipChange("cancelled"))
            return;
        foreach (var timer in _timers.ByDue.ToArray())
        {
            _timers.Remove(timer.Key);
            _timerChanges.Add((timer, null));
        }
    }

    public void StartEffect(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Handlers.Find(typeof(EffectGivenUp)) is not { IsQuery: false })
            throw new InvalidOperationException(
                $"Cannot run effect {message.GetType()}: the state machine has no handler for effects that get no reply. "
                + $"Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (!ShouldSkipChange("run as an effect"))
            AddEffect(Encode(message, "effect"));
    }

    public void Tell(PendingTell message)
    {
        ArgumentNullException.ThrowIfNull(message.Message);
        if (!ShouldSkipChange("sent"))
            _addedTells.Add(message);
    }

    /// <summary>Publishes an event to the feed.</summary>
    public void Publish(object published)
    {
        ArgumentNullException.ThrowIfNull(published);
        if (!ShouldSkipChange("published"))
            Feed.Publish(Encode(published, "event"));
    }

    /// <summary>Executes a feed command. During a replay it does nothing, because the reply is discarded.</summary>
    public object? ExecuteFeedCommand(FeedCommand command) => ShouldSkipChange("changed in the feed") ? null : Feed.Execute(command);

    /// <inheritdoc cref="Feed.Purge" />
    public object? PurgeFeed(long upTo) => ShouldSkipChange("changed in the feed") ? null : Feed.Purge(upTo);

    /// <summary>Returns the changes since the last call, or null if there are none.</summary>
    public ScheduledWorkChanged? TakeUpdate()
    {
        if (!_hasUpdate)
            return null;
        if (_needsFullUpdate || _isSuspended)
            return Describe();
        var update = new ScheduledWorkChanged(
            _timers.FirstDue(MaxReportedDueTimes))
        {
            Elapsed = _elapsed,
            Opened = [.. _opened],
            Closed = [.. _closed],
            Tells = [.. _tells]
        };
        ClearUpdate();
        return update;
    }

    /// <summary>Returns the full state as an update.</summary>
    public ScheduledWorkChanged Describe()
    {
        // Pending tells are dropped: only the leader at the time of their commit sends them.
        ClearUpdate();
        return _isSuspended
            ? new ScheduledWorkChanged(default) { IsFull = true, IsSuspended = true }
            : new ScheduledWorkChanged(_timers.FirstDue(MaxReportedDueTimes)) { Opened = [.. _effects.Values], IsFull = true };
    }

    public void Save(IBufferWriter<byte> destination)
    {
        if (Decisions.IsOn)
            ScheduledWorkCodec.WriteDecisions(destination, Decisions.Save());
        if (!Feed.State.IsUntouched)
            ScheduledWorkCodec.WriteFeed(destination, Feed.State);
        ScheduledWorkCodec.Write(_isSuspended, _timers, _effects.Values, destination);
    }

    /// <summary>Replaces all state with a saved state. Empty input clears it.</summary>
    public void Load(ReadOnlyMemory<byte> saved)
    {
        _timers.Clear();
        _effects.Clear();
        _isSuspended = false;
        ClearUpdate();
        Decisions.Load(ScheduledWorkCodec.ReadDecisions(ref saved));
        Feed.Load(ScheduledWorkCodec.ReadFeed(ref saved) ?? FeedState.Empty);
        if (!saved.IsEmpty)
            _isSuspended = ScheduledWorkCodec.Read(saved, _timers, _effects);
    }

    private void ClearUpdate()
    {
        _opened.Clear();
        _closed.Clear();
        _tells.Clear();
        (_elapsed, _hasUpdate, _needsFullUpdate) = (0, false, false);
    }

    private WorkId NextId() => new(_index, ++_ordinal);

    private ReadOnlyMemory<byte> Encode()
    {
        var changes = _changeBytes = _changeBytes is { Capacity: <= MaxRetainedBufferBytes } ? _changeBytes : new ArrayBufferWriter<byte>();
        changes.ResetWrittenCount();
        _changedPayloads.Clear();
        foreach (var (before, after) in _timerChanges)
        {
            if (after is null)
            {
                ScheduledWorkCodec.Write(changes, global::System.Text.Encoding.UTF8.GetBytes(before!.Key));
                continue;
            }

            ScheduledWorkCodec.Write(changes, after);
            EndsWith(after.Command);
        }

        foreach (var effect in _addedEffects)
        {
            ScheduledWorkCodec.Write(changes, effect);
            EndsWith(effect.Message);
        }

        foreach (var published in Feed.Published)
        {
            ScheduledWorkCodec.Write(changes, published.Span);
            EndsWith(published);
        }

        return changes.WrittenMemory;

        void EndsWith(ReadOnlyMemory<byte> payload) => _changedPayloads.Add((changes.WrittenCount - payload.Length)..changes.WrittenCount);
    }

    private void MustBeCommand(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Handlers.Find(message.GetType()) is not { IsQuery: false })
            throw new InvalidOperationException(
                $"Cannot start the timer: its message has no command handler. "
                + $"Declare Command<{message.GetType().Name}>(...) in the constructor.");
    }

    /// <summary>
    /// Returns true if a change must be skipped because the command is being replayed. Throws where changes are not allowed.
    /// </summary>
    private bool ShouldSkipChange(string how) => _phase switch
    {
        Phase.Command => false,
        Phase.Replay => true,
        Phase.Query => throw new InvalidOperationException(
            $"Nothing can be {how} in a query, because a query is read-only and runs on only one replica. Use a command."),
        _ => throw OutsideOfHandlers(),
    };

    private static InvalidOperationException OutsideOfHandlers() =>
        new("Timers, Effects and Publish can be used only while a command is handled.");
}
