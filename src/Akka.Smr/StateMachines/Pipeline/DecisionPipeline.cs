using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>
/// Decides commands in the leader's state machine, for one leadership. It does not wait for a decision to commit: the next command of the
/// same entity is decided on speculative state. It answers no caller, so nothing speculative becomes visible.
/// </summary>
internal sealed class DecisionPipeline
{
    // Several times what the pipeline itself needs for a batch, and for each command with a trivial handler.
    private static readonly TimeSpan FastBatchTime = TimeSpan.FromMicroseconds(500);
    private static readonly TimeSpan FastCommandTime = TimeSpan.FromMicroseconds(100);

    private readonly PipelineContext _context;
    private readonly EntityQueues _queues = new();
    private readonly PartitionBarriers _barriers = new();
    private readonly DueWork _work;
    private readonly ResultsInFlight _results;
    private readonly ParkedCommands _parked;
    private readonly AwaitedHandlers _handlers;
    private readonly DecisionMaker _maker;
    private readonly QueueRunner _runner;

    // The commands that arrived and have not been assigned to their entity, in order.
    private readonly Queue<PendingCommand> _arrivals = new();

    private ICancelable? _wakeUp;
    private TimeSpan _wakeUpAt = TimeSpan.MaxValue;
    private TimeSpan _notifyAgainAt;
    private bool _hasSlowHandlers;

    public DecisionPipeline(
        StartDeciding start, StateMachineVersions versions, EntryRunner entries, GroupSettings settings, IActorContext actor,
        ILoggingAdapter log)
    {
        _context = new PipelineContext(versions, entries, settings, actor, log, start.ClusterTimeOffset);
        _work = new DueWork(_context);
        _results = new ResultsInFlight(start, _context, _queues, _barriers, _work);
        _parked = new ParkedCommands(_context, _queues, _results);
        _handlers = new AwaitedHandlers(_context, _queues);
        _maker = new DecisionMaker(_context, _queues, _results, start.Seed);
        _runner = new QueueRunner(_context, _queues, _results, _maker, _parked, _handlers);
    }

    /// <summary>Returns true if the time for a batch shows that its handlers, and not the commit, limit the rate of commands.</summary>
    public static bool IsSlow(TimeSpan elapsed, int commands) => elapsed > FastBatchTime + (commands * FastCommandTime);

    public void Add(DecideCommands request)
    {
        _results.SkipTo(request.NextIndex);
        _context.MemoryRefusal = request.MemoryRefusal;
        _context.GrowthRefusal = request.GrowthRefusal;
        var now = _context.Clock;
        foreach (var (proposal, command) in request.Commands)
            _arrivals.Enqueue(new PendingCommand(_context.NextNumber(), proposal, now) { Command = command });
    }

    /// <inheritdoc cref="ResultsInFlight.OnReturned" />
    public void OnReturned(DecisionsReturned returned) => _results.OnReturned(returned);

    /// <inheritdoc cref="ResultsInFlight.StagedFor" />
    public object? StagedFor(long waiter) => _results.StagedFor(waiter);

    /// <inheritdoc cref="ResultsInFlight.OnApplied" />
    public void OnApplied(Entry entry, long waiter, in Outcome outcome) => _results.OnApplied(entry, waiter, outcome);

    public void OnTimeSkipped(TimeSpan step) => _context.ClusterTimeOffset += step;

    public void OnContinue(ContinueDeciding signal)
    {
        if (signal.Entity is null)
            _wakeUpAt = TimeSpan.MaxValue;
        else
            _handlers.OnCompleted(signal.Entity);
    }

    /// <summary>Decides all commands that are ready, and sends the results to the replica. Called after every message.</summary>
    public void Run()
    {
        if (_results.IsDrained)
        {
            _parked.UnparkAll();
            _results.Restart();
        }

        _handlers.Expire();
        if (!_results.IsDraining)
        {
            _results.SkipTo(_context.Entries.Position.At.Index.Next);
            if (_parked.UnparkAt != TimeSpan.MaxValue && _context.Clock >= _parked.UnparkAt)
                _parked.UnparkAll();
            while (_queues.TryTakeRunnable(out var queue))
                _runner.Advance(queue);
            _work.AddDueTimers(_arrivals, _parked.Timers);
            AssignArrivals();
            while (_barriers.TakeReleased() is { } released)
                _results.SendUndecided(released);
            _results.ForgetRefusals();
        }

        _results.Flush(TakeDeferred(), _hasSlowHandlers);
        ScheduleWakeUp();
    }

