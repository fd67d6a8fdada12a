namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// Runs requests that share a key one after another, and all others concurrently. With the persistence id as a key, a recovery sees the
/// writes that the actor's previous incarnation on this node has started. With the actor as a key, its replies keep their order.
/// </summary>
internal sealed class OrderedCalls
{
    private readonly Dictionary<object, Task> _last = [];

    /// <summary>Starts a call when the earlier calls with any of its keys have ended. The caller must handle its exceptions.</summary>
    public void Run(object[] keys, Func<Task> call) => _ = RunInOrder(keys, call);

    private async Task RunInOrder(object[] keys, Func<Task> call)
    {
        // Each key has its own task, because .NET would continue a second awaiter on the thread pool, even in a simulation.
        var (ended, previous) = (Array.ConvertAll(keys, static _ => new TaskCompletionSource()), new Task[keys.Length]);
        lock (_last)
        {
            for (var i = 0; i < keys.Length; i++)
                (previous[i], _last[keys[i]]) = (_last.GetValueOrDefault(keys[i], Task.CompletedTask), ended[i].Task);
        }

        try
        {
            foreach (var earlier in previous)
                await earlier.ConfigureAwait(false);
            await call().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            lock (_last)
            {
                foreach (var (i, key) in keys.Index())
                {
                    if (_last[key] == ended[i].Task)
                        _last.Remove(key);
                }
            }

            Array.ForEach(ended, static one => one.SetResult());
        }
    }
}
