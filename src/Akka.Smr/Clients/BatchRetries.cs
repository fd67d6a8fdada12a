using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;

namespace Akka.Smr.Clients;

/// <summary>
/// Decides when and where a proxy tries again after a replica has refused a batch or has not answered it. Sessions prevent duplicate
/// execution of commands.
/// </summary>
internal sealed class BatchRetries(ProxyContext proxy, ProxyQueues queues)
{
    // A refused proxy is notified when there is a leader. Retrying only covers the loss of that notification.
    private TimeSpan MaxLeaderSearchDelay => 2 * proxy.Settings.Raft.HeartbeatInterval;

    public void RetryTimedOutBatches(RequestQueue queue, TimeSpan now)
    {
        for (var i = queue.InflightBatches.Count - 1; i >= 0; i--)
        {
            var inflight = queue.InflightBatches[i];
            if (inflight.Deadline > now)
                continue;
            queue.OnTimeout();
            queues.BypassLocalReplica(inflight, now + (2 * proxy.Settings.RetryInterval));
            proxy.Routing.OnBatchFailed(inflight, now);
            proxy.Routing.Finder.OnTimeout(inflight.Target);
            Retry(inflight);
        }
    }

    public void OnRefused(InflightBatch inflight, RefusalReason reason, ReplyBatch batch, TimeSpan now)
    {
        var queue = inflight.Queue;
        switch (reason)
        {
            case RefusalReason.NotLeader or RefusalReason.StorageStalled or RefusalReason.Halted:
                proxy.Routing.OnBatchFailed(inflight, now);
                var isBypassed = queues.BypassLocalReplica(inflight, now + proxy.Settings.RetryInterval);
                if (!proxy.Routing.Finder.OnNotLeader(inflight.Target, batch.Leader) || isBypassed)
                    queue.Pause(now, MinLeaderSearchDelay(inflight, batch, now), MaxLeaderSearchDelay);
                break;
            case RefusalReason.Transferring when batch.Leader is { } next && next != inflight.Target:
                if (!proxy.Routing.Finder.OnNotLeader(inflight.Target, next))
                    queue.Pause(now, TimeSpan.Zero, MaxLeaderSearchDelay);
                break;
            default:
                queue.Pause(now, AtMost(batch.RetryAfter, proxy.Settings.RequestTimeout));
                break;
        }
    }

    /// <summary>
    /// Handles the loss of the connection to a node. If it was the leader, it has most likely died, so requests in flight to it are retried
    /// elsewhere without waiting for their timeout. If it is still alive, sessions prevent duplicate execution.
    /// </summary>
    public void OnConnectionLost(string node)
    {
        if (node == proxy.Routing.LocalAddress)
            return;
        proxy.Routing.OnConnectionLost(node, proxy.Now);
        foreach (var queue in queues.All)
            Retry(queue, inflight => inflight.Target == node);
        if (node != proxy.Routing.Finder.Target)
            return;
        proxy.Routing.Finder.OnTimeout(node);
        foreach (var queue in queues.All)
            queue.Resume();
    }

    /// <summary>
    /// Handles the leader of a later term. Waiting requests are sent to it immediately, and so are requests in flight to other nodes, which
    /// may be dead. Sessions prevent duplicate execution.
    /// </summary>
    public void OnLeaderKnown(LeaderKnown known)
    {
        if (!proxy.Routing.OnLeaderKnown(known))
            return;
        foreach (var queue in queues.All)
        {
            queue.Resume();
            Retry(queue, inflight =>
                inflight.Target != known.Leader && (queue == queues.Commands || inflight.Target != proxy.Routing.LocalAddress));
        }
    }

    /// <summary>Keeps to the node's budget during a group's first election, which shows when another node knows no leader either.</summary>
    private TimeSpan MinLeaderSearchDelay(InflightBatch inflight, ReplyBatch batch, TimeSpan now)
    {
        var delay = AtMost(batch.RetryAfter, proxy.Settings.RetryInterval);
        var isElecting = proxy.Routing.AwaitsFirstLeader && batch is { Leader: null, Fault: null }
            && inflight.Target != proxy.Routing.LocalAddress;
        return isElecting ? proxy.Budget.Reserve(now, delay, limit: proxy.Settings.RequestTimeout / 2) : delay;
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
                queues.Enqueue(request);
        }
    }

    private static TimeSpan AtMost(TimeSpan time, TimeSpan max) => time < max ? time : max;
}
