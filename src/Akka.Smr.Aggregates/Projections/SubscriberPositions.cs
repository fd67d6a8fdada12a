using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Finds the positions at which a subscriber begins, and at which it continues after a loss. A call throws in an outage.</summary>
internal sealed class SubscriberPositions(ProjectionContext context)
{
    // The search for a time reads at most so many events of a feed. It must be less than the gap that a fork leaves.
    private const int MaxEventsBack = 1 << 20;

    /// <summary>
    /// Creates the subscription of each feed that lacks it, and returns their positions. Those of <see cref="StartAt.Now"/> are its first
    /// positions. They outlast this node.
    /// </summary>
    public Task<List<ExportMark>> Subscribe(CancellationToken cancellation) => Subscribe(context.Sources.Feeds, cancellation);

    /// <summary>The same for some of the regions.</summary>
    public Task<List<ExportMark>> Subscribe(IReadOnlyList<ExportSource> regions, CancellationToken cancellation) => OfEachFeed(
        regions,
        async (start, feed) =>
        {
            if (context.Projection.StartAt == StartAt.Now)
                await SubscribeIfNew(feed, cancellation).ConfigureAwait(false);
            var subscribed = await feed.Subscribe(context.Projection.Subscription, cancellation).ConfigureAwait(false);
            return start with { Sequence = subscribed.ValueOrThrow() };
        },
        cancellation);

    /// <summary>
    /// Returns the positions of the existing subscriptions, if one is after its feed's oldest event; otherwise none. Then the subscriber
    /// has run before, with a row in a region that this node lacks.
    /// </summary>
    public async Task<List<ExportMark>> OfEarlierRuns(CancellationToken cancellation)
    {
        var name = context.Projection.Subscription;
        var hasRun = false;
        var marks = await OfEachFeed(context.Sources.Feeds, Find, cancellation).ConfigureAwait(false);
        return hasRun ? marks : [];

        async Task<ExportMark> Find(ExportMark start, SmrClient feed)
        {
            var (first, isNew) = await feed.ProbeFeed(name, cancellation).ConfigureAwait(false);
            var position = isNew ? 0 : (await feed.SubscribeWithoutProbe(name, cancellation).ConfigureAwait(false)).ValueOrThrow();
            if (position > 0 && position >= first)
                hasRun = true;
            return start with { Sequence = position };
        }
    }

    /// <summary>
    /// Subscribes to each region as soon as it is available, because the first node to do so fixes the first event. A region that starts
    /// only at the end of a rollout must not leave the other regions to the last node. Until then, this node's commands for a shard
    /// wait for the subscription to that shard.
    /// </summary>
    /// <param name="hasBegun">Returns true once the subscriber's row has positions for this node's regions.</param>
    /// <param name="cancellation">Cancels the attempts.</param>
    public Task SubscribeWhenAvailable(Func<bool> hasBegun, CancellationToken cancellation) =>
        Task.WhenAll(context.Sources.Feeds.Select(region => SubscribeWhenAvailable(region, hasBegun, cancellation)));

    /// <summary>Replaces the marks that a fork has lost by the nearest valid ones, and drops those of shards that are gone.</summary>
    public Task<List<ExportMark>> Nearest(IReadOnlyList<ExportMark> marks, bool skipsTrimmed, CancellationToken cancellation) => OfEachFeed(
        context.Sources.Feeds,
        async (start, feed) =>
        {
            var mark = marks.FirstOrDefault(one => (one.Region, one.Feed) == (start.Region, start.Feed), start);
            var nearest = await feed.NearestPosition(mark.Sequence, mark.Timestamp, cancellation).ConfigureAwait(false);
            if (nearest == mark.Sequence || (nearest > mark.Sequence && !skipsTrimmed))
                return mark;
            context.Log.Warning(
                "{0} continues after event {1} of {2}, not {3}.", context.Projection.Subject, nearest, feed.Group, mark.Sequence);
            return start with { Sequence = nearest };
        },
        cancellation);

    private static AggregateEvent WithoutContent(ReadOnlyMemory<byte> payload) =>
        EventCodec.Read(payload[UserPayload.HeadOf(payload.Span).Length..], serialization: null);

