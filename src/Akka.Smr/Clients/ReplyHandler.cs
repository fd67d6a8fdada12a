using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Clients;

/// <summary>Handles replies from replicas, and their consequences for requests, the session and the search for the leader.</summary>
internal sealed class ReplyHandler(ProxyContext proxy, RequestTracker tracker, ProxyQueues queues, BatchRetries retries)
{
    private readonly Func<ReadOnlyMemory<byte>, Type?, object?> _decode =
        (payload, expected) => UserPayload.DecodeReply(proxy.Serialization, payload, expected);

    public void OnReplies(ReplyBatch batch)
    {
        proxy.Seen.Observe(batch.SeenStamp);
        proxy.Routing.UpdateLeaderName(batch.LeaderName);
        var now = proxy.Now;

        foreach (var id in batch.Deferred)
        {
            // Later commands continue in a new session. Only a repeated notification counts, which bounds the rate of new sessions.
            if (proxy.Inflight.FindDeferred(id) is { } deferred && queues.Commands.BlocksLockHolder(deferred))
                proxy.Session.Abandon();
            if (proxy.Inflight.Defer(id) is not { IsAbandoned: false } waiting)
                continue;
            waiting.Deadline = now + queues.ReplyTimeoutOf(waiting.Queue);
            waiting.Queue.OnReply();
            if (waiting.Queue == queues.Commands)
                MeasureIfAnswered(waiting);
        }

        // Refusals affect routing once per batch, after all its replies have been processed.
        var refused = new List<(InflightBatch Flight, RefusalReason Reason)>();
        var servedCommands = 0;
        foreach (var received in batch.Replies)
        {
            var reply = received;
            if (proxy.Inflight.TakeAttempt(reply.Id) is not { } attempt)
                continue;
            var inflight = attempt.Batch;
            var isWithheld = proxy.Lease is { IsHeld: false } && Withhold(attempt.Request, ref reply);
            OnReply(
                attempt.Request, reply, isWithheld ? batch with { Fault = SiteLease.Missing, FaultCode = ReasonCode.NoSiteLease } : batch);
            if (inflight.Queue == queues.Commands && reply.Kind is not (ReplyKind.Refused or ReplyKind.Unknown or ReplyKind.OutOfOrder))
            {
                servedCommands++;
                MeasureIfAnswered(inflight);
            }

            if (inflight.IsAbandoned)
                continue;
            inflight.Deadline = now + queues.ReplyTimeoutOf(inflight.Queue);
            inflight.Queue.OnReply();
            if (reply.Kind is ReplyKind.Refused or ReplyKind.Unknown)
            {
                if (refused.Count == 0 || refused[^1].Flight != inflight)
                    refused.Add((inflight, reply.Kind == ReplyKind.Refused ? reply.Reason : RefusalReason.NotLeader));
            }
            else if (reply.Kind != ReplyKind.Invalid)
            {
                OnServed(inflight, batch, now);
            }
        }

        foreach (var (inflight, reason) in refused)
            retries.OnRefused(inflight, reason, batch, now);
        if (servedCommands == 0)
            return;
        proxy.Shedder.OnServed(now, servedCommands, (proxy.PreciseNow - queues.Commands.Oldest?.ArrivedAt) ?? TimeSpan.Zero);
        tracker.RejectLate(now);
    }

    public void OnFetched(ReplyFetched fetched)
    {
        fetched.Request.Fetch = null;
        if (!fetched.Request.IsAnswered)
            OnReply(fetched.Request, fetched.Reply, fetched.Batch);
    }

    /// <summary>
    /// Replaces a result that needs the site's lease. The replica has checked its own lease, but the reply may have been delayed since, or
    /// this process may have been paused. A command's retry gets the recorded result once the lease is back.
    /// </summary>
    private static bool Withhold(PendingRequest request, ref Reply reply)
    {
        var isQuery = request.Kind == RequestKind.Query;
        if (reply.Kind is not (ReplyKind.Done or ReplyKind.Failed or ReplyKind.ReplyTooLarge or ReplyKind.ReplyForgotten
                or ReplyKind.KeyRecord)
            || (isQuery && request.MayBeStale))
        {
            return false;
        }

        reply = new Reply(reply.Id, isQuery ? ReplyKind.Refused : ReplyKind.Unknown, reply.At, RefusalReason.Halted, default);
        return true;
    }

    /// <summary>A deferred command counts as answered, because other requests do not wait for its handler or its lock.</summary>
    private void MeasureIfAnswered(InflightBatch commands)
    {
        if (commands.Unanswered > commands.Deferred || commands.SentAt is not { } sentAt)
            return;
        commands.SentAt = null;
        proxy.Window.OnAnswered(proxy.PreciseNow, proxy.PreciseNow - sentAt, commands.SentAmong);
    }

    private void OnReply(PendingRequest request, in Reply reply, ReplyBatch batch)
    {
        if (reply.Parts is not null)
        {
            request.MarkPossiblyLogged();
            ReplyFetch.Start(proxy.Actor, request, reply, batch, proxy.Settings.RetryInterval);
            return;
        }

        if (reply.Kind == ReplyKind.OutsideWindow)
            proxy.Description.RefreshIfDue(proxy.Now);
        if (reply.ReadEpoch() is { } epoch)
            proxy.Order.Epoch = epoch;
        switch (RetryDecision.Decide(request, reply, batch, _decode, out var result))
        {
            case NextStep.Finish:
                if (request == tracker.Opening)
                    proxy.Session.RootId = batch.RootId;
                tracker.Finish(request, result);
                return;
            case NextStep.RetryInNewSession:
                if (request.SessionId == proxy.Session.Id)
                    proxy.Session.Abandon();
                if (!request.IsQueued)
                    request.DetachFromSession();
                break;
        }

        if (request.IsQueued || request.IsInFlight)
            return;

        // The site may have stopped being the primary since the request was accepted.
        var kind = request.Kind == RequestKind.Query ? MessageKind.Query : MessageKind.Command;
        if (!request.InDoubt && proxy.SiteGate.RefusalOf(request, kind) is { } refusal)
            tracker.Reject(request, SmrRejection.NotPrimary, refusal);
        else
            queues.Enqueue(request);
    }

    private void OnServed(InflightBatch inflight, ReplyBatch batch, TimeSpan now)
    {
        inflight.Queue.OnServed();
        if (inflight.Queue == queues.Commands)
        {
            if (proxy.Routing.Finder.Confirm(inflight.Target))
                proxy.Description.RefreshIfDue(now);
            else
                proxy.Routing.PollMembers(inflight.Target, now);
        }
        else if (batch.Leader is { } leader)
        {
            proxy.Routing.Finder.OnLeaderHint(leader);
        }
    }
}
