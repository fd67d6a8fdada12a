using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Queues;

/// <summary>
/// An item that was taken from a queue and is held exclusively until it is disposed. If it was not completed by then, it returns to its
/// position in the queue.
/// </summary>
public sealed class QueueItem : IAsyncDisposable
{
    private readonly string _queue;
    private readonly KeyEntry _item;
    private readonly WaitQueueEntry _queueEntry;

    internal QueueItem(string queue, KeyEntry item, WaitQueueEntry queueEntry) => (_queue, _item, _queueEntry) = (queue, item, queueEntry);

    /// <summary>The content of the item.</summary>
    public ReadOnlyMemory<byte> Value => _item.Value;

    /// <summary>The value as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Value.Span);

    /// <summary>Identifies the item among all items that the queue has ever held. It stays the same when the item is redelivered.</summary>
    public long Id => _item.CreateRevision;

    /// <summary>
    /// The fencing token. It is greater than that of every earlier consumer of this item, so external storage can reject their late writes.
    /// </summary>
    public long Token => _queueEntry.Token;

    /// <summary>
    /// Cancelled when the item is completed or released. If this node's session expires, it is cancelled before another consumer can take
    /// the item, provided that this process is running.
    /// </summary>
    public CancellationToken Lost => _queueEntry.Lost;

    /// <summary>
    /// True if the item is still held exclusively according to the current clock. After a process pause it is false immediately, even
    /// before <see cref="Lost"/> is cancelled.
    /// </summary>
    public bool IsHeld => _queueEntry.IsAlive;

    /// <summary>Marks the item as done and removes it from the queue. May be retried after a <see cref="SmrRejectedException"/>.</summary>
    /// <param name="cancellationToken">Cancels the wait. The item may still be completed.</param>
    /// <exception cref="NoLongerHeldException">The item is no longer held: another consumer has it or will get it.</exception>
    /// <exception cref="SmrUnknownOutcomeException">The item was lost before the outcome of the completion was known.</exception>
    public async Task Complete(CancellationToken cancellationToken = default)
    {
        // The completion deletes the consumer's own key. That must not cancel Lost, which the caller may have passed as the token.
        _queueEntry.StopMonitoringKey();
        try
        {
            await Delete(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            _queueEntry.MonitorKey();
            throw;
        }

        await _queueEntry.Release(isKeyGone: true).ConfigureAwait(false);
    }

    /// <summary>Cancels <see cref="Lost"/> and then returns the item to the queue, unless it was completed.</summary>
    public ValueTask DisposeAsync() => _queueEntry.DisposeAsync();

    private async Task Delete(CancellationToken cancellationToken)
    {
        var result = await _queueEntry.Transact(
            [_queueEntry.StillHeld], [KeyOperation.Delete(_item.Key), KeyOperation.Delete(_queueEntry.Key)], [KeyOperation.Get(_item.Key)],
            cancellationToken).ConfigureAwait(false);

        // No other consumer can complete a held item. So if it is gone, an earlier attempt succeeded and its reply was lost.
        var isGone = result.Succeeded || result.Read[0].Count == 0;
        if (isGone && !result.Succeeded && !_queueEntry.IsAlive)
            throw new SmrUnknownOutcomeException(
                UnknownReason.TimedOut,
                $"An item of {_queue} was completed, but it is unknown whether by this consumer or by another one after this consumer "
                + $"lost the item.");
        if (!isGone)
            throw new NoLongerHeldException($"An item of {_queue}");
    }
}