    private static async Task<List<ExportMark>> OfEachFeed(
        IReadOnlyList<ExportSource> regions, Func<ExportMark, SmrClient, Task<ExportMark>> find, CancellationToken cancellation)
    {
        var marks = new List<ExportMark>();
        foreach (var source in regions)
        {
            var feeds = await source.Feeds(cancellation).ConfigureAwait(false);
            marks.AddRange(await Task.WhenAll(feeds.Select(feed => find(source.MarkAt(feed.Key, 0, 0), feed.Value))).ConfigureAwait(false));
        }

        return marks.FindAll(static mark => mark.Sequence > 0);
    }

    private async Task SubscribeWhenAvailable(ExportSource source, Func<bool> hasBegun, CancellationToken cancellation)
    {
        var region = RegionExtension.Of(context.System).Find(source.Name)!;
        var starting = new StartingSubscribers.Starting(shard => Repeat(
            () => SubscribeIfNew(context.Smr.Client(region.Groups.NameOf(shard)), cancellation),
            isNeedless: () => hasBegun() || !context.Sources.IsAtPrimary,
            cancellation));
        region.Region.Tell(starting, ActorRefs.NoSender);
        try
        {
            await Repeat(() => Subscribe([source], cancellation), hasBegun, cancellation).ConfigureAwait(false);
        }
        finally
        {
            region.Region.Tell(new StartingSubscribers.Started(starting), ActorRefs.NoSender);
        }
    }

    private async Task Repeat(Func<Task> subscribe, Func<bool> isNeedless, CancellationToken cancellation)
    {
        while (!isNeedless() && !await TrySubscribe(subscribe).ConfigureAwait(false))
        {
            var pause = context.Settings.PollInterval / (context.Sources.IsAtPrimary ? 10 : 1);
            await context.Clock.Delay(pause, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Creates the subscription of <see cref="StartAt.Now"/>.</summary>
    private async Task SubscribeIfNew(SmrClient feed, CancellationToken cancellation)
    {
        var name = context.Projection.Subscription;
        if (!(await feed.ProbeFeed(name, cancellation).ConfigureAwait(false)).IsNewSubscription)
            return;
        var position = await PositionAtStart(feed, cancellation).ConfigureAwait(false);

        // A commit also advances an existing subscription. It must not pass the events that have followed that of another node.
        if ((await feed.ProbeFeed(name, cancellation).ConfigureAwait(false)).IsNewSubscription)
            (await feed.CommitEvents(name, position, cancellation).ConfigureAwait(false)).ValueOrThrow();
    }

    private async Task<bool> TrySubscribe(Func<Task> subscribe)
    {
        if (!context.Sources.IsAtPrimary)
            return false;
        try
        {
            await subscribe().ConfigureAwait(false);
            return true;
        }
        catch (Exception outage) when (outage is SmrRejectedException or SmrUnknownOutcomeException)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the position before the events that were published since this node started the subscriber. The feed's present end would lose
    /// those of the other nodes' commands, which do not wait for the subscriber.
    /// </summary>
    private async Task<long> PositionAtStart(SmrClient feed, CancellationToken cancellation)
    {
        long? previous = null;
        for (var count = 1; ; count *= 32)
        {
            var (after, last) = await feed.FeedRange(count, cancellation).ConfigureAwait(false);
            var position = await SkipEarlier(feed, after, last, cancellation).ConfigureAwait(false);
            if (position > after || after == previous || count >= MaxEventsBack)
                return position;
            previous = after;
        }
    }

    private async Task<long> SkipEarlier(SmrClient feed, long after, long last, CancellationToken cancellation)
    {
        while (after < last)
        {
            var entries = await feed.ReadFeed(after, WithoutContent).WaitAsync(cancellation).ConfigureAwait(false);
            foreach (var entry in entries.Where(static entry => !entry.EndsGap))
            {
                // The entry's own time is a stamp, which stays ahead after any clock was.
                if (entry.Event is not AggregateEvent happened || happened.At.UtcTicks >= context.StartedAt)
                    return after;
                after = entry.Sequence;
            }
        }

        return after;
    }
}
