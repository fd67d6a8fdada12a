namespace Akka.Smr.Coordination.Leases;

/// <summary>An asynchronous mutex that is granted in FIFO order.</summary>
internal sealed class AsyncLock
{
    private readonly Lock _change = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _isTaken;

    /// <summary>Waits for the lock. A caller that acquires it must release it.</summary>
    /// <param name="patience">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    public async Task Take(CancellationToken patience)
    {
        TaskCompletionSource mine;
        lock (_change)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return;
            }

            mine = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(mine);
        }

        using (patience.UnsafeRegister(static (waiting, token) => ((TaskCompletionSource)waiting!).TrySetCanceled(token), mine))
            await mine.Task.ConfigureAwait(false);
    }

    /// <summary>Releases the lock to the next waiter that has not cancelled.</summary>
    public void Pass()
    {
        lock (_change)
        {
            while (_waiting.TryDequeue(out var next))
            {
                if (next.TrySetResult())
                    return;
            }

            _isTaken = false;
        }
    }
}
