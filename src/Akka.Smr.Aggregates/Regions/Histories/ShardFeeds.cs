using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Histories;

/// <summary>Reads events by their positions, from any replica of any shard of a region. Thread-safe.</summary>
internal sealed class ShardFeeds(Smr smr, string region)
{
    private const int MaxEventsPerRequest = 1000;

    public string Region => region;

    /// <summary>The region's history; null if it has none.</summary>
    public HistoryPlugin? History => Running.History;

    private RegionExtension.Running Running =>
        RegionExtension.Of(smr.System).Find(region) ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));

    /// <summary>Returns a shard's client; null if a recovery has abandoned it. Only an unknown shard costs a request.</summary>
    public async ValueTask<SmrClient?> ClientOf(int shard, CancellationToken cancellationToken)
    {
        var running = Running;
        var plan = running.Metrics.Plan;
        return plan.AbandonedShards.Contains(shard) ? null
            : plan.Find(shard) is not null ? running.Groups.ClientOf(shard, plan)
            : (await RegionFeeds.Of(smr, region, cancellationToken).ConfigureAwait(false)).GetValueOrDefault(shard);
    }

    /// <summary>Reads an event and the earlier ones of its aggregate. It ends early at a link to an event that is gone.</summary>
    /// <param name="newest">The first event to read.</param>
    /// <param name="expected">The number of events that the caller will probably take.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public IAsyncEnumerable<FeedEvent> OfAggregate(ShardFeedOffset newest, long expected, CancellationToken cancellationToken) =>
        Follow(newest, EventLinks.PreviousField, expected, cancellationToken);

    /// <summary>Like <see cref="OfAggregate"/>, for the events that have ended the aggregates of a bucket.</summary>
    public IAsyncEnumerable<FeedEvent> OfBucket(ShardFeedOffset newest, CancellationToken cancellationToken) =>
        Follow(newest, EventLinks.PreviousEndField, expected: 1, cancellationToken);

    /// <summary>Searches a feed for the events of an id that have no links. All such events precede the first one with links.</summary>
    public async Task<UnlinkedEvents> Scan(string id, ShardFeedOffset end, CancellationToken cancellationToken)
    {
        var found = new UnlinkedEvents(end.Shard);
        if (await ClientOf(end.Shard, cancellationToken).ConfigureAwait(false) is not { } feed)
            return found with { IsTrimmed = true };
        var wanted = Encoding.UTF8.GetBytes(id);
        for (var position = 0L; position < end.Offset;)
        {
            var page = await feed.ReadRaw(position, cancellationToken).ConfigureAwait(false);
            if (page.FollowsLost)
                return found with { IsTrimmed = true };
            if (page.First != position + 1)
                found = page.FollowsTrimmed ? found with { IsTrimmed = true } : found with { HasForks = true };
            for (var isFirst = true; page.First <= end.Offset && RawPage.TryTake(ref page, out var next); isFirst = false)
            {
                var fields = FeedEvent.FieldsOf(next.Payload);
                var isWanted = FeedEvent.IdIn(fields).SequenceEqual(wanted);
                if ((isFirst || isWanted) && FeedEvent.AreLinked(fields))
                    return found;
                if (isWanted)
                    found.Events.Add(new FeedEvent(end with { Offset = next.Sequence }, next.UtcTicks, next.Payload.ToArray()));
            }

            position = page.First - 1;
        }

        return found;
    }

    private async IAsyncEnumerable<FeedEvent> Follow(
        ShardFeedOffset next, int field, long expected, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (shard, feed) = (0, (SmrClient?)null);
        for (var taken = 0L; next != default;)
        {
            if (next.Shard != shard)
                feed = await ClientOf(shard = next.Shard, cancellationToken).ConfigureAwait(false);

            // Every further event may cost the replica a read.
            var chain = new EventChain(field, (int)Math.Clamp(taken < expected ? expected - taken : taken, 1, MaxEventsPerRequest));
            if (feed is null || await feed.ReadChain(next.Offset, chain, cancellationToken).ConfigureAwait(false) is not { } page)
                yield break;
            foreach (var (offset, timestamp, payload) in page)
            {
                var read = new FeedEvent(new ShardFeedOffset(shard, offset), timestamp, payload);
                next = field == EventLinks.PreviousField ? read.Links.Previous : read.Links.PreviousEnd;
                taken++;
                yield return read;
            }
        }
    }
}

/// <summary>The events without links that an id has in one feed, oldest first.</summary>
internal sealed record UnlinkedEvents(int Shard)
{
    public List<FeedEvent> Events { get; } = [];

    /// <summary>True if the feed no longer has its first events.</summary>
    public bool IsTrimmed { get; init; }

    /// <summary>True if the search has passed a restore or a recovery, which may have lost events.</summary>
    public bool HasForks { get; init; }
}
