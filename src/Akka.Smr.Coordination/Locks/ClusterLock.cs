using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Locks;

/// <summary>A lock that one at a time holds, of all nodes and of all who use it on one node.</summary>
/// <remarks>
/// <para>
/// It is not re-entrant: whoever holds it and acquires it again waits for itself. It is free to be used by any number of callers at once.
/// </para>
/// <para>Its keys are those of etcd's clients, so that <c>etcdctl lock</c> and this exclude each other.</para>
/// </remarks>
public sealed class ClusterLock
{
    private readonly SessionQueue _line;

    internal ClusterLock(string name, SessionQueue line) => (Name, _line) = (name, line);

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Waits until it is held, in the order in which all have come.</summary>
    /// <remarks>
    /// If the group can't be reached to begin with, it throws a <see cref="SmrRejectedException"/>. Once it waits it goes on over any failure; if this node
    /// was not heard of for as long as its session lives, it waits again behind all others. Whatever it throws, nothing stays behind.
    /// </remarks>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    public async Task<HeldLock> Acquire(CancellationToken cancellationToken = default) =>
        new(await _line.Enter(new AcquireOptions(), cancellationToken).ConfigureAwait(false));

    /// <summary>Takes it if it is free, and nobody waits for it; else gives null at once.</summary>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>. Nothing stays behind.</param>
    public async Task<HeldLock?> TryAcquire(CancellationToken cancellationToken = default) =>
        await _line.TryEnter(new AcquireOptions(), cancellationToken).ConfigureAwait(false) is { } place ? new HeldLock(place) : null;
}
