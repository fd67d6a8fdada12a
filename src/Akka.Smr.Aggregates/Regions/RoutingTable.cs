using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Maps each slice to the shard to which this node sends its requests. It follows the plan and is corrected by the shards' redirects, which
/// arrive sooner.
/// </summary>
/// <remarks>
/// A route never changes while requests may be in flight, because later requests would overtake redirected ones. Instead, the slice's
/// requests are buffered and the old shard is sent <see cref="GetSliceOwner"/>. The route changes once the shard has replied and all
/// earlier requests are completed or redirected. <c>tests/spec/routes.qnt</c> specifies this.
/// </remarks>
internal sealed class RoutingTable(
    IActorRef region, ActorTimers timers, RegionGroups groups, PlanWatch watch, PendingRequestBuffer waiting, BootstrapRecorder recorder)
{
    // A batch takes a few writes, and so do this many lookups. Only a longer batch is worth a timer, which is slower than a write.
    private const int ImmediateLookups = 4;
    private static readonly TimeSpan BackoffStep = TimeSpan.FromMilliseconds(5);

    private const int ImmediateRedirects = 2;

    private readonly Route[] _routes = new Route[Slices.Count];
    private readonly Dictionary<int, IActorRef> _shards = [];
    private readonly OpenRequests _open = new();
    private readonly StartingSubscribers _subscribers = new(region);

    // The index of each shard's last reply to a lookup.
    private readonly Dictionary<int, long> _lookedUpAt = [];
    private readonly GroupSettings _settings = groups.Settings.Group;

    /// <summary>This node's copy of the plan.</summary>
    public RegionPlan Plan { get; private set; } = new();

    /// <summary>The actor's own copy of the node's hold. A change during a pass over the waiting requests would reorder them.</summary>
    public PurgedIdHold PurgedIds { get; private set; } = PurgedIdHold.None;

    public IActorRef ShardOf(int number)
    {
        if (!_shards.TryGetValue(number, out var shard))
            _shards.Add(number, shard = groups.Connect(number, Plan.AddressesOf(number)));
        return shard;
    }

    /// <summary>Like <see cref="TrySend"/>, but first sends the slice's waiting requests if their obstacle has just ended.</summary>
    public bool TrySendNew(RoutedRequest request, TimeSpan now)
    {
        if (waiting.HasAnyFor(request.Slice) && _routes[request.Slice] is { Shard: > 0, IsResolving: false } route && watch.MayRoute
            && recorder.IsRecorded(route.Shard))
            SendWaiting(now);
        return TrySend(request, now);
    }

    /// <summary>Sends a request to its shard. Returns false if the request must wait.</summary>
    private bool TrySend(RoutedRequest request, TimeSpan now)
    {
        ref var route = ref _routes[request.Slice];
        if (route.Shard == 0 || (route.IsResolving && !request.IsUnordered) || !watch.MayRoute)
            return false;
        if ((Plan.AwaitsErasures && !RestoreGate.Admits(request.Message)) || PurgedIds.Holds(request.Message, Plan))
            return false;
        if (!recorder.IsRecorded(route.Shard))
        {
            recorder.Record(route.Shard, now);
            return false;
        }

        var shard = ShardOf(route.Shard);
        if (MustFollowSubscribers(request) && !_subscribers.AreSubscribedTo(route.Shard))
            return false;

        route.UsedUntil = now + _settings.RequestTimeout;
        if (!_open.HasAnyFor(request.Slice))
            route.Index = _lookedUpAt.GetValueOrDefault(route.Shard);
        request.EnterRoute(route.Index, _open);
        shard.Submit(request.Message, request.Intent, request, request.Span);
        return true;
    }

    public void OnSubscriber(StartingSubscribers.IMessage message, TimeSpan now)
    {
        _subscribers.Handle(message);
        SendWaiting(now);
    }

    public void ApplyHold(PurgedIdHold hold, TimeSpan now)
    {
        PurgedIds = hold;
        SendWaiting(now);
    }

    /// <summary>Applies a newer plan.</summary>
    public void ApplyPlan(RegionPlan plan, TimeSpan now)
    {
        var before = Plan;
        Plan = plan;
        recorder.ApplyPlan(plan);
        foreach (var (number, shard) in _shards)
        {
            var addresses = plan.AddressesOf(number);
            if (!addresses.SequenceEqual(before.AddressesOf(number)))
                shard.UpdateMembers(addresses);
        }

        for (var slice = 0; slice < plan.Slices.Count; slice++)
        {
            ref var route = ref _routes[slice];
            if (route.Shard == plan.Slices[slice] || route.IsResolving || IsAheadOfPlan(slice))
                continue;
            if (now < route.UsedUntil || _open.HasAnyFor(slice))
                LookUpOwner(new OwnerLookup(slice, 0));
            else
                route.Shard = plan.Slices[slice];
        }

        SendWaiting(now);
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed, TimeSpan now)
    {
        var redirect = completed.Result.Value as WrongShard;
        if (completed.About is RoutedRequest request)
            OnRedirect(request, redirect!, now);
        else if (completed.About is OwnerLookup lookup)
            OnReply(lookup, redirect?.Shard ?? Plan.Slices[lookup.Slice], completed.Result.Index, now);
        else if (completed.About is BootstrapRecorder.Step step && recorder.OnReply(step, completed.Result, now))
            SendWaiting(now);
        return completed.About is RoutedRequest or OwnerLookup or BootstrapRecorder.Step;
    }

    /// <summary>Returns the reason why a request waits, if its shard has not confirmed a subscription; otherwise null.</summary>
    public string? UnsubscribedShardOf(RoutedRequest request) =>
        _routes[request.Slice].Shard is > 0 and var shard && _subscribers.Awaits(shard)
            ? $"Shard {shard} of the region \"{groups.Settings.Name}\" does not answer. Check that it has a majority of its members."
            : null;

    /// <summary>Returns the reason why a request waits, if its shard's bootstrap is not recorded; otherwise null.</summary>
    public string? UnrecordedShardOf(RoutedRequest request) => _routes[request.Slice].Shard is var shard && recorder.IsRecorded(shard)
        ? null
        : $"Shard {shard} of the region \"{groups.Settings.Name}\" has not been bootstrapped, or the plan has not recorded that yet. Check "
            + $"that all its members are running ({string.Join(", ", Plan.Find(shard)!.Members)}), and that group 0 has a majority.";

    /// <summary>Asks the slice's current shard for the owner of the slice.</summary>
    public void LookUpOwner(OwnerLookup lookup)
    {
        ref var route = ref _routes[lookup.Slice];
        route.IsResolving = true;
        ShardOf(route.Shard).Submit(new GetSliceOwner(lookup.Slice), MessageKind.Command, new ActorCompletion(region, lookup));
    }

    /// <summary>Sends a query to the shard that may have its slice, or rejects it at its deadline.</summary>
    public void Resend(RedirectedQuery redirected, TimeSpan now)
    {
        var (request, shard) = redirected;
        if (now < request.Deadline)
        {
            ShardOf(shard).Submit(request.Message, MessageKind.None, request, request.Span);
            return;
        }

        request.Answer(Results.Rejected(
            SmrRejection.Unavailable,
            $"The aggregate was moving to another shard of the region \"{groups.Settings.Name}\" when this site last received a cut. "
            + "Try again later, and check the standby's lag."));
    }

    /// <summary>A read through the leader stays after the commands. The others must not need a leader.</summary>
    private static bool MustFollowSubscribers(RoutedRequest request) =>
        request.Message is not (SmrQuery { Consistency: ReadConsistency.Local } or SmrBoundedQuery);

    private bool IsAheadOfPlan(int slice) =>
        Plan.Handovers.Any(handover => handover.To == _routes[slice].Shard && handover.From == Plan.Slices[slice]);

    private void OnRedirect(RoutedRequest request, WrongShard redirect, TimeSpan now)
    {
        request.IsUnordered = false;
        request.LeaveRoute();
        if (redirect.IsLocked)
        {
            LockedQuery.Rewrite(request, _settings.Read);
            if (!TrySend(request, now))
                waiting.Add(request);
            return;
        }

        if (redirect.IsQuery && !groups.Site.TakesCommands)
        {
            FollowRedirect(request, redirect, now);
            return;
        }

        // A lagging replica would return the same redirect again.
        if (redirect.IsQuery)
            request.Message = EntityMessageExtractor.AsLinearizable(request.Message);
        waiting.Add(request);
        if (!_routes[request.Slice].IsResolving)
            LookUpOwner(new OwnerLookup(request.Slice, 0));
    }

    private void OnReply(OwnerLookup lookup, int shard, long index, TimeSpan now)
    {
        ref var route = ref _routes[lookup.Slice];
        if (index > 0)
            _lookedUpAt[route.Shard] = index;
        var isFound = shard > 0 && Plan.Find(shard) is not null;
        if ((isFound || !waiting.HasAnyFor(lookup.Slice)) && !_open.HasAnyFor(lookup.Slice))
        {
            (route.Shard, route.IsResolving) = (isFound ? shard : Plan.Slices[lookup.Slice], false);
            SendWaiting(now);
            return;
        }

        // The shard is newer than this node's plan.
        if (shard > 0 && !isFound)
            watch.Refresh(Plan);
        var next = lookup with { Attempts = lookup.Attempts + 1 };
        if (next.Attempts < ImmediateLookups)
            LookUpOwner(next);
        else
            timers.StartSingleTimer(
                next,
                next,
                TimeSpan.FromTicks(Math.Min(BackoffStep.Ticks * (1 + next.Attempts - ImmediateLookups), _settings.RetryInterval.Ticks)));
    }

    private void SendWaiting(TimeSpan now) => waiting.RemoveWhere(request => now < request.Deadline && TrySend(request, now));

    /// <summary>
    /// Follows the redirect of a query at a site that takes no commands, where no shard can confirm a slice's owner. Such queries have no
    /// order to keep, so each finds its own way.
    /// </summary>
    private void FollowRedirect(RoutedRequest request, WrongShard redirect, TimeSpan now)
    {
        // A slice that has left its source may have arrived at the target. The replicas of the two also apply a cut at different times.
        var attempts = ++request.Redirects;
        var target = Plan.Handovers.FirstOrDefault(handover => handover.Slices.Contains(request.Slice))?.To;
        var shard = redirect.Shard > 0 ? redirect.Shard
            : attempts % 2 == 1 && target is { } to && MayExist(to) ? to : Plan.Slices[request.Slice];
        var next = new RedirectedQuery(request, shard);
        if (attempts <= ImmediateRedirects)
            Resend(next, now);
        else
            timers.StartSingleTimer(
                request, next, TimeSpan.FromTicks(Math.Min(BackoffStep.Ticks * attempts, _settings.RetryInterval.Ticks)));

        bool MayExist(int number) => groups.Site.IsInCut(groups.NameOf(number));
    }

    /// <summary>A lookup of a slice's owner.</summary>
    /// <param name="Slice">The slice.</param>
    /// <param name="Attempts">The number of unsuccessful attempts.</param>
    internal sealed record OwnerLookup(int Slice, int Attempts) : INoSerializationVerificationNeeded;

    /// <param name="Shard">Zero until the region has started.</param>
    /// <param name="IsResolving">
    /// True while the slice's requests are buffered. Invariant: exactly one <see cref="OwnerLookup"/> is then in progress.
    /// </param>
    /// <param name="UsedUntil">The time by which all requests sent on this route are complete.</param>
    /// <param name="Index">The <see cref="AggregateCommand.RouteIndex"/>. Invariant: all open requests have the same.</param>
    private record struct Route(int Shard, bool IsResolving, TimeSpan UsedUntil, long Index);

    /// <summary>A query, and the shard to ask next.</summary>
    internal sealed record RedirectedQuery(RoutedRequest Request, int Shard) : INoSerializationVerificationNeeded;
}
