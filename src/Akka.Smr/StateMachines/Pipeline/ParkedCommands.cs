namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>
/// Holds the commands that wait for the lock of their entity, so that the command which ends the lock can overtake them. They keep their
/// order.
/// </summary>
internal sealed class ParkedCommands(PipelineContext context, EntityQueues queues, ResultsInFlight results)
{
    // The queues with parked commands. Invariant: each one's entity is locked in its speculation, unless the pipeline drains.
    private readonly List<EntityQueue> _locked = [];

    // The waiters that were parked since the last notification of the proxies.
    private readonly List<long> _newlyParked = [];

    /// <summary>No parked command stops waiting before this time.</summary>
    public TimeSpan UnparkAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The number of parked commands that belong to timers.</summary>
    public int Timers { get; private set; }

    public bool IsEmpty => _locked.Count == 0;

    public bool HasWaitersToNotify => !IsEmpty || _newlyParked.Count > 0;

    /// <summary>
    /// Parks a command that must wait for a lock, or drops it if its sender has given up. Returns false if it can be decided.
    /// </summary>
    public bool TryPark(EntityQueue queue, PendingCommand command, object message, object prepared)
    {
        if (context.Runner.Decider.WaitOf(message, prepared) is not { } wait || context.Clock - command.ArrivedAt >= wait)
            return false;
        if (command.Timer is not null)
        {
            Timers++;
        }
        else if (context.Clock - command.ArrivedAt >= context.Settings.RequestTimeout)
        {
            results.Drop(command);
            return true;
        }
        else
        {
            var until = command.ArrivedAt + (wait < context.Settings.RequestTimeout ? wait : context.Settings.RequestTimeout);
            UnparkAt = until < UnparkAt ? until : UnparkAt;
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
    public void Unpark(EntityQueue queue)
    {
        var parked = queue.Parked;
        (queue.Parked, queue.IsUnlocked) = (null, false);
        if (parked is null)
            return;
        _locked.Remove(queue);
        for (var i = parked.Count - 1; i >= 0; i--)
        {
            queue.Waiting.AddFirst(parked[i]);
            Timers -= parked[i].Timer is null ? 0 : 1;
        }
    }

    public void UnparkAll()
    {
        UnparkAt = TimeSpan.MaxValue;
        foreach (var queue in _locked.ToArray())
        {
            Unpark(queue);
            queues.MarkRunnable(queue);
        }
    }

    public void AddWaiters(List<long> deferred, bool repeats)
    {
        deferred.AddRange(
            repeats ? _locked.SelectMany(static queue => queue.Parked!).Select(static one => one.Proposal.Waiter) : _newlyParked);
        _newlyParked.Clear();
    }
}