    /// <summary>Ends the leadership and cancels the asynchronous handlers.</summary>
    public void Stop()
    {
        _wakeUp?.Cancel();
        _handlers.CancelAll();
    }

    private void AssignArrivals()
    {
        var count = _arrivals.Count;
        if (count == 0)
            return;
        var start = _context.Scheduler.HighResMonotonicClock;
        while (_arrivals.TryDequeue(out var command))
            Assign(command);
        _hasSlowHandlers = IsSlow(_context.Scheduler.HighResMonotonicClock - start, count);
    }

    /// <summary>Puts a new command in the queue of its entity, or sends it on.</summary>
    private void Assign(PendingCommand command)
    {
        if (!TryUnwrap(command) || (command.Command is null && command.Body.IsEmpty))
        {
            _results.SendUndecided(command);
            return;
        }

        if (_maker.ReadCommand(command) is not { } message)
            return;
        switch (_context.Runner.Decider.TargetOf(message))
        {
            case { Entity: { } entity, Partition: var partition }:
                var queue = command.Queue = _queues.GetOrAdd(entity, partition);
                queue.Waiting.AddLast(command);
                _runner.Advance(queue);
                break;
            case { Partition: var partition }:
                _barriers.Add(command, partition, _queues.CountIn(partition));
                break;
            default:
                _results.SendUndecided(command);
                break;
        }
    }

    /// <summary>Separates a command from its trigger. Returns false if the proposal has no command to run.</summary>
    private bool TryUnwrap(PendingCommand command)
    {
        var (kind, payload) = (command.Proposal.Kind.Unchecked, command.Proposal.Payload);
        if (command.Timer is { } timer)
        {
            (command.Body, command.Trigger) = (timer.Command, new DecisionTrigger(Timer: timer.Key));
        }
        else if (kind == EntryKind.EffectAnswer)
        {
            if (!EffectResult.TryDecode(payload, out var result) || _context.Entries.ScheduledWork.CommandFor(result) is not { } body)
                return false;
            (command.Body, command.Trigger, command.Command) = (body, new DecisionTrigger(Effect: result.EffectId), null);
        }
        else if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
        {
            if (!SessionCommand.TryDecode(payload, out var session))
                return false;
            (command.Body, command.Trigger) = (session.Body, new DecisionTrigger(payload[..^session.Body.Length]));
            command.Order = session.Order;
        }
        else if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
        {
            command.Body = payload;
        }

        return true;
    }

    /// <summary>
    /// Returns the waiters whose proxies must be notified that their commands wait for a handler or a lock. The notification is repeated,
    /// because a proxy takes silence for a dead leader.
    /// </summary>
    private List<long> TakeDeferred()
    {
        List<long> deferred = [];
        if (_handlers.IsEmpty && !_parked.HasWaitersToNotify)
            return deferred;
        var repeats = _context.Clock >= _notifyAgainAt;
        if (repeats)
            _notifyAgainAt = _context.Clock + (_context.Settings.RetryInterval / 3);
        _parked.AddWaiters(deferred, repeats);
        _handlers.AddWaiters(deferred, repeats);
        return deferred;
    }

    private void ScheduleWakeUp()
    {
        var due = _results.IsDraining ? TimeSpan.MaxValue : _work.NextTimerAt;
        if (_handlers.NextDeadline is { } deadline)
            due = new[] { due, deadline, _notifyAgainAt }.Min();
        if (!_parked.IsEmpty)
            due = new[] { due, _results.IsDraining ? TimeSpan.MaxValue : _parked.UnparkAt, _notifyAgainAt }.Min();
        if (due >= _wakeUpAt)
            return;
        _wakeUp?.Cancel();
        _wakeUpAt = due;
        var delay = TimeSpan.FromTicks(Math.Max((due - _context.Clock).Ticks, TimeSpan.TicksPerMillisecond));
        _wakeUp = _context.Scheduler.ScheduleTellOnceCancelable(delay, _context.Self, new ContinueDeciding(Entity: null), _context.Self);
    }
}
