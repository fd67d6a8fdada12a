using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Maps each slice to the shard to which this node sends its requests. It follows the plan and is corrected by the shards' redirects, which
/// arrive sooner.
/// </summary>
/// <remarks>
/// A route never changes while requests may be in flight, because later requests would overtake redirected ones. Instead, the slice's
/// requests are buffered and the old shard is sent <see cref="GetSliceOwner"/>. When it replies, all earlier requests have been executed or
/// redirected.
/// </remarks>
internal sealed class RoutingTable(IActorRef region, ActorTimers timers, RegionGroups groups, PlanWatch watch, PendingRequestBuffer waiting)
{
    // A batch takes a few writes, and so do this many lookups. Only a longer batch is worth a timer, which is slower than a write.
    private const int QuickQuestions = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly Route[] _routes = new Route[Slices.Count];
    private readonly Dictionary<int, IActorRef> _shards = [];
    private readonly GroupSettings _settings = groups.Settings.Group;

    /// <summary>This node's copy of the plan.</summary>
    public RegionPlan Plan { get; private set; } = new();

    public IActorRef ShardOf(int number)
    {
        if (!_shards.TryGetValue(number, out var shard))
            _shards.Add(number, shard = groups.Meet(number, Plan.AddressesOf(number)));
        return shard;
    }

    /// <summary>Sends a request to its shard. Returns false if the request must wait.</summary>
    public bool TrySend(RoutedRequest letter, TimeSpan now)
    {
        ref var route = ref _routes[letter.Slice];
        if (route.Shard == 0 || route.IsSought)
            return false;
        route.UsedUntil = now + _settings.RequestTimeout;
        ShardOf(route.Shard).Submit(letter.Message, MessageKind.None, letter, letter.Span);
        return true;
    }

    /// <summary>Applies a newer plan.</summary>
    public void Follow(RegionPlan plan, TimeSpan now)
    {
        var before = Plan;
        Plan = plan;
        foreach (var (number, shard) in _shards)
        {
            var addresses = plan.AddressesOf(number);
            if (!addresses.SequenceEqual(before.AddressesOf(number)))
                shard.UpdateMembers(addresses);
        }

        for (var slice = 0; slice < plan.Slices.Count; slice++)
        {
            ref var route = ref _routes[slice];
            if (route.Shard == plan.Slices[slice] || route.IsSought || IsAheadOfPlan(slice))
                continue;
            if (now < route.UsedUntil)
                Seek(new Search(slice, 0));
            else
                route.Shard = plan.Slices[slice];
        }

        SendWaiting(now);
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool Hear(RequestCompleted told, TimeSpan now)
    {
        var said = told.Result.Value as WrongShard;
        if (told.About is RoutedRequest letter)
            TakeBack(letter, said!);
        else if (told.About is Search search)
            Hear(search, said?.Shard ?? Plan.Slices[search.Slice], now);
        return told.About is RoutedRequest or Search;
    }

    /// <summary>Asks the slice's current shard for the owner of the slice.</summary>
    public void Seek(Search search)
    {
        ref var route = ref _routes[search.Slice];
        route.IsSought = true;
        ShardOf(route.Shard).Submit(new GetSliceOwner(search.Slice), MessageKind.Command, new ActorCompletion(region, search));
    }

    private bool IsAheadOfPlan(int slice) => Plan.Handovers.Any(handover => handover.To == _routes[slice].Shard && handover.From == Plan.Slices[slice]);

    private void TakeBack(RoutedRequest letter, WrongShard said)
    {
        // A lagging replica would return the same redirect again.
        if (said.IsQuery)
            letter.Message = EntityMessageExtractor.AsLinearizable(letter.Message);
        waiting.Add(letter);
        if (!_routes[letter.Slice].IsSought)
            Seek(new Search(letter.Slice, 0));
    }

    private void Hear(Search search, int shard, TimeSpan now)
    {
        ref var route = ref _routes[search.Slice];
        var isFound = shard > 0 && Plan.Find(shard) is not null;
        if (isFound || !waiting.HasAnyFor(search.Slice))
        {
            (route.Shard, route.IsSought) = (isFound ? shard : Plan.Slices[search.Slice], false);
            SendWaiting(now);
            return;
        }

        // The shard is newer than this node's plan.
        if (shard > 0)
            watch.Hurry(Plan);
        var next = search with { Asked = search.Asked + 1 };
        if (next.Asked < QuickQuestions)
            Seek(next);
        else
            timers.StartSingleTimer(next, next, TimeSpan.FromTicks(Math.Min(Pause.Ticks * (1 + next.Asked - QuickQuestions), _settings.RetryInterval.Ticks)));
    }

    private void SendWaiting(TimeSpan now) => waiting.Take(letter => now < letter.Until && TrySend(letter, now));

    /// <summary>A lookup of a slice's owner.</summary>
    /// <param name="Slice">The slice.</param>
    /// <param name="Asked">The number of unsuccessful attempts.</param>
    internal sealed record Search(int Slice, int Asked) : ILocalMessage;

    /// <param name="Shard">Zero until the region has started.</param>
    /// <param name="IsSought">
    /// True while the slice's requests are buffered. Invariant: exactly one <see cref="Search"/> is then in progress.
    /// </param>
    /// <param name="UsedUntil">The time by which all requests sent on this route are complete.</param>
    private record struct Route(int Shard, bool IsSought, TimeSpan UsedUntil);
}
