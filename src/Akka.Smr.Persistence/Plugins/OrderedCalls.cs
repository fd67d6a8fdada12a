namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// Runs the requests of each persistence id one after another, and those of different ids concurrently. A recovery therefore sees the
/// writes that the actor's previous incarnation on this node has started.
/// </summary>
internal sealed class OrderedCalls
{
    private readonly Dictionary<string, Task> _last = new(StringComparer.Ordinal);

    /// <summary>Starts a call when the id's earlier calls have ended. The call must handle its own exceptions.</summary>
    public void Run(string persistenceId, Func<Task> call) => _ = RunInOrder(persistenceId, call);

    private async Task RunInOrder(string persistenceId, Func<Task> call)
    {
        var ended = new TaskCompletionSource();
        Task? previous;
        lock (_last)
        {
            _last.TryGetValue(persistenceId, out previous);
            _last[persistenceId] = ended.Task;
        }

        try
        {
            if (previous is not null)
                await previous.ConfigureAwait(false);
            await call().ConfigureAwait(false);
        }
        finally
        {
            lock (_last)
            {
                if (_last[persistenceId] == ended.Task)
                    _last.Remove(persistenceId);
            }

            ended.SetResult();
        }
    }
}
