using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Locks;

/// <summary>A lock that many readers hold at once, or one writer alone.</summary>
/// <remarks>
/// All stand in one line, so that nobody starves: a reader that comes behind a waiting writer waits for that one. It is not re-entrant, and a reader
/// does not become a writer: whoever holds it and acquires it again may wait for itself.
/// </remarks>
public sealed class ClusterReadWriteLock
{
    private static readonly AcquireOptions Reading = new() { Kind = Participant.Reader, Rivals = Participant.Writer };
    private static readonly AcquireOptions Writing = new() { Kind = Participant.Writer };

    private readonly SessionQueue _line;

    internal ClusterReadWriteLock(string name, SessionQueue line) => (Name, _line) = (name, line);

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Waits until no writer holds it that came before. Fails and is cancelled as <see cref="ClusterLock.Acquire"/>.</summary>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    public async Task<HeldLock> AcquireRead(CancellationToken cancellationToken = default) =>
        new(await _line.Enter(Reading, cancellationToken).ConfigureAwait(false));

    /// <summary>Waits until nobody holds it that came before. Fails and is cancelled as <see cref="ClusterLock.Acquire"/>.</summary>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    public async Task<HeldLock> AcquireWrite(CancellationToken cancellationToken = default) =>
        new(await _line.Enter(Writing, cancellationToken).ConfigureAwait(false));

    /// <summary>Takes it for reading if no writer holds it or waits for it; else gives null at once.</summary>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>. Nothing stays behind.</param>
    public async Task<HeldLock?> TryAcquireRead(CancellationToken cancellationToken = default) =>
        await _line.TryEnter(Reading, cancellationToken).ConfigureAwait(false) is { } place ? new HeldLock(place) : null;

    /// <summary>Takes it for writing if nobody holds it or waits for it; else gives null at once.</summary>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>. Nothing stays behind.</param>
    public async Task<HeldLock?> TryAcquireWrite(CancellationToken cancellationToken = default) =>
        await _line.TryEnter(Writing, cancellationToken).ConfigureAwait(false) is { } place ? new HeldLock(place) : null;
}
