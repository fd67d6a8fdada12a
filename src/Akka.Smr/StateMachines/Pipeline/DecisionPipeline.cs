using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>
/// Decides commands in the leader's state machine, for one leadership. It does not wait for a decision to commit: the next command of the
/// same entity is decided on speculative state. It answers no caller, so nothing speculative becomes visible.
/// </summary>
/// <remarks>
/// Every result that is sent to the replica is either applied, void, refused or returned. After anything but the expected outcome, the
/// pipeline drains: it waits for all results that are in the log, discards its speculations, and decides the remaining commands again in
/// their order.
/// </remarks>
internal sealed partial class DecisionPipeline
{
    private readonly StateMachineVersions _versions;
    private readonly EntryRunner _entries;
    private readonly GroupSettings _settings;
    private readonly IActorRef _self;
    private readonly IActorRef _replica;
    private readonly ILoggingAdapter _log;
    private readonly IScheduler _scheduler;
    private readonly TimeSpan _clusterTimeOffset;

    private readonly Dictionary<string, EntityQueue> _queues = new(StringComparer.Ordinal);

    // The commands that arrived and have not been assigned to their entity, in order.
    private readonly Queue<PendingCommand> _arrivals = new();

    // The commands whose results were sent to the replica, in log order.
    private readonly Queue<PendingCommand> _inFlight = new();
    private readonly HashSet<(long Session, long Sequence)> _inFlightSessions = [];

    // The commands to decide again after the drain.
    private readonly List<PendingCommand> _voided = [];

    // For each entity with a refused command, that command's number. Until the drain is over, the entity's later commands are refused
    // too, because they would overtake its retry.
    private readonly Dictionary<string, long> _refusedFrom = new(StringComparer.Ordinal);

    // The queues in which a command may have become ready.
    private readonly Queue<EntityQueue> _runnable = new();

    // The commands that wait for all earlier commands of their partition, each with the number of those.
    private readonly List<(PendingCommand Command, int Partition, int Earlier)> _barriers = [];

    private List<DecidedCommand> _results = [];
    private List<long> _dropped = [];
    private Xoshiro _seeds;
    private EntryId _next;
    private long _round;
    private long _lastNumber;
    private long _lastTicket;
    private bool _isDraining;

    public DecisionPipeline(
        StartDeciding start, StateMachineVersions versions, EntryRunner entries, GroupSettings settings, IActorContext actor,
        ILoggingAdapter log)
    {
        (_versions, _entries, _settings, _self, _replica, _log) = (versions, entries, settings, actor.Self, actor.Parent, log);
        _scheduler = DedicatedThreadScheduler.Of(actor.System);
        (_round, _next, _clusterTimeOffset) = (start.Round, start.Next, start.ClusterTimeOffset);
        var seed = start.Seed;
        _seeds = Xoshiro.From(ref seed);
    }

    private DecisionRunner Runner => _versions.Current.Decisions!;

    private TimeSpan Clock => _scheduler.MonotonicClock;

    private long ClusterTimeTicks => Math.Max((Clock + _clusterTimeOffset).Ticks, _entries.Position.ClusterTimeTicks);

    public void Add(DecideCommands request)
    {
        SkipTo(request.NextIndex);
        var now = Clock;
        foreach (var (proposal, command) in request.Commands)
            _arrivals.Enqueue(new PendingCommand(++_lastNumber, proposal, now) { Command = command });
    }

    /// <summary>Takes back the results that the replica has not logged.</summary>
    public void OnReturned(DecisionsReturned returned)
    {
        (_round, _next, _isDraining) = (returned.Round, _next with { Index = returned.NextIndex }, true);
        var refused = returned.Refused.ToHashSet();
        for (var count = _inFlight.Count; count > 0; count--)
        {
            var command = _inFlight.Dequeue();
            if (refused.Contains(command.Ticket) || command.Ticket == returned.Rejected)
                OnRefused(command, isRetried: command.Ticket != returned.Rejected);
            else if (command.Ticket >= returned.FirstUnused)
                Void(command);
            else
                _inFlight.Enqueue(command);
        }
    }

