using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions.Keys;
using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Sends a caller's message to its aggregate's shard. Without a route, the message waits until its deadline.</summary>
internal sealed class RequestRouter(
    IActorContext actor, ActorTimers timers, RegionSettings settings, EntityMessageExtractor extractor, RoutingTable routes,
    PendingRequestBuffer waiting, PlanFollower follower)
{
    private readonly CommitWait _commitWait = new(actor.System.Scheduler, settings.Transactions.CommitWait);
    private long _requestCount;

    // The due time of the timer that expires buffered requests; null if it is not set.
    private TimeSpan? _expiryDue;

    public enum Signal
    {
        /// <summary>Signals that a buffered request has reached its deadline.</summary>
        Overdue,
    }

    /// <summary>The trace context of the current message; default if tracing is off.</summary>
    public ActivityContext Span { get; set; }

    private TimeSpan Now => actor.System.Scheduler.MonotonicClock;

    private RegionPlan Plan => routes.Plan;

    private SiteView Site => follower.Site;

    /// <summary>The completion for the sender of the current message; null if there is no sender.</summary>
    private RequestCompletion? SenderCompletion => ProxyApi.CallerFor(actor.Sender, actor);

    public void Route(object message)
    {
        string id;
        object? payload;
        try
        {
            payload = extractor.Read(message, out id);
        }
        catch (Exception thrown)
        {
            Reject(
                SenderCompletion,
                SmrRejection.NotHandled,
                $"The extractor of the region \"{settings.Name}\" threw an exception for {message.GetType()}: {thrown.Message}");
            return;
        }

        if (payload is null)
        {
            if (AggregateIdRules.Excess(id) is { } excess)
                Reject(SenderCompletion, SmrRejection.TooLarge, excess);
            else
                Reject(SenderCompletion, SmrRejection.NotHandled, DescribeUnaddressed(message, id));
            return;
        }

        var caller = SenderCompletion;
        if (Identifiers.Problem(id, "aggregate id") is { } problem)
            Reject(caller, SmrRejection.NotSerializable, problem);
        else if (KeyedCall.Prepare(actor.System, settings.Name, ref payload, ref caller) is { } rejected)
            Reject(caller, rejected.Rejection, rejected.Detail!);
        else
            Route(Slices.Of(id), payload, caller, isUnordered: false);
    }

    public void Route(int slice, object payload, RequestCompletion? completion, bool isUnordered)
    {
        var now = Now;
        var request = new RoutedRequest(actor.Self, isUnordered ? completion : _commitWait.For(payload, completion))
        {
            Number = ++_requestCount,
            Slice = slice,
            IsUnordered = isUnordered,
            Message = payload,
            Deadline = now + settings.Group.RequestTimeout,
            Span = Span
        };
        if (routes.TrySendNew(request, now))
            return;
        if (NeedsPrimary(request))
        {
            RejectAsNotPrimary(request);
            return;
        }

        if (waiting.Count >= settings.Group.MaxPendingRequests)
        {
            var what = Plan.IsFounded ? "aggregates that are moving" : "the region to start";
            Reject(
                request,
                SmrRejection.Overloaded,
                $"{waiting.Count} requests are already waiting for {what}; see group.max-pending-requests.",
                settings.Group.RetryInterval);
            return;
        }

        waiting.Add(request);
        ScheduleExpiry();
    }

    public void ScheduleExpiry()
    {
        if (waiting.NextDue is not { } due || _expiryDue <= due)
            return;
        _expiryDue = due;
        timers.StartSingleTimer(Signal.Overdue, due - Now);
    }

    public void RejectOverdue(Func<RoutedRequest, string> reasonOf)
    {
        var now = Now;
        foreach (var request in waiting.RemoveWhere(request => request.Deadline <= now))
            Reject(request, SmrRejection.Unavailable, reasonOf(request));
        _expiryDue = null;
        ScheduleExpiry();
    }

    public void OnSiteRoleChanged()
    {
        foreach (var request in waiting.RemoveWhere(NeedsPrimary))
            RejectAsNotPrimary(request);
    }

    public void Stop()
    {
        foreach (var request in waiting.RemoveWhere(static _ => true))
            Reject(request, SmrRejection.Unavailable, "The region has stopped on this node.");
    }

    private string DescribeUnaddressed(object message, string id)
    {
        if (id.Length == 0 && EntityMessageExtractor.HasEnvelope(message))
            return $"The aggregate id in the ShardingEnvelope for the region \"{settings.Name}\" is null or empty. Name the aggregate.";
        var what = id.Length == 0 ? "names no aggregate, because its id is null or empty" : "has no content";
        return $"{message.GetType()} {what}, according to the extractor of the region \"{settings.Name}\". "
            + "Send a ShardingEnvelope, or handle the type in the extractor.";
    }

    /// <summary>Returns true if this site would reject a request, so that it need not wait for its shard.</summary>
    private bool NeedsPrimary(RoutedRequest request) => Site.Role is SiteRole.Halted
        || (Site.Role is SiteRole.Standby or SiteRole.Promoting && request.Message switch
        {
            SmrQuery query => query.Consistency != ReadConsistency.Local,
            SmrBoundedQuery query => query.Bound.Age is not null,
            AggregateMessage => settings.Group.Read != ReadConsistency.Local,
            _ => true,
        });

    private void RejectAsNotPrimary(RoutedRequest request) => Reject(
        request,
        SmrRejection.NotPrimary,
        $"The region \"{settings.Name}\" cannot take the request here, because this site is not the primary: its role is {Site.Role}. "
        + $"Send the request to the site \"{Site.Primary}\".");

    private void Reject(RequestCompletion? completion, SmrRejection reason, string detail, TimeSpan retryAfter = default)
    {
        if (completion is null or RoutedRequest { HasCaller: false })
            actor.System.EventStream.Publish(new Event.UnhandledMessage(detail, actor.System.DeadLetters, actor.Self));
        else
            completion.Answer(Results.Rejected(reason, detail, leader: null, retryAfter));
    }
}
