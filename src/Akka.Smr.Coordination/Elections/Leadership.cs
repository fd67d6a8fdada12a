using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Elections;

/// <summary>The leadership of an election. Dispose it to resign.</summary>
public sealed class Leadership : IAsyncDisposable
{
    private readonly string _election;
    private readonly WaitQueueEntry _queueEntry;
    private readonly SemaphoreSlim _proclaimLock = new(1);

    internal Leadership(string election, WaitQueueEntry queueEntry) => (_election, _queueEntry) = (election, queueEntry);

    /// <summary>
    /// The fencing token. It is greater than that of every earlier leader, so external storage can reject their late writes.
    /// </summary>
    public long Token => _queueEntry.Token;

    /// <summary>
    /// Cancelled when the leader resigns. If this node's session expires, it is cancelled before another candidate can lead, provided that
    /// this process is running. Also cancelled shortly after another writer deletes or overwrites the leader's key.
    /// </summary>
    public CancellationToken Lost => _queueEntry.Lost;

    /// <summary>
    /// True if this candidate still leads according to the current clock. After a process pause it is false immediately, even before
    /// <see cref="Lost"/> is cancelled.
    /// </summary>
    public bool IsHeld => _queueEntry.IsAlive;

    /// <summary>A condition for <see cref="KeyStore"/> transactions that holds only while this candidate leads.</summary>
    public KeyCondition StillHeld => _queueEntry.StillHeld;

    /// <summary>Publishes a new leader value to all observers.</summary>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Cancels the wait. The value may still be published.</param>
    /// <exception cref="NoLongerHeldException">The leadership is lost: another candidate leads, or may soon.</exception>
    public async Task Proclaim(string value, CancellationToken cancellationToken = default)
    {
        await _proclaimLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (!await _queueEntry.UpdateValue(Encoding.UTF8.GetBytes(value), recreates: false, cancellationToken).ConfigureAwait(false))
                throw new NoLongerHeldException($"The leadership of {_election}");
        }
        finally
        {
            _proclaimLock.Release();
        }
    }

    /// <summary>Cancels <see cref="Lost"/> and then resigns. The next candidate becomes the leader.</summary>
    public ValueTask DisposeAsync() => _queueEntry.DisposeAsync();
}
