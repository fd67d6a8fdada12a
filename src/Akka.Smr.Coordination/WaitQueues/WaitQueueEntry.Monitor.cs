using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>Detects that another writer has deleted or overwritten the key while the session is alive.</summary>
internal sealed partial class WaitQueueEntry
{
    private CancellationTokenSource? _monitor;

    /// <summary>Watches the key, and cancels <see cref="Lost"/> when it is lost. Also detects a loss before this call.</summary>
    public void MonitorKey()
    {
        var monitor = CancellationTokenSource.CreateLinkedTokenSource(Lost);
        Interlocked.Exchange(ref _monitor, monitor)?.Cancel();
        _ = Monitor(monitor.Token);
    }

    /// <summary>Stops <see cref="MonitorKey"/>, so that the holder can delete its own key.</summary>
    public void StopMonitoringKey() => Interlocked.Exchange(ref _monitor, null)?.Cancel();

    /// <summary>Waits until the key is deleted or belongs to another session.</summary>
    public Task WaitForKeyLoss(CancellationToken cancellationToken)
    {
        var token = Token;
        return _coordination.RetryingKeys.WaitWhile(
            KeyBytes.Of(Key),
            Math.Max(token, _changedAt),
            entry => entry.CreateRevision == token && entry.Lease == _session.Id,
            cancellationToken);
    }

    private async Task Monitor(CancellationToken cancellationToken)
    {
        try
        {
            await WaitForKeyLoss(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is OperationCanceledException or SmrRejectedException or SmrUnknownOutcomeException)
        {
            // The entry was released, or the node is stopping and ends the session.
            return;
        }

        if (cancellationToken.IsCancellationRequested)
            return;

        // The session may have been revoked, or an ordinary key may now have its name: do not reuse it.
        _isInDoubt = true;
        _coordination.Time.Cancel(_lost);
    }
}
