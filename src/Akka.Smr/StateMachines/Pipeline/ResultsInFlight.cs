using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Sends the results of commands to the replica, and follows each until its outcome is known.</summary>
/// <remarks>
/// Every result that is sent to the replica is either applied, void, refused or returned. After anything but the expected outcome, the
/// pipeline drains: it waits for all results that are in the log, discards its speculations, and decides the remaining commands again in
/// their order.
/// </remarks>
internal sealed class ResultsInFlight(
    StartDeciding start, PipelineContext context, EntityQueues queues, PartitionBarriers barriers, DueWork work)
{
    // The commands whose results were sent to the replica, in log order.
    private readonly Queue<PendingCommand> _inFlight = new();
    private readonly HashSet<(long Session, long Sequence)> _inFlightSessions = [];

    // The command that each lane is expected to reach when the decisions in flight are applied.
    private readonly Dictionary<(long Sender, uint Lane), PendingCommand> _expected = [];

    // The commands to decide again after the drain.
    private readonly List<PendingCommand> _voided = [];

    // For each entity with a refused command, that command's number. Until the drain is over, the entity's later commands are refused
    // too, because they would overtake its retry.
    private readonly Dictionary<string, long> _refusedFrom = new(StringComparer.Ordinal);

    private List<DecidedCommand> _results = [];
    private List<long> _dropped = [];
    private List<(Proposal, string)>? _withoutMemory;
    private long _round = start.Round;
    private long _lastTicket;

    /// <summary>The position that the next result will have in the log.</summary>
    public EntryId Next { get; private set; } = start.Next;

    public bool IsDraining { get; private set; }

    /// <summary>True if a drain has no result left to wait for.</summary>
    public bool IsDrained => IsDraining && _inFlight.Count == 0;

    public bool HasSession((long Session, long Sequence) key) => _inFlightSessions.Contains(key);

    /// <summary>Records the session of a command whose result was sent.</summary>
    public void AddSession(PendingCommand command, (long Session, long Sequence) key)
    {
        if (_inFlightSessions.Add(key))
            command.SessionKey = key;
    }

    /// <summary>Predicts the verdict on a command's order at the next position. Every replica checks it again there.</summary>
    public OrderVerdict OrderOf(PendingCommand command) =>
        context.Entries.Sessions.Senders.Judge(command.Order, _expected.GetValueOrDefault(LaneOf(command))?.Order.Number ?? 0);

    public bool WouldOvertakeRetry(EntityQueue queue, PendingCommand command) =>
        _refusedFrom.Count > 0 && command.IsFromClient && command.Number > _refusedFrom.GetValueOrDefault(queue.Entity, long.MaxValue);

    public void ForgetRefusals() => _refusedFrom.Clear();

    /// <summary>Takes back the results that the replica has not logged.</summary>
    public void OnReturned(DecisionsReturned returned)
    {
        (_round, Next, IsDraining) = (returned.Round, Next with { Index = returned.NextIndex }, true);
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
        IsDraining |= context.Entries.ScheduledWork.Decisions.InvalidatedAt == entry.Index;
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

    /// <summary>
    /// Accounts for entries that the replica has logged on its own. With results in flight, the replica returns them instead.
    /// </summary>
    public void SkipTo(LogIndex next)
    {
        if (_inFlight.Count == 0 && next > Next.Index)
            Next = Next with { Index = next };
    }

    /// <summary>Ends a drain, and returns the void commands to the heads of their queues.</summary>
    public void Restart()
    {
        IsDraining = false;
        _voided.Sort(static (one, other) => one.Ticket.CompareTo(other.Ticket));
        for (var i = _voided.Count - 1; i >= 0; i--)
            _voided[i].Queue?.Waiting.AddFirst(_voided[i]);
        SkipTo(context.Entries.Position.At.Index.Next);
        foreach (var command in _voided.Where(static command => command.Queue is null))
            SendUndecided(command);
        _voided.Clear();
    }

    /// <summary>Logs a command as it is. If it would have to run a handler when it is applied, it is void.</summary>
    public void SendUndecided(PendingCommand command) => Send(command, parts: null, required: []);

    public void Send(PendingCommand command, byte[][]? parts, IReadOnlyList<RequiredMessage> required)
    {
        if (parts is not null && !command.Order.IsNone && OrderOf(command) == OrderVerdict.InOrder)
            _expected[LaneOf(command)] = command;
        command.Ticket = ++_lastTicket;
        _results.Add(new DecidedCommand(command.Ticket, command.Proposal, Next.Index, parts, required) { Body = command.Body });
        Next = Next with { Index = new LogIndex(Next.Index.Value + (parts?.Length ?? 1)) };
        _inFlight.Enqueue(command);
        if (command.Queue is { } queue)
            queue.InFlight++;
    }

    /// <summary>Removes a command that has no result. Its sender retries.</summary>
    public void Drop(PendingCommand command)
    {
        Resolve(command);
        if (command.Timer is null)
            _dropped.Add(command.Proposal.Waiter);
    }

    /// <summary>Removes a client's command that needs memory. Its sender does not retry.</summary>
    public void RejectForMemory(PendingCommand command, string refusal)
    {
        Resolve(command);
        (_withoutMemory ??= []).Add((command.Proposal, refusal));
    }

    /// <summary>Drops a command that this code cannot run.</summary>
    public void Block(PendingCommand command, string reason)
    {
        Drop(command);
        work.Block(command, reason);
    }

    /// <summary>Sends the new results to the replica, with the waiters of the commands that are deferred.</summary>
    public void Flush(List<long> deferred, bool hasSlowHandlers)
    {
        if (_results.Count > 0 || _dropped.Count > 0 || deferred.Count > 0 || _withoutMemory is not null)
        {
            var decided = new CommandsDecided(_round, _results)
            {
                Deferred = deferred,
                Dropped = _dropped,
                WithoutMemory = _withoutMemory,
                HasSlowHandlers = hasSlowHandlers,
            };
            context.Replica.Tell(decided, context.Self);
            (_results, _dropped, _withoutMemory) = ([], [], null);
        }
    }

    private static (long Sender, uint Lane) LaneOf(PendingCommand command) => (command.Order.Sender, command.Order.Lane);

    private void Void(PendingCommand command)
    {
        IsDraining = true;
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
            work.PauseTimers();
    }

    private void EndFlight(PendingCommand command)
    {
        if (_expected.GetValueOrDefault(LaneOf(command)) == command)
            _expected.Remove(LaneOf(command));
        if (command.SessionKey is { } key)
            _inFlightSessions.Remove(key);
        (command.SessionKey, command.Staged) = (null, null);
        queues.EndFlight(command);
    }

    /// <summary>Removes a command from the pipeline.</summary>
    private void Resolve(PendingCommand command)
    {
        if (command.Timer is { } timer)
            work.OnResolved(timer);
        barriers.OnResolved(command);
    }
}
