using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines.Pipeline;

/// <content>Everything that waits for time to pass: asynchronous handlers and timers.</content>
internal sealed partial class DecisionPipeline
{
    // Bounds the work of one search for due timers, which skips these.
    private const int MaxFiringTimers = 256;

    // Schedulers do not accept delays of more than a few weeks, and checking early is harmless.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    // The queues whose first command has a running handler, in the order of their deadlines.
    private readonly List<EntityQueue> _awaiting = [];

    // The keys of the timers whose commands are in the pipeline.
    private readonly HashSet<string> _firing = new(StringComparer.Ordinal);

    // The timers and effects whose commands this code cannot run. They stay pending, and the next leader tries again.
    private readonly Dictionary<WorkId, PendingTimer?> _blocked = [];

    private ICancelable? _wakeUp;
    private TimeSpan _wakeUpAt = TimeSpan.MaxValue;
    private TimeSpan _nextTimerAt = TimeSpan.MaxValue;
    private TimeSpan _timersPausedUntil;
    private TimeSpan _notifyAgainAt;

    public void OnContinue(ContinueDeciding signal)
    {
        if (signal.Entity is null)
            _wakeUpAt = TimeSpan.MaxValue;
        else if (_queues.GetValueOrDefault(signal.Entity) is { Handler.IsFinished: true } queue && _awaiting.Remove(queue))
            _runnable.Enqueue(queue);
    }

    /// <summary>Returns true if a client's command has waited so long that its caller has had a timeout.</summary>
    private bool HasExpired(PendingCommand command) => command.IsFromClient && Clock - command.ArrivedAt > _settings.RequestTimeout;

    private RunningHandler StartHandler(EntityQueue queue, PendingCommand command, object message, object prepared)
    {
        var cancellation = new CancellationTokenSource();
        Watch(command, message, HeadOf(command, parts: 1));
        var decision = Runner.Start(message, prepared, command.Failure, cancellation.Token);
        _versions.Current.Definition.Watch.Exit();
        var handler = new RunningHandler(decision, Clock + _settings.EffectiveCommandAsyncTimeout, cancellation);
        (command.Handler, command.Command) = (handler, null);
        if (handler.IsFinished)
            return handler;

        _awaiting.Remove(queue);
        _awaiting.Add(queue);
        var (self, completed) = (_self, new ContinueDeciding(queue.Entity));
        _ = decision.Completion.ContinueWith(
            _ => self.Tell(completed, self), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return handler;
    }

    private void ExpireHandlers()
    {
        while (_awaiting is [var queue, ..] && !(queue.Handler is { IsFinished: false } running && running.Deadline > Clock))
        {
            _awaiting.RemoveAt(0);
            _runnable.Enqueue(queue);
            if (queue.Handler is not { IsFinished: false } late)
                continue;
            late.HasTimedOut = true;
            late.Cancel();
        }
    }

    private string TimeoutReason(object message) =>
        $"The handler of {((message as ICommandEnvelope)?.Message ?? message).GetType().Name} did not complete within "
        + $"{_settings.EffectiveCommandAsyncTimeout.TotalSeconds:0.###} s, so the command had no effect. Raise command-async-timeout and "
        + "request-timeout, or run long work with Effects.Run.";

    /// <summary>
    /// Returns the waiters whose proxies must be notified that their commands wait for a handler or a lock. The notification is repeated,
    /// because a proxy takes silence for a dead leader.
    /// </summary>
    private List<long> TakeDeferred()
    {
        List<long> deferred = [];
        if (_awaiting.Count == 0 && _locked.Count == 0 && _newlyParked.Count == 0)
            return deferred;
        var repeats = Clock >= _notifyAgainAt;
        if (repeats)
            _notifyAgainAt = Clock + (_settings.RetryInterval / 3);
        AddParkedWaiters(deferred, repeats);
        foreach (var queue in _awaiting)
        {
            for (var node = queue.Waiting.Last; node is { Value: var command } && (repeats || !command.IsDeferred); node = node.Previous)
            {
                command.IsDeferred = true;
                deferred.Add(command.Proposal.Waiter);
            }
        }

        return deferred;
    }

    private void AddDueTimers()
    {
        var work = _entries.ScheduledWork;
        _nextTimerAt = TimeSpan.MaxValue;
        if (Clock < _timersPausedUntil)
        {
            _nextTimerAt = _timersPausedUntil;
            return;
        }

        if (_blocked.Count > 0)
            ForgetEndedWork();
        if (!work.HasPendingWork || work.IsSuspended)
            return;
        var now = ClusterTimeTicks;
        foreach (var timer in work.Timers)
        {
            if (timer.DueTicks > now)
                _nextTimerAt = Clock + new TimeSpan(Math.Min(timer.DueTicks - now, MaxSleep.Ticks));
            if (timer.DueTicks > now || _firing.Count - _parkedTimers >= MaxFiringTimers)
                return;
            if (_blocked.ContainsKey(timer.Id) || !_firing.Add(timer.Key))
                continue;
            var number = ++_lastNumber;
            _arrivals.Enqueue(new PendingCommand(number, new Proposal(-number, EntryKind.TimeDue, default), Clock) { Timer = timer });
        }
    }

    /// <summary>Drops a command that this code cannot run, and reports it if it belongs to a timer or an effect.</summary>
    private void Block(PendingCommand command, string reason)
    {
        Drop(command);
        if ((command.Timer?.Id ?? command.Origin.Effect) is not { } id || !_blocked.TryAdd(id, command.Timer) || _blocked.Count > 1)
            return;
        var what = command.Timer is { } timer ? $"The timer \"{timer.Key}\"" : $"The result of effect {id}";
        var report = $"{what} cannot be run: {reason.TrimEnd('.')}. It stays pending until a version that can run it is deployed.";
        _log.Error("Group {0}: {1}", _settings.Name, report);
        _replica.Tell(new ScheduledWorkBlocked(report), _self);
    }

    /// <summary>Removes blocked work that was cancelled or moved, and limits how often a long list of it is searched.</summary>
    private void ForgetEndedWork()
    {
        foreach (var (id, timer) in _blocked)
        {
            if (timer is null ? !_entries.ScheduledWork.IsPending(id) : !_entries.ScheduledWork.IsPending(timer))
                _blocked.Remove(id);
        }

        if (_blocked.Count == 0)
            _replica.Tell(new ScheduledWorkBlocked(Reason: null), _self);
        if (_blocked.Count > MaxFiringTimers)
            _timersPausedUntil = Clock + _settings.Raft.HeartbeatInterval;
    }

    private void ScheduleWakeUp()
    {
        var due = _isDraining ? TimeSpan.MaxValue : _nextTimerAt;
        if (_awaiting is [{ Handler.Deadline: var deadline }, ..])
            due = new[] { due, deadline, _notifyAgainAt }.Min();
        if (_locked.Count > 0)
            due = new[] { due, _isDraining ? TimeSpan.MaxValue : _unparkAt, _notifyAgainAt }.Min();
        if (due >= _wakeUpAt)
            return;
        _wakeUp?.Cancel();
        _wakeUpAt = due;
        var delay = TimeSpan.FromTicks(Math.Max((due - Clock).Ticks, TimeSpan.TicksPerMillisecond));
        _wakeUp = _scheduler.ScheduleTellOnceCancelable(delay, _self, new ContinueDeciding(Entity: null), _self);
    }
}
