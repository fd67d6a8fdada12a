using System.Buffers;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// The pending timers and effects of a state machine. They are replicated state, kept next to the user's state, and change atomically with
/// the command that requests the change.
/// </summary>
/// <remarks>
/// A rollback of the user's state replays commands that succeeded earlier. Their timers and effects are already recorded here, and may have
/// been removed since. A replayed command therefore changes nothing here, and gets the same answers about timers as in its first execution.
/// </remarks>
internal sealed class ScheduledWork
{
    private readonly TimerQueue _timers = new();
    private readonly EffectTable _effects = new();
    private readonly WorkUpdates _updates;
    private readonly WorkChanges _changes;
    private EntryKind _kind;
    private Term _term;
    private Phase _phase;
    private long _index;
    private long _nowTicks;
    private int _ordinal;

    // Set in a restored group until an operator resumes it, so that no external side effect is repeated.
    private bool _isSuspended;

    // The results of the current command's IsTimerActive calls. During a replay, the results to return.
    private List<bool>? _answers;
    private int _nextAnswer;

    public ScheduledWork()
    {
        _updates = new WorkUpdates(_timers, _effects);
        _changes = new WorkChanges(_timers, _effects, Feed, _updates, Encoder);
        Failed = new FailedWork(_timers, _changes, _updates);
    }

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

    /// <summary>The state of the group's decisions, which is saved with the scheduled work.</summary>
    public DecisionState Decisions { get; } = new();

    public WorkEncoder Encoder { get; } = new();

    public FailedWork Failed { get; }

    /// <summary>True if <see cref="Feature.LimitedTimerKeys"/> applies to the current command.</summary>
    public bool LimitsKeys { get; set; }

    /// <summary>The feature level of the current command, also in its replay.</summary>
    public int Level { get; set; } = FeatureLevels.Newest;

    /// <summary>The cluster time of the current command, from which its timers count.</summary>
    public long NowTicks => _nowTicks;

    /// <summary>All timers, ordered by due time.</summary>
    public IReadOnlyCollection<PendingTimer> Timers => _timers.ByDue;

    /// <summary>The effects without a result, oldest first.</summary>
    public IReadOnlyCollection<PendingEffect> Effects => _effects.Values;

    /// <inheritdoc cref="TimerQueue.SetAside" />
    public IEnumerable<PendingTimer> SetAside => _timers.SetAside;

    /// <summary>The messages of the pending effects, and the commands that are set aside.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> KeptMessages =>
        Effects.Select(static effect => effect.Message).Concat(SetAside.Select(static work => work.Command));

    public SetAsideCounts SetAsideCounts => _timers.SetAsideCounts;

    public WorkMemory Memory => new(_timers.Count, _effects.Count, _timers.PayloadBytes + _effects.PayloadBytes, Feed.State.Closed.Count);

    /// <summary>True while a restored group waits for an operator to resume its timers and effects.</summary>
    public bool IsSuspended => _isSuspended;

    /// <summary>True if any timer or effect is pending.</summary>
    public bool HasPendingWork => _timers.Count > 0 || _effects.Count > 0;

    /// <summary>True if there is nothing to store in a snapshot.</summary>
    public bool IsEmpty => !HasPendingWork && !_isSuspended && Feed.State.IsUntouched && !Decisions.IsOn;

    /// <summary>
    /// The results of the last command's <see cref="IsTimerActive"/> calls, to be returned again in a replay; null if it made none.
    /// </summary>
    public IReadOnlyList<bool>? TimerAnswers => _answers;

    /// <inheritdoc cref="WorkChanges.Bytes" />
    public ReadOnlyMemory<byte> Changes => _changes.Bytes;

    private bool HasUnionCases => Level >= Feature.UnionCases.Level;

    public ChangeRecord CopyChanges() => _changes.Copy();

    /// <summary>Returns <see cref="Changes"/> with the user's objects in their <see cref="ComparisonForm"/>.</summary>
    public ReadOnlySpan<byte> ComparedChanges() =>
        Changes.Span.Contains(ComparisonForm.UnsetMark) ? CopyChanges().With(ComparisonForm.Of) : Changes.Span;

    /// <summary>Suspends or resumes all timers and effects.</summary>
    public void SetSuspended(bool isSuspended)
    {
        _isSuspended = isSuspended;
        _updates.RequireFullUpdate();
    }

    /// <summary>Begins the first execution of a command.</summary>
    public void Enter(
        Entry entry, PayloadFormatVersion formatVersion, Akka.Serialization.Serialization serialization, CommandReader? checker)
    {
        _phase = Phase.Command;
        Encoder.Enter(entry.Kind, formatVersion, serialization, checker);
        (_index, _nowTicks, _ordinal, _kind, _term) = (entry.Index.Value, entry.ClusterTimeTicks, 0, entry.Kind, entry.Term);
        _answers = null;
        Feed.Enter(entry);
    }

