using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Health;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Starts, calls and inspects a region on behalf of the TestKit.</summary>
internal sealed class RegionUnderTest(string name, Props aggregate, IMessageExtractor? extractor, Props? effects)
    : TestedRegion(name, aggregate)
{
    private static readonly TimeSpan SubscriberWait = TimeSpan.FromSeconds(5);

    private IReadOnlyList<(Func<Smr, EventSubscriber> Create, string[] Regions)> Subscribers { get; init; } = [];

    public RegionUnderTest WithSubscriber(Func<Smr, EventSubscriber> create, IEnumerable<string> otherRegions) =>
        new(Name, Aggregate, extractor, effects) { Subscribers = [.. Subscribers, (create, [Name, .. otherRegions])] };

    internal override IActorRef Start(Smr smr, IReadOnlyList<MemberAddress> members)
    {
        // The test may use the configuration of production, which selects other nodes.
        var settings = RegionSettings.Create(Name, smr.System.Settings.Config);
        settings = settings with { Members = members, ExpectNodes = 0, Role = "", Group = settings.Group with { FollowCluster = false } };
        return smr.StartAggregates(settings, Aggregate, extractor, effects);
    }

    internal override void StartSubscribers(Smr smr)
    {
        foreach (var (create, regions) in Subscribers)
            _ = smr.RunSubscriber(regions, create(smr));
    }

    internal override async Task<string?> FindLaggingSubscriber(Smr smr)
    {
        var own = smr.Projections().Where(one => one is { IsSubscriber: true, IsPausedByOperator: false }
            && ProjectionIdentity.NamesIn(one.Source)[0] == Name);
        foreach (var subscriber in own.Select(one => smr.Projection(one.Name)))
        {
            using var timeout = new TaskClock(smr.System).Timeout(SubscriberWait);
            var wait = subscriber.WaitUntilCurrent(timeout.Token);
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!wait.IsCompletedSuccessfully)
                return $"\"{subscriber.Status.Name}\" lags. {subscriber.Status.Problem}";
        }

        return null;
    }

    internal override object Envelope(string id, object message) => new ShardingEnvelope(id, message);

    internal override IReadOnlyList<TestedGroup> GroupsOn(Smr smr) => GroupsOf(RunningOn(smr).Metrics.Plan);

    internal override async Task<string?> FindLeader(Smr smr, string id)
    {
        var (region, slice) = (RunningOn(smr), Slices.Of(id));
        var read = await new ServiceProbe(smr, region).Read(slice, CancellationToken.None).ConfigureAwait(false);
        if (!read.IsDone || region.Metrics.Plan is not { IsFounded: true } plan)
            return null;
        try
        {
            var shard = region.Groups.ClientOf(plan.Slices[slice], plan);
            var seen = await shard.Status().ConfigureAwait(false);
            return seen.Members.FirstOrDefault(member => member.Name == seen.Leader) is { } leader
                && await shard.StatusOf(leader).ConfigureAwait(false) is { Role: RoleNames.Leader }
                    ? leader.Name
                    : null;
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    internal override async Task<SmrResult<IReadOnlyList<TestedGroup>>> ReadSettledGroups(Smr smr)
    {
        var read = await smr.Region(Name).Plan().ConfigureAwait(false);
        if (read is not { IsDone: true, Value: { IsFounded: true } plan })
            return Unsettled(read.Detail ?? "It has not bootstrapped.");
        if (SettledRegion.FindUnrest(Name, plan) is { } unrest)
            return Unsettled(unrest);
        foreach (var shard in RegionFeeds.Used(plan))
        {
            var client = RunningOn(smr).Groups.ClientOf(shard, plan);
            var held = await client.Query<Holdings>(new GetHoldings(), ReadConsistency.Linearizable).ConfigureAwait(false);
            if ((held.IsDone ? SettledRegion.FindWrongSlices(Name, plan, shard, held.Value!) : held.Detail ?? "") is { } problem)
                return Unsettled(problem);
        }

        return new SmrResult<IReadOnlyList<TestedGroup>> { Value = GroupsOf(plan) };

        static SmrResult<IReadOnlyList<TestedGroup>> Unsettled(string why) => new() { Outcome = SmrOutcome.Rejected, Detail = why };
    }

    internal override Task<SmrResult<bool>> Split(Smr smr, int shard) => Started(smr.Region(Name).Split(shard));

    internal override Task<SmrResult<bool>> Merge(Smr smr, int shard, int into) => Started(smr.Region(Name).Merge(shard, into));

    internal override Task<TestedReply> Send(Smr smr, TestedCall call, int attempt) => NumberedCalls.Send(smr, Name, call, attempt);

    internal override Task<SmrResult<long>> CurrentStamp(Smr smr, IEnumerable<string> regions) => smr.CurrentStamp(regions);

    internal override async Task<IReadOnlyDictionary<string, T>> QueryAll<T>(Smr smr, long stamp, object query)
    {
        var replies = new SortedDictionary<string, T>(StringComparer.Ordinal);
        await foreach (var reply in smr.ReadAllAt<T>(stamp, Name, query).ConfigureAwait(false))
            replies.Add(reply.Id, reply.Value);
        return replies;
    }

    internal override async Task<string?> FindContradiction(Smr smr, IReadOnlyList<TestedCall> calls)
    {
        var read = await smr.Region(Name).Plan().ConfigureAwait(false);
        var plan = read.Value ?? throw new SmrRejectedException(SmrRejection.Unavailable, read.Detail ?? "");
        List<NumberedEvent> events = [];
        foreach (var shard in RegionFeeds.Used(plan))
        {
            var feed = RunningOn(smr).Groups.ClientOf(shard, plan);
            var (after, last) = await feed.FeedRange(count: null, CancellationToken.None).ConfigureAwait(false);

            // Retention or a purge has removed events, so a missing one proves nothing.
            if (after > 0)
                return null;
            while (after < last)
            {
                foreach (var published in await feed.ReadEvents(after).ConfigureAwait(false))
                {
                    events.Add(NumberedCalls.Identify((AggregateEvent)published.Event));
                    after = published.Sequence;
                }
            }
        }

        return CallChecker.FindContradiction(calls, events);
    }

    internal override string? FindNondeterminism(string text) => DeterminismTrial.FindFailureIn(text);

    private static async Task<SmrResult<bool>> Started(Task<SmrResult<RegionPlan>> request)
    {
        var result = await request.ConfigureAwait(false);
        return new SmrResult<bool> { Outcome = result.Outcome, Value = result.IsDone, Detail = result.Detail };
    }

    private RegionExtension.Running RunningOn(Smr smr) =>
        RegionExtension.Of(smr.System).Find(Name) ?? throw new InvalidOperationException(RegionExtension.NotStarted(Name));

    private List<TestedGroup> GroupsOf(RegionPlan plan) =>
    [
        .. plan.Groups.Where(group => plan.IsFounded && !group.IsUnused).Select(group => new TestedGroup(
            group.Number, RegionGroups.NameOf(Name, group.Number), group.Members, plan.Slices.Count(owner => owner == group.Number))),
    ];
}
