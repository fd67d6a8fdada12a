namespace Akka.Smr.Coordination.Leases;

/// <summary>One after the other, in the order in which they have come.</summary>
internal sealed class AsyncLock
{
    private readonly Lock _change = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _isTaken;

    /// <summary>Waits for its turn. Whoever gets it passes it on.</summary>
    /// <param name="patience">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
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

    /// <summary>Gives it to the next one that still waits.</summary>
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
