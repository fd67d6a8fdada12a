using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Services;

/// <summary>Signals that another writer has deleted or taken over the entry of a registration. Used by one task at a time.</summary>
internal sealed class EntryWatch : IDisposable
{
    private readonly NodeTime _time;
    private CancellationTokenSource _ended = new();

    public EntryWatch(WaitQueueEntry queueEntry, NodeTime time)
    {
        _time = time;
        _ = Watch(queueEntry, _ended);
    }

    /// <summary>Cancelled when the entry is lost.</summary>
    public CancellationToken EntryLost => _ended.Token;

    /// <summary>Watches the entry as it is now, with a new <see cref="EntryLost"/>.</summary>
    public void Restart(WaitQueueEntry queueEntry)
    {
        _time.Cancel(_ended);
        _ended = new CancellationTokenSource();
        _ = Watch(queueEntry, _ended);
    }

    public void Dispose() => _time.Cancel(_ended);

    private async Task Watch(WaitQueueEntry queueEntry, CancellationTokenSource ended)
    {
        try
        {
            await queueEntry.WaitForKeyLoss(ended.Token).ConfigureAwait(false);
            _time.Cancel(ended);
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or SmrRejectedException or SmrUnknownOutcomeException)
        {
            // The watch was restarted or disposed, or the node is stopping.
        }
    }
}
