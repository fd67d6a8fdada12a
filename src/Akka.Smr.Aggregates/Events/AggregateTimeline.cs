using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Histories;
using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Reads the events of one id, up to the last one that was acknowledged before the call.</summary>
internal sealed class AggregateTimeline
{
    private const long MaxKeptBytes = 16 << 20;

    private readonly Smr _smr;
    private readonly string _id;
    private readonly ShardFeeds _feeds;

    public AggregateTimeline(Smr smr, string region, string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        _smr = smr;
        _id = id;
        _feeds = new ShardFeeds(smr, region);
    }

    /// <summary>The consistency of the read that finds the last event.</summary>
    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    /// <inheritdoc cref="Calls.AggregateClient.Events" />
    public async IAsyncEnumerable<AggregateEvent> Events(long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (events, loss) = await Read(after, upTo: long.MaxValue, cancellationToken).ConfigureAwait(false);
        if (loss is not null)
            throw loss;
        await foreach (var next in events.Skip(0, cancellationToken).ConfigureAwait(false))
            yield return Decode(next);
    }

    /// <summary>Returns the retained events in a range of sequence numbers, and the error for a caller that needs all of them.</summary>
    /// <param name="after">The number before the range.</param>
    /// <param name="upTo">Its last number. The erasure of an aggregate is returned even if it is later.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    /// <param name="limit">The number of the newest events to return. Further ones come only if they have the same sequence number.</param>
    public async Task<(EventSequence Events, SmrEventsGoneException? Loss)> Read(
        long after, long upTo, CancellationToken cancellationToken, long limit = long.MaxValue)
    {
        for (EventLocation? earlier = null; ;)
        {
            var location = await Locate(cancellationToken).ConfigureAwait(false);
            var skipped = Math.Max(0, location.Version.Sequence - upTo);
            var walk = new EventWalk(_feeds, _id, location, after) { Limit = Math.Min(limit, int.MaxValue) + skipped + 1 };
            var (taken, oldest) = (0L, 0L);
            var events = new EventSequence(_feeds, _id, MaxKeptBytes);
            var wanted = walk.NewestFirst(cancellationToken).SkipWhile(next => next.Sequence > upTo && !next.IsErasure).TakeWhile(Fits);
            await events.Append(wanted).ConfigureAwait(false);

            // The next location has the erasure.
            if (!walk.HasMetPurged || location.Ends.SequenceEqual(earlier?.Ends ?? []))
                return (events, walk.Loss);
            earlier = location;

            bool Fits(FeedEvent next)
            {
                var fits = taken++ < limit || next.Sequence == oldest;
                oldest = next.Sequence;
                return fits;
            }
        }
    }

    /// <summary>Returns false only if the id has never had an event.</summary>
    public async Task<bool> MayHaveEvents(CancellationToken cancellationToken)
    {
        var walk = new EventWalk(_feeds, _id, await Locate(cancellationToken).ConfigureAwait(false), after: 0) { Limit = 1 };
        return await walk.NewestFirst(cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false) || walk.IsInterrupted;
    }

    /// <summary>Deserializes an event, and converts it to its current type.</summary>
    /// <exception cref="SmrUnreadableEventException">This node cannot deserialize it.</exception>
    public AggregateEvent Decode(FeedEvent stored)
    {
        var region = _feeds.Region;
        try
        {
            return EventCodec.Read(stored.Fields, _smr.System.Serialization) with
            {
                Region = region,
                Key = new ExportMark(stored.At.Shard, stored.At.Offset, stored.Timestamp).KeyIn(region),
            };
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            var group = RegionGroups.NameOf(region, Math.Max(0, stored.At.Shard));
            throw new SmrUnreadableEventException(group, stored.At.Offset, EventTypeName.Of(stored.Body, cause), cause);
        }
    }

    /// <summary>Asks the shard for the state with which the aggregate has begun.</summary>
    public async Task<StartReport> StartOf(FirstEvent first, CancellationToken cancellationToken)
    {
        var calls = new ShardCalls(_smr, _feeds.Region, cancellationToken);
        var query = new SmrQuery(new AggregateMessage(_id, new InspectAggregate { OnlyLocation = true, First = first }), Consistency);
        return calls.ValueOf(await calls.Send<AggregateReport>(Slices.Of(_id), query).ConfigureAwait(false)).Start ?? StartReport.Unknown;
    }

    /// <summary>Waits for a lock, because its transaction may have been acknowledged. A later lock is of a later transaction.</summary>
    public async Task<EventLocation> Locate(CancellationToken cancellationToken)
    {
        var calls = new ShardCalls(_smr, _feeds.Region, cancellationToken);
        if (AggregateIdRules.Excess(_id) is { } excess)
            throw new SmrRejectedException(SmrRejection.TooLarge, excess);
        var query = new SmrQuery(new AggregateMessage(_id, new InspectAggregate { OnlyLocation = true }), Consistency);
        var (startedAt, earlierLock) = (calls.Clock.Now, 0L);
        while (true)
        {
            var location = calls.ValueOf(await calls.Send<AggregateReport>(Slices.Of(_id), query).ConfigureAwait(false)).Location!;
            if (location.Lock == 0 || (earlierLock != 0 && location.Lock != earlierLock) || Consistency != ReadConsistency.Linearizable)
                return location;
            earlierLock = location.Lock;
            await calls.Pause(
                startedAt,
                SmrRejection.Unavailable,
                $"The events of the aggregate \"{Identifiers.OnOneLine(_id)}\" cannot be read, because a transaction holds its lock. "
                + "Check that the shard of its home has a majority; RegionClient.GetTransactions names the home.").ConfigureAwait(false);
        }
    }
}
