using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Which shard this node sends the letters of each slice to: what the plan has said, corrected by the shards, which know sooner.
/// </summary>
/// <remarks>
/// A route never changes while letters may be on their way, or later ones would overtake those that come back. The slice's letters wait, and the old shard is asked
/// <see cref="GetSliceOwner"/>: when it answers, all from before have been run or are back.
/// </remarks>
internal sealed class RoutingTable(IActorRef region, ActorTimers timers, RegionGroups groups, PlanWatch watch, PendingRequestBuffer waiting)
{
    // A leg takes a few writes, as many questions do. Only one that takes longer is worth a timer, which is slower than a write.
    private const int QuickQuestions = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly Route[] _routes = new Route[Slices.Count];
    private readonly Dictionary<int, IActorRef> _shards = [];
    private readonly GroupSettings _settings = groups.Settings.Group;

    /// <summary>This node's copy.</summary>
    public RegionPlan Plan { get; private set; } = new();

    public IActorRef ShardOf(int number)
    {
        if (!_shards.TryGetValue(number, out var shard))
            _shards.Add(number, shard = groups.Meet(number, Plan.AddressesOf(number)));
        return shard;
    }

    /// <summary>Hands a letter to its shard; false if it has to wait.</summary>
    public bool TrySend(RoutedRequest letter, TimeSpan now)
    {
        ref var route = ref _routes[letter.Slice];
        if (route.Shard == 0 || route.IsSought)
            return false;
        route.UsedUntil = now + _settings.RequestTimeout;
        ShardOf(route.Shard).Submit(letter.Message, MessageKind.None, letter, letter.Span);
        return true;
    }

    /// <summary>There is a newer plan.</summary>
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

    /// <summary>Takes an answer in. Returns whether it was to something from here.</summary>
    public bool Hear(RequestCompleted told, TimeSpan now)
    {
        var said = told.Result.Value as WrongShard;
        if (told.About is RoutedRequest letter)
            TakeBack(letter, said!);
        else if (told.About is Search search)
            Hear(search, said?.Shard ?? Plan.Slices[search.Slice], now);
        return told.About is RoutedRequest or Search;
    }

    /// <summary>Asks where a slice is.</summary>
    public void Seek(Search search)
    {
        ref var route = ref _routes[search.Slice];
        route.IsSought = true;
        ShardOf(route.Shard).Submit(new GetSliceOwner(search.Slice), MessageKind.Command, new ActorCompletion(region, search));
    }

    private bool IsAheadOfPlan(int slice) => Plan.Handovers.Any(handover => handover.To == _routes[slice].Shard && handover.From == Plan.Slices[slice]);

    private void TakeBack(RoutedRequest letter, WrongShard said)
    {
        // A replica that is behind would say the same again.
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

    /// <summary>A slice is looked for.</summary>
    /// <param name="Slice">It.</param>
    /// <param name="Asked">How often its shard was asked in vain.</param>
    internal sealed record Search(int Slice, int Asked) : ILocalMessage;

    /// <param name="Shard">Zero until the region has begun.</param>
    /// <param name="IsSought">Whether its letters wait. Invariant: exactly one <see cref="Search"/> is under way then.</param>
    /// <param name="UsedUntil">By when all letters that went this way are answered.</param>
    private record struct Route(int Shard, bool IsSought, TimeSpan UsedUntil);
}
