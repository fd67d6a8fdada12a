namespace Akka.Smr.Clients;

/// <content>
/// Retries requests on another replica when their target does not respond. Sessions prevent duplicate execution of commands.
/// </content>
internal sealed partial class GroupProxy
{
    private void RetryTimedOutBatches(RequestQueue queue, TimeSpan now)
    {
        for (var i = queue.InflightBatches.Count - 1; i >= 0; i--)
        {
            var inflight = queue.InflightBatches[i];
            if (inflight.Deadline > now)
                continue;
            queue.OnTimeout();
            BypassLocalReplica(inflight, now + (2 * _settings.RetryInterval));
            _routing.OnBatchFailed(inflight, now);
            _routing.Finder.OnTimeout(inflight.Target);
            Retry(inflight);
        }
    }

    /// <summary>
    /// Handles the loss of the connection to a node. If it was the leader, it has most likely died, so requests in flight to it are retried
    /// elsewhere without waiting for their timeout. If it is still alive, sessions prevent duplicate execution.
    /// </summary>
    private void OnConnectionLost(string node)
    {
        if (node == _routing.LocalAddress)
            return;
        _routing.OnConnectionLost(node, Now);
        foreach (var queue in _queues)
            Retry(queue, inflight => inflight.Target == node);
        if (node != _routing.Finder.Target)
            return;
        _routing.Finder.OnTimeout(node);
        foreach (var queue in _queues)
            queue.Resume();
    }

    private void Retry(RequestQueue queue, Predicate<InflightBatch> predicate)
    {
        for (var i = queue.InflightBatches.Count - 1; i >= 0; i--)
        {
            if (predicate(queue.InflightBatches[i]))
                Retry(queue.InflightBatches[i]);
        }
    }

    private void Retry(InflightBatch inflight)
    {
        InflightTable.Abandon(inflight);
        foreach (var attempt in inflight.Attempts)
        {
            var request = attempt.Request;
            if (!request.IsAnswered && !request.IsQueued && !request.IsInFlight)
                QueueOf(request).Enqueue(request);
        }
    }
}
