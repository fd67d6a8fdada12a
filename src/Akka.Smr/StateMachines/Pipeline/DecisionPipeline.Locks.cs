using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <content>
/// Commands that wait for the lock of their entity, and decisions that change several entities. A command that waits is parked, so that
/// the command which ends the lock can overtake it. Parked commands keep their order.
/// </content>
internal sealed partial class DecisionPipeline : ISpeculations
{
    // The queues with parked commands. Invariant: each one's entity is locked in its speculation, unless the pipeline drains.
    private readonly List<EntityQueue> _locked = [];

    // The waiters that were parked since the last notification of the proxies.
    private readonly List<long> _newlyParked = [];

    // No parked command stops waiting before this time.
    private TimeSpan _unparkAt = TimeSpan.MaxValue;
    private int _parkedTimers;

    // The session header of the command that was prepared last.
    private ReadOnlyMemory<byte> _preparedSession;

    ReadOnlyMemory<byte> ISpeculations.SessionName => SessionCommand.TryDecode(_preparedSession, out var session) ? session.Name : default;

    (object? Speculation, bool HasWaiting) ISpeculations.Of(string entity) =>
        _queues.TryGetValue(entity, out var queue) ? (queue.Speculation, queue.Waiting.Count > 0) : (null, false);

    /// <summary>
    /// Parks a command that must wait for a lock, or drops it if its sender has given up. Returns false if it can be decided.
    /// </summary>
    private bool TryPark(EntityQueue queue, PendingCommand command, object message, object prepared)
    {
        if (Runner.Decider.WaitOf(message, prepared) is not { } wait || Clock - command.ArrivedAt >= wait)
            return false;
        if (command.Timer is not null)
        {
            _parkedTimers++;
        }
        else if (Clock - command.ArrivedAt >= _settings.RequestTimeout)
        {
            Drop(command);
            return true;
        }
        else
        {
            var until = command.ArrivedAt + (wait < _settings.RequestTimeout ? wait : _settings.RequestTimeout);
            _unparkAt = until < _unparkAt ? until : _unparkAt;
            if (!command.IsDeferred)
                _newlyParked.Add(command.Proposal.Waiter);
            command.IsDeferred = true;
        }

        if (queue.Parked is null)
            _locked.Add(queue);
        (queue.Parked ??= []).Add(command);
        return true;
    }

    /// <summary>Returns the parked commands of a queue to its head, where they are examined again.</summary>
    private void Unpark(EntityQueue queue)
    {
        var parked = queue.Parked;
        (queue.Parked, queue.IsUnlocked) = (null, false);
        if (parked is null)
            return;
        _locked.Remove(queue);
        for (var i = parked.Count - 1; i >= 0; i--)
        {
            queue.Waiting.AddFirst(parked[i]);
            _parkedTimers -= parked[i].Timer is null ? 0 : 1;
        }
    }

    private void UnparkAll()
    {
        _unparkAt = TimeSpan.MaxValue;
        foreach (var queue in _locked.ToArray())
        {
            Unpark(queue);
            _runnable.Enqueue(queue);
        }
    }

    private void AddParkedWaiters(List<long> deferred, bool repeats)
    {
        deferred.AddRange(
            repeats ? _locked.SelectMany(static queue => queue.Parked!).Select(static one => one.Proposal.Waiter) : _newlyParked);
        _newlyParked.Clear();
    }

    /// <summary>Counts a decision as in flight for the further entities that it changes.</summary>
    private void Join(PendingCommand command, IReadOnlyList<(CommandTarget Target, object Speculation)> others)
    {
        foreach (var ((entity, partition), speculation) in others)
        {
            if (!_queues.TryGetValue(entity!, out var queue))
                _queues.Add(entity!, queue = new EntityQueue(entity!, partition));
            queue.Speculation = speculation;
            queue.InFlight++;
            queue.Joined++;
            (command.OtherQueues ??= []).Add(queue);
        }
    }

    private void Leave(PendingCommand command)
    {
        foreach (var queue in command.OtherQueues!)
        {
            queue.Joined--;
            EndFlight(queue);
        }

        command.OtherQueues = null;
    }
}
