using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Locks;

/// <summary>An acquired lock or semaphore permit. Dispose it to release it.</summary>
public sealed class HeldLock : IAsyncDisposable
{
    private readonly WaitQueueEntry _queueEntry;

    internal HeldLock(WaitQueueEntry queueEntry) => _queueEntry = queueEntry;

    /// <summary>
    /// The fencing token, which is greater than that of every earlier holder. Storage that rejects tokens lower than the highest it has
    /// seen is safe from a holder that was paused and does not know yet that it has lost the lock.
    /// </summary>
    public long Token => _queueEntry.Token;

    /// <summary>
    /// Cancelled when the lock is released. If this node's session expires, it is cancelled before another caller can acquire the lock,
    /// provided that this process is running. Also cancelled when another writer deletes or overwrites the lock's key; in that case the
    /// next holder may already have started.
    /// </summary>
    public CancellationToken Lost => _queueEntry.Lost;

    /// <summary>
    /// True if the lock is still held according to the current clock. After a process pause it is false immediately, even before
    /// <see cref="Lost"/> is cancelled.
    /// </summary>
    public bool IsHeld => _queueEntry.IsAlive;

    /// <summary>A condition for <see cref="KeyStore"/> transactions that holds only while the lock is held.</summary>
    public KeyCondition StillHeld => _queueEntry.StillHeld;

    /// <summary>
    /// Cancels <see cref="Lost"/> and then releases the lock. If the group is unreachable, the lock becomes free once the session has
    /// expired and its lock delay has passed.
    /// </summary>
    public ValueTask DisposeAsync() => _queueEntry.DisposeAsync();
}
