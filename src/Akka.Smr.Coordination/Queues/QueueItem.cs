using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Queues;

/// <summary>An item that was taken, and that nobody else has until this is disposed of. What was not completed then is back in its place.</summary>
public sealed class QueueItem : IAsyncDisposable
{
    private readonly string _queue;
    private readonly KeyEntry _item;
    private readonly WaitQueueEntry _place;

    internal QueueItem(string queue, KeyEntry item, WaitQueueEntry place) => (_queue, _item, _place) = (queue, item, place);

    /// <summary>What is to be done.</summary>
    public ReadOnlyMemory<byte> Value => _item.Value;

    /// <summary>The value as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Value.Span);

    /// <summary>Names the item among all that the queue has ever had: the same when it is taken again.</summary>
    public long Id => _item.CreateRevision;

    /// <summary>Greater than that of everybody who has taken it before, so that a storage can refuse what an earlier one still sends.</summary>
    public long Token => _place.Token;

    /// <summary>Cancelled when it is completed or given back, and, as long as this process runs, before anybody else can take it because this node was not heard of.</summary>
    public CancellationToken Lost => _place.Lost;

    /// <summary>Whether nobody else can have it, by the clock of this moment: after a pause of the whole process this knows at once what <see cref="Lost"/> is about to say.</summary>
    public bool IsHeld => _place.IsAlive;

    /// <summary>Says that it is done: it is gone from the queue. After a <see cref="SmrRejectedException"/> it may be called again.</summary>
    /// <param name="cancellationToken">Ends the waiting, not the completion.</param>
    /// <exception cref="NoLongerHeldException">Somebody else has it, or will have it.</exception>
    /// <exception cref="SmrUnknownOutcomeException">It was lost before anybody here knew whether it was completed.</exception>
    public async Task Complete(CancellationToken cancellationToken = default)
    {
        // The completion deletes the taker's own key. That must not cancel Lost, which the caller may have passed as the token.
        _place.StopMonitoringKey();
        try
        {
            await Delete(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            _place.MonitorKey();
            throw;
        }

        await _place.Leave(isKeyGone: true).ConfigureAwait(false);
    }

    /// <summary>Gives it back, after <see cref="Lost"/> is cancelled, unless it is completed.</summary>
    public ValueTask DisposeAsync() => _place.DisposeAsync();

    private async Task Delete(CancellationToken cancellationToken)
    {
        var result = await _place.Transact(
            [_place.StillHeld], [KeyOperation.Delete(_item.Key), KeyOperation.Delete(_place.Key)], [KeyOperation.Get(_item.Key)], cancellationToken).ConfigureAwait(false);

        // While it was held nobody else could complete it: if it is gone, an earlier attempt was done of which nobody had heard.
        var isGone = result.Succeeded || result.Read[0].Count == 0;
        if (isGone && !result.Succeeded && !_place.IsAlive)
            throw new SmrUnknownOutcomeException(UnknownReason.TimedOut, $"An item of {_queue} was completed by this taker, or by another after this one had lost it.");
        if (!isGone)
            throw new NoLongerHeldException($"An item of {_queue}");
    }
}
