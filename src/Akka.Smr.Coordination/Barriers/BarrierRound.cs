using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Barriers;

/// <summary>One party's participation in a round of a barrier.</summary>
public sealed class BarrierRound : IAsyncDisposable
{
    private readonly WaitQueueEntry _queueEntry;
    private readonly Func<CancellationToken, Task> _waitForOthers;

    internal BarrierRound(WaitQueueEntry queueEntry, Func<CancellationToken, Task> waitForOthers) =>
        (_queueEntry, _waitForOthers) = (queueEntry, waitForOthers);

    /// <summary>
    /// Cancelled when the party leaves. If this node's session expires, it is cancelled before the other parties continue without this one,
    /// provided that this process is running.
    /// </summary>
    public CancellationToken Lost => _queueEntry.Lost;

    /// <summary>
    /// Leaves the barrier and waits until all parties of the same round have left or their sessions have expired. The wait survives node
    /// and network failures.
    /// </summary>
    /// <param name="cancellationToken">
    /// Cancels the wait with an <see cref="OperationCanceledException"/>. The party has still left, and may call this method again.
    /// </param>
    public async Task Leave(CancellationToken cancellationToken = default)
    {
        await _queueEntry.DisposeAsync().ConfigureAwait(false);
        await _waitForOthers(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Leaves the barrier without waiting for the other parties.</summary>
    public ValueTask DisposeAsync() => _queueEntry.DisposeAsync();
}
