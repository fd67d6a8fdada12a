namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Waits for asynchronous handlers, and makes an entity's queue runnable when its handler completes or times out.</summary>
internal sealed class AwaitedHandlers(PipelineContext context, EntityQueues queues)
{
    // The queues whose first command has a running handler, in the order of their deadlines.
    private readonly List<EntityQueue> _awaiting = [];

    public bool IsEmpty => _awaiting.Count == 0;

    public TimeSpan? NextDeadline => IsEmpty ? null : _awaiting[0].Handler?.Deadline;

    public void Add(EntityQueue queue, RunningHandler handler)
    {
        _awaiting.Remove(queue);
        _awaiting.Add(queue);
        var (self, completed) = (context.Self, new ContinueDeciding(queue.Entity));
        _ = handler.Decision.Completion.ContinueWith(
            _ => self.Tell(completed, self), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    public void OnCompleted(string entity)
    {
        if (queues.Find(entity) is { Handler.IsFinished: true } queue && _awaiting.Remove(queue))
            queues.MarkRunnable(queue);
    }

    public void Expire()
    {
        while (_awaiting is [var queue, ..] && !(queue.Handler is { IsFinished: false } running && running.Deadline > context.Clock))
        {
            _awaiting.RemoveAt(0);
            queues.MarkRunnable(queue);
            if (queue.Handler is not { IsFinished: false } late)
                continue;
            late.HasTimedOut = true;
            late.Cancel();
        }
    }

    public void AddWaiters(List<long> deferred, bool repeats)
    {
        foreach (var queue in _awaiting)
        {
            for (var node = queue.Waiting.Last; node is { Value: var command } && (repeats || !command.IsDeferred); node = node.Previous)
            {
                command.IsDeferred = true;
                deferred.Add(command.Proposal.Waiter);
            }
        }
    }

    public void CancelAll()
    {
        foreach (var queue in _awaiting)
            queue.Handler?.Cancel();
    }
}
