using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Locks;

/// <summary>A lock, or a permit of a semaphore, that is held until this is disposed of.</summary>
public sealed class HeldLock : IAsyncDisposable
{
    private readonly WaitQueueEntry _place;

    internal HeldLock(WaitQueueEntry place) => _place = place;

    /// <summary>
    /// Greater than that of everybody who held it before. A storage that remembers the greatest it has seen, and refuses smaller ones, is safe from a
    /// holder that was paused and does not know yet that it has lost the lock.
    /// </summary>
    public long Token => _place.Token;

    /// <summary>
    /// Cancelled when it is released, and, as long as this process runs, before anybody else can get it because this node was not heard of.
    /// Also cancelled when another writer deletes or overwrites the lock's key. The next holder may have started by then.
    /// </summary>
    public CancellationToken Lost => _place.Lost;

    /// <summary>Whether it is held, by the clock of this moment: after a pause of the whole process this knows at once what <see cref="Lost"/> is about to say.</summary>
    public bool IsHeld => _place.IsAlive;

    /// <summary>For transactions of <see cref="KeyStore"/>: they do nothing if the lock is not held any more.</summary>
    public KeyCondition StillHeld => _place.StillHeld;

    /// <summary>
    /// Releases it, after <see cref="Lost"/> is cancelled. Where the group can't be reached it is free when the session has died, its lock delay included.
    /// </summary>
    public ValueTask DisposeAsync() => _place.DisposeAsync();
}