    /// <summary>Begins the replay of a command that succeeded earlier.</summary>
    public void EnterReplay(Term term, IReadOnlyList<bool>? answers)
    {
        (_phase, _term) = (Phase.Replay, term);
        _answers = answers is null ? null : [.. answers];
        _nextAnswer = 0;
    }

    public void EnterQuery() => _phase = Phase.Query;

    /// <inheritdoc cref="WorkChanges.Accept" />
    public void Accept() => _changes.Accept();

    /// <summary>Ends the command or query, and undoes any changes that were not accepted.</summary>
    public void Leave()
    {
        _phase = Phase.None;
        _changes.Undo();
        Encoder.Leave();
    }

    /// <summary>Clears the last command's results before the next entry.</summary>
    public void ClearLastCommand()
    {
        _changes.ClearBytes();
        _answers = null;
    }

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (Level < Feature.OverdueTimers.Level)
            ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        var delayTicks = TimerDelays.Effective(delay).Ticks;
        ThrowIfMalformed(key);
        MustBeCommand(message);
        if (ShouldSkipChange("started"))
            return;
        var stored = Failed.KeyOfTimer(key, Level);
        if (LimitsKeys && !HasTimer(stored))
            Identifiers.ThrowIfTooLong(key, "timer key");
        Failed.DiscardTimer(stored);
        AddTimer(stored, Encoder.EncodeMarked(message, "timer message", isCommand: true), delayTicks, interval.Ticks);
    }

    /// <summary>Starts a timer. Call it only during a command's first execution, not during a replay.</summary>
    public void AddTimer(string key, ReadOnlyMemory<byte> command, long delayTicks, long intervalTicks)
    {
        var due = delayTicks > long.MaxValue - _nowTicks ? long.MaxValue : _nowTicks + delayTicks;
        _changes.AddTimer(new PendingTimer(key, due, intervalTicks, NextId(), command));
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_phase == Phase.None)
            throw OutsideOfHandlers();
        if (_phase == Phase.Replay)
            return _answers is { } known && _nextAnswer < known.Count && known[_nextAnswer++];
        var answer = HasTimer(Failed.KeyOfTimer(key, Level));
        if (_phase == Phase.Command)
            (_answers ??= []).Add(answer);
        return answer;
    }

    /// <summary>Returns a pending timer. The answer is not recorded for a replay, so only queries may depend on it.</summary>
    public PendingTimer? FindTimer(string key) => _timers.Find(key);

    public bool HasTimer(string key) => _timers.Find(key) is not null;

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (ShouldSkipChange("cancelled"))
            return;
        var stored = Failed.KeyOfTimer(key, Level);
        Failed.DiscardTimer(stored);
        _changes.RemoveTimer(stored);
    }

    public void CancelAllTimers()
    {
        if (ShouldSkipChange("cancelled"))
            return;
        foreach (var timer in _timers.ByDue.Where(static timer => !FailedWork.IsResult(timer.Key)).ToArray())
            _changes.RemoveTimer(timer.Key);
    }

    /// <summary>Fires and returns the first timer that is due; null if there is none, or if timers fire through decisions.</summary>
    public PendingTimer? TakeDue(long nowTicks, bool isChecked)
    {
        _updates.OnTimeElapsed();
        return _isSuspended || Decisions.IsOn ? null : _timers.TakeDue(nowTicks, saturate: isChecked);
    }

    /// <summary>Removes a timer, or schedules the next run of a periodic one.</summary>
    public void FireTimer(string key, long nowTicks)
    {
        _updates.OnTimersChanged();
        if (_timers.Remove(key) is { IntervalTicks: > 0 } periodic)
            _timers.Put(periodic.After(Math.Max(nowTicks, periodic.DueTicks), saturate: true));
    }

    /// <summary>Reports that a failed handler has consumed a timer or an effect's result. This is not replicated state.</summary>
    public void ReportLoss(string description) => _updates.OnLost(Identifiers.OnOneLine(description));

    /// <summary>Returns false if a timer has fired, or has been cancelled or replaced.</summary>
    public bool IsPending(PendingTimer timer) => ReferenceEquals(_timers.Find(timer.Key), timer);

    public PendingEffect? FindEffect(WorkId effect) => _effects.Find(effect);

    public bool IsPending(WorkId effect) => _effects.Find(effect) is not null;

    /// <summary>Returns true if a type has a command handler at the feature level of the current command.</summary>
    public bool IsCommand(Type type) =>
        Handlers.Find(type) is { IsQuery: false } handler && (HasUnionCases || handler.Type.IsAssignableFrom(type));

    public void StartEffect(object message, bool needsGivenUpHandler, bool isOrdered = false)
    {
        ArgumentNullException.ThrowIfNull(message);
        ThrowIfOnValidators();
        if (needsGivenUpHandler && !IsCommand(typeof(EffectGivenUp)))
            throw new InvalidOperationException(
                $"Cannot run effect {message.GetType()}: the state machine has no handler for effects that get no reply. "
                + $"Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (!ShouldSkipChange("run as an effect"))
            _changes.AddEffect(new PendingEffect(Message: Encoder.EncodeMarked(message, "effect"), Id: NextId(), IsOrdered: isOrdered));
    }

    /// <summary>Adds an effect. Call it only during a command's first execution, not during a replay.</summary>
    public void AddEffect(ReadOnlyMemory<byte> message) => _changes.AddEffect(new PendingEffect(NextId(), message));

    /// <summary>Returns the command to run for an effect's result, or null if the effect is not pending.</summary>
    public ReadOnlyMemory<byte>? CommandFor(in EffectResult result) => _effects.Find(result.EffectId) is { } effect
        ? GivenUpCodec.Complete(result.Command, effect.Message)
        : default(ReadOnlyMemory<byte>?);

    /// <summary>Removes the effect that has a result. Returns the command to run for it, or null if the effect is not pending.</summary>
    public ReadOnlyMemory<byte>? CompleteEffect(in EffectResult result)
    {
        var effectMessage = _effects.Find(result.EffectId)?.Message ?? default;
        return Close(result.EffectId) ? GivenUpCodec.Complete(result.Command, effectMessage) : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>
    /// Removes an effect that has a result. Returns false if it already had one, or if a restored group does not know it.
    /// </summary>
    public bool Close(WorkId effect)
    {
        // The leader is notified in either case, so that it stops retrying the effect.
        _updates.OnEffectClosed(effect);
        return _effects.Remove(effect);
    }

    /// <summary>Removes an effect without a result.</summary>
    public void Withdraw(WorkId effect)
    {
        if (Close(effect))
            _updates.OnEffectWithdrawn(effect);
    }

    public void Tell(PendingTell message)
    {
        ArgumentNullException.ThrowIfNull(message.Message);
        ThrowIfOnValidators();
        if (!ShouldSkipChange("sent"))
            _changes.AddTell(message);
    }

    /// <summary>Publishes an event to the feed.</summary>
    public void Publish(object published)
    {
        ArgumentNullException.ThrowIfNull(published);
        if (ShouldSkipChange("published"))
            return;
        var payload = Encoder.Encode(published, "event");
        Feed.Publish(payload, Encoder.SortedFormOf(payload));
    }

    /// <summary>Executes a feed command. During a replay it does nothing, because the reply is discarded.</summary>
    public object? ExecuteFeedCommand(FeedCommand command) => ShouldSkipChange("changed in the feed") ? null : command.Action switch
    {
        FeedAction.RetryWork => Failed.RetryAll(_nowTicks, NextId),
        FeedAction.DiscardWork => Failed.DiscardAll(),
        _ => Feed.Execute(command),
    };

    /// <summary>Returns the feed for a command that changes it; null during a replay.</summary>
    public Feed? FeedToChange() => ShouldSkipChange("changed in the feed") ? null : Feed;

    /// <inheritdoc cref="WorkUpdates.Take" />
    public ScheduledWorkChanged? TakeUpdate() => _updates.Take(_isSuspended);

    /// <inheritdoc cref="WorkUpdates.Describe" />
    public ScheduledWorkChanged Describe() => _updates.Describe(_isSuspended);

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
        _updates.Clear();
        Decisions.Load(ScheduledWorkCodec.ReadDecisions(ref saved));
        Feed.Load(ScheduledWorkCodec.ReadFeed(ref saved) ?? FeedState.Empty);
        if (!saved.IsEmpty)
            _isSuspended = ScheduledWorkCodec.Read(saved, _timers, _effects);
    }

    /// <summary>Keys and tags are stored as UTF-8. Earlier versions accept any text, so only a strict command fails.</summary>
    public void ThrowIfMalformed(string key, string kind = "timer key")
    {
        if (_kind.IsStrict && _phase == Phase.Command)
            Identifiers.ThrowIfMalformed(key, kind);
    }

    private void ThrowIfOnValidators()
    {
        if (_term == ExternalOrder.Term)
            throw new InvalidOperationException(
                "A Byzantine group cannot use Effects, because no single validator is trusted to run them. Publish an event instead.");
    }

    private WorkId NextId() => new(_index, ++_ordinal);

    private void MustBeCommand(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Handlers.For(message, HasUnionCases) is not { IsQuery: false })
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
