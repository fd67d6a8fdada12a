using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>The rows that a live query follows. The name is empty for all events and for the ids.</summary>
internal readonly record struct Topic(Listing Listing, string Name);

/// <summary>One live query's subscription to a <see cref="ChangeWatch"/>. Thread-safe.</summary>
internal sealed class ChangeSubscription(Topic topic, TaskCreationOptions continuations, Action<ChangeSubscription> end) : IDisposable
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _signal = new(continuations);
    private long _index;
    private bool _hasFailed;

    public Topic Topic => topic;

    /// <summary>
    /// Waits for the first signal since the previous call. Returns the log index that the next read must reflect, or zero if the watch has
    /// failed, so that the journal may have been replaced.
    /// </summary>
    public async Task<long> Next(CancellationToken cancellationToken)
    {
        await _signal.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            var index = _hasFailed ? 0 : _index;
            (_signal, _hasFailed) = (new TaskCompletionSource(continuations), false);
            return index;
        }
    }

    /// <summary>Signals that the topic may have changed up to a log index. Zero signals a failure.</summary>
    public void Signal(long index)
    {
        TaskCompletionSource signal;
        lock (_lock)
            (signal, _index, _hasFailed) = (_signal, index, _hasFailed || index == 0);
        signal.TrySetResult();
    }

    public void Dispose() => end(this);
}
