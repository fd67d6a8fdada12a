using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

#pragma warning disable RS0030 // Readers are tasks on several threads. In a simulation they all run on one.

namespace Akka.Smr.Extensibility;

/// <summary>
/// Follows a group for all waiting readers of a node, while there are any. It finds out once which keys have changed, and signals only the
/// readers that they concern. It signals a failure to all readers. Thread-safe.
/// </summary>
/// <typeparam name="TKey">Names something that a reader can wait for.</typeparam>
[ExtensionApi]
internal abstract class ChangeWatch<TKey>(ActorSystem system, SmrClient group)
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, HashSet<ChangeSubscription>> _keys = [];
    private bool _isRunning;

    // The log index up to which changes have been signaled; zero until the first read has succeeded.
    private long _index;

    /// <summary>Subscribes to some keys. Every change of one of them is in a state whose index is then signaled.</summary>
    public ChangeSubscription Subscribe(params TKey[] keys)
    {
        var subscription = new ChangeSubscription(Continuations.In(system), ended => Unsubscribe(ended, keys));
        bool starts;
        lock (_lock)
        {
            foreach (var key in keys)
            {
                if (!_keys.TryGetValue(key, out var subscriptions))
                    _keys[key] = subscriptions = [];
                subscriptions.Add(subscription);
            }

            (starts, _isRunning) = (!_isRunning, true);

            // The reader's own read may come from a state that is behind this watch.
            if (_index > 0)
                subscription.Signal(_index);
        }

        if (starts)
            _ = Run();
        return subscription;
    }

    /// <summary>Signals what has changed since the previous call, and then pauses as needed. Returns the index of the state read.</summary>
    /// <param name="index">The log index that the read must reflect. Zero starts again, and all readers must then be signaled.</param>
    /// <param name="keys">The number of keys that have readers.</param>
    protected abstract Task<long> Scan(long index, int keys);

    /// <summary>Waits before the watch starts again.</summary>
    protected abstract Task DelayAfterFailure();

    /// <summary>Signals the readers of some keys, or all readers. Returns false if there are none.</summary>
    protected bool Signal(IEnumerable<TKey>? keys, long index)
    {
        List<ChangeSubscription> concerned;
        lock (_lock)
        {
            _index = index;
            concerned = [.. (keys ?? _keys.Keys).SelectMany(key => _keys.GetValueOrDefault(key) ?? []).Distinct()];
        }

        concerned.ForEach(subscription => subscription.Signal(index));
        return concerned.Count > 0;
    }

    private void Unsubscribe(ChangeSubscription subscription, TKey[] keys)
    {
        lock (_lock)
        {
            foreach (var key in keys)
            {
                if (_keys.TryGetValue(key, out var others) && others.Remove(subscription) && others.Count == 0)
                    _keys.Remove(key);
            }
        }
    }

    /// <summary>Returns the number of keys. If there are none, the caller must end its loop.</summary>
    private int KeysOrEnd()
    {
        lock (_lock)
        {
            if (_keys.Count == 0)
                (_isRunning, _index) = (false, 0);
            return _keys.Count;
        }
    }

    private async Task Run()
    {
        var index = 0L;
        while (!system.WhenTerminated.IsCompleted && KeysOrEnd() is > 0 and var keys)
        {
            try
            {
                // A poll that times out is followed by a scan too: the log of a new group of the same name may end before the index.
                index = await Scan(index, keys).ConfigureAwait(false);
                index = await group.WaitForIndexAfter(index).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // Each reader repeats its own read, and then waits or fails with its own error.
                Signal(null, index = 0);
                await DelayAfterFailure().ConfigureAwait(false);
            }
        }
    }
}