    /// <summary>Returns the staged result of the entry with this waiter, if this pipeline has computed it.</summary>
    public object? StagedFor(long waiter) => _inFlight.TryPeek(out var first) && first.Proposal.Waiter == waiter ? first.Staged : null;

    /// <summary>Called after each applied entry.</summary>
    public void OnApplied(Entry entry, long waiter, in Outcome outcome)
    {
        _isDraining |= _entries.ScheduledWork.Decisions.InvalidatedAt == entry.Index;
        if (!_inFlight.TryPeek(out var command) || command.Proposal.Waiter != waiter)
            return;
        _inFlight.Dequeue();
        if (outcome.Kind == ReplyKind.Refused)
        {
            Void(command);
            return;
        }

        EndFlight(command);
        Resolve(command);
    }

    /// <summary>Decides all commands that are ready, and sends the results to the replica. Called after every message.</summary>
    public void Run()
    {
        if (_isDraining && _inFlight.Count == 0)
            Restart();
        ExpireHandlers();
        if (!_isDraining)
        {
            SkipTo(_entries.Position.At.Index.Next);
            if (_unparkAt != TimeSpan.MaxValue && Clock >= _unparkAt)
                UnparkAll();
            while (_runnable.TryDequeue(out var queue))
                Advance(queue);
            AddDueTimers();
            while (_arrivals.TryDequeue(out var command))
                Assign(command);
            ReleaseBarriers();
            _refusedFrom.Clear();
        }

        var deferred = TakeDeferred();
        if (_results.Count > 0 || _dropped.Count > 0 || deferred.Count > 0)
        {
            _replica.Tell(new CommandsDecided(_round, _results) { Deferred = deferred, Dropped = _dropped }, _self);
            (_results, _dropped) = ([], []);
        }

        ScheduleWakeUp();
    }

    /// <summary>Ends the leadership and cancels the asynchronous handlers.</summary>
    public void Stop()
    {
        _wakeUp?.Cancel();
        foreach (var queue in _awaiting)
            queue.Handler?.Cancel();
    }

    /// <summary>
    /// Accounts for entries that the replica has logged on its own. With results in flight, the replica returns them instead.
    /// </summary>
    private void SkipTo(LogIndex next)
    {
        if (_inFlight.Count == 0 && next > _next.Index)
            _next = _next with { Index = next };
    }

    private void Restart()
    {
        _isDraining = false;
        UnparkAll();
        _voided.Sort(static (one, other) => one.Ticket.CompareTo(other.Ticket));
        for (var i = _voided.Count - 1; i >= 0; i--)
            _voided[i].Queue?.Waiting.AddFirst(_voided[i]);
        SkipTo(_entries.Position.At.Index.Next);
        foreach (var command in _voided.Where(static command => command.Queue is null))
            SendUndecided(command);
        _voided.Clear();
    }

    /// <summary>Puts a new command in the queue of its entity, or sends it on.</summary>
    private void Assign(PendingCommand command)
    {
        if (!TryUnwrap(command) || (command.Command is null && command.Body.IsEmpty))
        {
            SendUndecided(command);
            return;
        }

        if (ReadCommand(command) is not { } message)
            return;
        switch (Runner.Decider.TargetOf(message))
        {
            case { Entity: { } entity, Partition: var partition }:
                if (!_queues.TryGetValue(entity, out var queue))
                    _queues.Add(entity, queue = new EntityQueue(entity, partition));
                command.Queue = queue;
                queue.Waiting.AddLast(command);
                Advance(queue);
                break;
            case { Partition: var partition }:
                var earlier = _queues.Values.Where(other => other.Partition == partition).Sum(static one => one.Count);
                _barriers.Add((command, partition, earlier));
                break;
            default:
                SendUndecided(command);
                break;
        }
    }

