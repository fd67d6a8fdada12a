using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Barriers;

/// <summary>One party's round within a barrier.</summary>
public sealed class BarrierRound : IAsyncDisposable
{
    private readonly WaitQueueEntry _place;
    private readonly Func<CancellationToken, Task> _waitForOthers;

    internal BarrierRound(WaitQueueEntry place, Func<CancellationToken, Task> waitForOthers) => (_place, _waitForOthers) = (place, waitForOthers);

    /// <summary>Cancelled when it leaves, and, as long as this process runs, before the others go on without it because this node was not heard of.</summary>
    public CancellationToken Lost => _place.Lost;

    /// <summary>Leaves, and waits until all who were let in with it have left or died, over any failure.</summary>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>: it has left all the same. It may be called again.</param>
    public async Task Leave(CancellationToken cancellationToken = default)
    {
        await _place.DisposeAsync().ConfigureAwait(false);
        await _waitForOthers(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Leaves without waiting for the others.</summary>
    public ValueTask DisposeAsync() => _place.DisposeAsync();
}
