using System.Buffers.Binary;
using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Clients;

/// <content>Handles replies from replicas, and their consequences for requests, the session and the search for the leader.</content>
internal sealed partial class GroupProxy
{
    // Null if the group needs no site lease.
    private readonly SiteLease? _lease;

    // Set while the proxy's session is being opened.
    private PendingRequest? _opening;

    private void OnReplies(ReplyBatch batch)
    {
        _routing.UpdateLeaderName(batch.LeaderName);
        _description.UpdateFormatVersion(batch.PayloadFormat);
        var now = Now;

        foreach (var id in batch.Deferred)
        {
            // Later commands continue in a new session. Only a repeated notification counts, which bounds the rate of new sessions.
            if (_inflight.FindDeferred(id) is { } deferred && _commands.BlocksLockHolder(deferred))
                _session.Abandon();
            if (_inflight.Defer(id) is not { IsAbandoned: false } waiting)
                continue;
            waiting.Deadline = now + ReplyTimeoutOf(waiting.Queue);
            waiting.Queue.OnReply();
        }

        // Refusals affect routing once per batch, after all its replies have been processed.
        var refused = new List<(InflightBatch Flight, RefusalReason Reason)>();
        foreach (var received in batch.Replies)
        {
            var reply = received;
            if (_inflight.TakeAttempt(reply.Id) is not { } attempt)
                continue;
            var inflight = attempt.Batch;
            var isWithheld = _lease is { IsHeld: false } && Withhold(attempt.Request, ref reply);
            OnReply(attempt.Request, reply, isWithheld ? batch with { Fault = SiteLease.Missing } : batch);
            if (inflight.IsAbandoned)
                continue;
            inflight.Deadline = now + ReplyTimeoutOf(inflight.Queue);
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
            OnRefused(inflight, reason, batch, now);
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

    private void OnReply(PendingRequest request, in Reply reply, ReplyBatch batch)
    {
        if (reply.Kind == ReplyKind.OutsideWindow)
            _description.RefreshIfDue(Now);
        switch (RetryDecision.Decide(request, reply, batch, Decode, out var result))
        {
            case NextStep.Finish:
                if (request == _opening)
                    _session.Origin = batch.Origin;
                Finish(request, result);
                return;
            case NextStep.RetryInNewSession:
                if (request.SessionId == _session.Id)
                    _session.Abandon();
                if (!request.IsQueued)
                    request.DetachFromSession();
                break;
        }

        if (request.IsQueued || request.IsInFlight)
            return;

        // The site may have stopped being the primary since the request was accepted.
        var kind = request.Kind == RequestKind.Query ? MessageKind.Query : MessageKind.Command;
        if (!request.InDoubt && _siteGate.RefusalOf(request, kind) is { } refusal)
            Reject(request, SmrRejection.NotPrimary, refusal);
        else
            QueueOf(request).Enqueue(request);
    }

    private void Measure(PendingRequest request, in SmrResult<object?> result)
    {
        _metrics.Pending = _pending.Count;
        SmrTracing.EndRequest(request.Activity, result.Outcome, result.Index);
        if (request.Kind != RequestKind.Opening)
            _metrics.RequestCompleted(request.Kind == RequestKind.Query, result.Outcome, result.Rejection, PreciseNow - request.ArrivedAt);
    }

    private object? Decode(ReadOnlyMemory<byte> payload, Type? expected) =>
        UserPayload.DecodeReply(Context.System.Serialization, payload, expected);

    private void OnServed(InflightBatch inflight, ReplyBatch batch, TimeSpan now)
    {
        inflight.Queue.OnServed();
        if (inflight.Queue == _commands)
        {
            if (_routing.Finder.Confirm(inflight.Target))
                _description.RefreshIfDue(now);
            else
                _routing.PollMembers(inflight.Target, now);
        }
        else if (batch.Leader is { } leader)
        {
            _routing.Finder.OnLeaderHint(leader);
        }
    }

    private void OnRefused(InflightBatch inflight, RefusalReason reason, ReplyBatch batch, TimeSpan now)
    {
        var queue = inflight.Queue;
        switch (reason)
        {
            case RefusalReason.NotLeader or RefusalReason.StorageStalled or RefusalReason.Halted:
                _routing.OnBatchFailed(inflight, now);
                var isBypassed = BypassLocalReplica(inflight, now + _settings.RetryInterval);
                if (!_routing.Finder.OnNotLeader(inflight.Target, batch.Leader) || isBypassed)
                    queue.Pause(now, AtMost(batch.RetryAfter, _settings.RetryInterval), MaxLeaderSearchDelay);
                break;
            case RefusalReason.Transferring when batch.Leader is { } next && next != inflight.Target:
                if (!_routing.Finder.OnNotLeader(inflight.Target, next))
                    queue.Pause(now, TimeSpan.Zero, MaxLeaderSearchDelay);
                break;
            default:
                queue.Pause(now, AtMost(batch.RetryAfter, _settings.RequestTimeout));
                break;
        }
    }

    // A refused proxy is notified when there is a leader. Retrying only covers the loss of that notification.
    private TimeSpan MaxLeaderSearchDelay => 2 * _settings.Raft.HeartbeatInterval;

    /// <summary>
    /// Handles the leader of a later term. Waiting requests are sent to it immediately, and so are requests in flight to other nodes, which
    /// may be dead. Sessions prevent duplicate execution.
    /// </summary>
    private void OnLeaderKnown(LeaderKnown known)
    {
        if (!_routing.OnLeaderKnown(known))
            return;
        foreach (var queue in _queues)
        {
            queue.Resume();
            Retry(queue, inflight => inflight.Target != known.Leader && (queue == _commands || inflight.Target != _routing.LocalAddress));
        }
    }

    /// <summary>
    /// Makes queries bypass the local replica for a while after it has failed to serve one. This is per queue, because a replica without a
    /// leader can still serve queries that need none.
    /// </summary>
    private bool BypassLocalReplica(InflightBatch inflight, TimeSpan until)
    {
        if (inflight.Queue == _commands || inflight.Target != _routing.LocalAddress)
            return false;
        inflight.Queue.BypassLocalUntil = until;
        while (inflight.Queue == _immediateQueries && _immediateQueries.HasWork)
            _boundedQueries.Enqueue(_immediateQueries.TakeNext());
        return true;
    }

    private static TimeSpan AtMost(TimeSpan time, TimeSpan max) => time < max ? time : max;

    private void OnDescribed(GroupDescription description)
    {
        if (description.Group != _settings.Name || !_shardName.Admits(description, Sender))
            return;
        if (_routing.OnDescribed(description, Sender, Now))
            _description.Refresh(Now);
        if (description.WindowCommands > 0)
            _session.Limit(description.WindowCommands);
        if (!_description.Update(description))
        {
            foreach (var request in _undescribed)
                request.Fault = description.Fault;
            return;
        }

        while (_undescribed.TryDequeue(out var request))
        {
            if (!request.IsAnswered)
                Prepare(request);
        }
    }

    private void OpenSession(TimeSpan now)
    {
        _opening = new PendingRequest(++_lastArrival, now + _settings.RequestTimeout, message: null, MessageKind.Command,
            caller: null)
        { Kind = RequestKind.Opening };
        _pending.Add(_opening);
        _commands.Enqueue(_opening);
    }

    private void OnOpeningEnded(in SmrResult<object?> result)
    {
        _opening = null;
        if (result.IsDone && result.Index > 0)
        {
            _session.Open(result.Index);
            return;
        }

        // The group refused to open a session, which also fails all commands that wait for it.
        foreach (var request in _commands.TakeUnnumbered())
        {
            Finish(request, result.IsDone
                ? Results.Rejected(SmrRejection.Unavailable, "The group opened a session but returned no session id.", _routing.LeaderName)
                : result);
        }
    }

    private void CloseSession()
    {
        if (!_session.IsOpen || _routing.Finder.Target is not { } target || _routing.Replicas.At(target) is not { } replica)
            return;
        var id = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(id, _session.Id);
        var request = new Request(_inflight.NextId(), EntryKind.CloseSession, id) { SessionOrigin = _session.Origin };
        replica.Tell(new CommandBatch([request]), ActorRefs.NoSender);
    }
}