    /// <summary>Separates a command from its origin. Returns false if the proposal has no command to run.</summary>
    private bool TryUnwrap(PendingCommand command)
    {
        var (kind, payload) = (command.Proposal.Kind.Unchecked, command.Proposal.Payload);
        if (command.Timer is { } timer)
        {
            (command.Body, command.Origin) = (timer.Command, new DecisionOrigin(Timer: timer.Key));
        }
        else if (kind == EntryKind.EffectAnswer)
        {
            if (!EffectResult.TryDecode(payload, out var result) || _entries.ScheduledWork.CommandFor(result) is not { } body)
                return false;
            (command.Body, command.Origin, command.Command) = (body, new DecisionOrigin(Effect: result.EffectId), null);
        }
        else if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
        {
            if (!SessionCommand.TryDecode(payload, out var session))
                return false;
            (command.Body, command.Origin) = (session.Body, new DecisionOrigin(payload[..^session.Body.Length]));
        }
        else if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
        {
            command.Body = payload;
        }

        return true;
    }

    private void ReleaseBarriers()
    {
        if (_barriers.Count == 0)
            return;
        foreach (var barrier in _barriers.Where(static barrier => barrier.Earlier == 0))
            SendUndecided(barrier.Command);
        _barriers.RemoveAll(static barrier => barrier.Earlier == 0);
    }

    /// <summary>Logs a command as it is. If it would have to run a handler when it is applied, it is void.</summary>
    private void SendUndecided(PendingCommand command) => Send(command, parts: null, required: []);

    private void Send(PendingCommand command, byte[][]? parts, IReadOnlyList<RequiredMessage> required)
    {
        command.Ticket = ++_lastTicket;
        _results.Add(new DecidedCommand(command.Ticket, command.Proposal, _next.Index, parts, required));
        _next = _next with { Index = new LogIndex(_next.Index.Value + (parts?.Length ?? 1)) };
        _inFlight.Enqueue(command);
        if (command.Queue is { } queue)
            queue.InFlight++;
    }

    private void Void(PendingCommand command)
    {
        _isDraining = true;
        EndFlight(command);
        _voided.Add(command);
    }

    private void OnRefused(PendingCommand command, bool isRetried)
    {
        if (isRetried && command is { IsFromClient: true, Queue.Entity: var entity })
            _refusedFrom.TryAdd(entity, command.Number);
        EndFlight(command);
        Resolve(command);
        if (command.Timer is not null)
            _timersPausedUntil = Clock + _settings.Raft.HeartbeatInterval;
    }

    /// <summary>Records that a command's result is no longer in flight. A speculation ends with the last result that it includes.</summary>
    private void EndFlight(PendingCommand command)
    {
        if (command.SessionKey is { } key)
            _inFlightSessions.Remove(key);
        (command.SessionKey, command.Staged) = (null, null);
        if (command.OtherQueues is not null)
            Leave(command);
        if (command.Queue is { } queue)
            EndFlight(queue);
    }

    private void EndFlight(EntityQueue queue)
    {
        if (--queue.InFlight > 0)
            return;
        queue.Speculation = null;
        _runnable.Enqueue(queue);
    }

    /// <summary>Removes a command from the pipeline.</summary>
    private void Resolve(PendingCommand command)
    {
        if (command.Timer is { } timer)
            _firing.Remove(timer.Key);
        for (var i = 0; i < _barriers.Count; i++)
        {
            if (_barriers[i].Partition == command.Queue?.Partition && command.Number < _barriers[i].Command.Number)
                _barriers[i] = _barriers[i] with { Earlier = _barriers[i].Earlier - 1 };
        }
    }

    /// <summary>Removes a command that has no result. Its sender retries.</summary>
    private void Drop(PendingCommand command)
    {
        Resolve(command);
        if (command.Timer is null)
            _dropped.Add(command.Proposal.Waiter);
    }
}
