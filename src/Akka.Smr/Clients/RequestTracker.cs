using System.Diagnostics;
using Akka.Smr.Observability;

namespace Akka.Smr.Clients;

/// <summary>
/// Tracks a proxy's requests from their arrival to their completion, including the proxy's own request to open a session.
/// </summary>
internal sealed class RequestTracker(ProxyContext proxy, CommandQueue commands)
{
    private long _lastArrival;

    public PendingTable Pending { get; } = new(proxy.Settings.MaxPendingRequests, proxy.Settings.MaxPendingBytes, proxy.Memory);

    /// <summary>The request that opens the proxy's session, while there is one.</summary>
    public PendingRequest? Opening { get; private set; }

    public long NextArrival() => ++_lastArrival;

    public void Add(PendingRequest request, in ActivityContext callersSpan)
    {
        request.Activity = SmrTracing.StartRequest(proxy.Settings.Name, request.Intent == MessageKind.Query, callersSpan);
        request.ArrivedAt = proxy.PreciseNow;
        Pending.Add(request);
        proxy.Metrics.Pending = Pending.Count;
    }

    public void OpenSessionIfNeeded(TimeSpan now)
    {
        if (!commands.NeedsSession || Opening is not null)
            return;
        Opening = new PendingRequest(NextArrival(), now + proxy.Settings.RequestTimeout, message: null, MessageKind.Command, caller: null)
        {
            Kind = RequestKind.Opening,
        };
        Pending.Add(Opening);
        commands.Enqueue(Opening);
    }

    /// <summary>Completes a request exactly once and releases its resources.</summary>
    public void Finish(PendingRequest request, in SmrResult<object?> result)
    {
        if (!Pending.Remove(request))
            return;
        Measure(request, result);
        proxy.Inflight.RemoveAttemptsOf(request);
        if (request.Fetch is { } fetch)
            proxy.Actor.Stop(fetch);
        if (request.Kind == RequestKind.OwnSession)
            proxy.Session.Settle(request.SessionId, request.Sequence);
        LeaveLane(request);
        request.MarkAnswered();
        if (request == Opening)
            OnOpeningEnded(result);
        else
            request.Caller?.Answer(proxy.ShardName.Explain(result));
    }

    /// <summary>Ends a request's part in the order of commands, if it has one.</summary>
    public void LeaveLane(PendingRequest request)
    {
        commands.OnLeavingLane(request);
        proxy.Order.Remove(request);
    }

    public void Reject(PendingRequest request, SmrRejection reason, string detail) =>
        Finish(request, Results.Rejected(reason, detail, proxy.Routing.LeaderName));

    /// <summary>Rejects a request that was never added.</summary>
    public void Refuse(RequestCompletion? caller, SmrRejection reason, string detail, TimeSpan retryAfter = default)
    {
        proxy.Metrics.RequestCompleted(isQuery: false, SmrOutcome.Rejected, reason, TimeSpan.Zero);
        caller?.Answer(Results.Rejected(reason, detail, proxy.Routing.LeaderName, retryAfter));
    }

    public void Expire(TimeSpan now)
    {
        while (Pending.Due(now) is { } request)
        {
            // Commands that wait for a session have their own deadlines. Another attempt to open it follows while any remain.
            if (request == Opening)
                Opening = null;
            else if (request is { Kind: RequestKind.OwnSession or RequestKind.CallersSession, WasSent: false })
                request.Fault = Opening?.Fault ?? request.Fault;
            if (request.Kind != RequestKind.Query)
                proxy.Shedder.OnLimitReached(now);
            if (request is { Kind: not RequestKind.Query, InDoubt: true } && commands.Count > CommandWindow.InitialLimit)
                HoldBacklog(now);
            if (!request.WasSent)
                request.LacksSiteLease = Opening?.LacksSiteLease == true || proxy.Lease is { IsHeld: false };
            Finish(request, RetryDecision.TimedOut(
                request, proxy.Routing.Finder.IsConfirmed, proxy.Routing.LeaderName, proxy.Settings.RetryInterval));
        }
    }

    /// <summary>
    /// Rejects the commands of a backlog that would get no reply before their deadline. Their outcome would be unknown, and each would make
    /// room for the next while the group still has to run it. The whole backlog would thus enter the log, ahead of other nodes' requests.
    /// </summary>
    public void RejectLate(TimeSpan now)
    {
        var margin = TimeSpan.FromTicks(Math.Min(2 * proxy.Window.Latency.Ticks, proxy.Settings.RequestTimeout.Ticks / 4));
        while (commands.Oldest is { WasSent: false, Kind: not RequestKind.Opening } request && request.Deadline - now < margin)
        {
            proxy.Shedder.OnLimitReached(now);
            Finish(request, RetryDecision.TimedOut(request, hasLeader: true, proxy.Routing.LeaderName, proxy.Settings.RetryInterval));
        }
    }

    /// <summary>The group may still have to run a command that has timed out, so the next ones must not take its place at once.</summary>
    private void HoldBacklog(TimeSpan now)
    {
        proxy.Window.OnTimedOut();
        commands.Pause(now, atLeast: CommandWindow.MaxWait, atMost: CommandWindow.MaxWait);
    }

    private void OnOpeningEnded(in SmrResult<object?> result)
    {
        Opening = null;
        if (result.IsDone && result.Index > 0)
        {
            proxy.Session.Open(result.Index);
            return;
        }

        // The group refused to open a session, which also fails all commands that wait for it.
        foreach (var request in commands.TakeUnnumbered())
        {
            Finish(request, result.IsDone
                ? Results.Rejected(
                    SmrRejection.Unavailable, "The group opened a session but returned no session id.", proxy.Routing.LeaderName)
                : result);
        }
    }

    private void Measure(PendingRequest request, in SmrResult<object?> result)
    {
        proxy.Metrics.Pending = Pending.Count;
        SmrTracing.EndRequest(request.Activity, result.Outcome, result.Index);
        if (request.Kind != RequestKind.Opening)
        {
            proxy.Metrics.RequestCompleted(
                request.Kind == RequestKind.Query, result.Outcome, result.Rejection, proxy.PreciseNow - request.ArrivedAt);
        }
    }
}
