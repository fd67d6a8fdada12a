using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>An event that this node's code cannot read, or reads only in part.</summary>
/// <param name="Loss">Names the type, or the members whose values are lost. It has no content of the event.</param>
/// <param name="Body">The application's event, as it is stored.</param>
internal sealed record PartialRead(string Loss, byte[] Body);

/// <summary>
/// Finds the events that newer code has written. A runner must leave those to another node, because it would store less than they have. If
/// the shard's leader cannot read an event whole either, the application has removed the member or the type. One task uses it at a time.
/// </summary>
internal sealed class NewerEvents(ProjectionContext context)
{
    private const int MaxAnswers = 1024;

    // During a rollout, the leadership may pass to a member that is as old as this node. After a rollback, no node reads the event.
    private static readonly TimeSpan TrustedFor = TimeSpan.FromMinutes(5);

    // The time at which a leader has last read each loss whole.
    private readonly Dictionary<string, TimeSpan> _newer = [];

    // The UTC ticks up to which a shard's events with a loss are known to be former ones.
    private readonly Dictionary<(string Region, int Shard, string Loss), long> _former = [];

    /// <summary>Returns true if an event needs newer code. Throws if its shard is unavailable.</summary>
    public async Task<bool> IsNewer(ProjectedEvent read, CancellationToken cancellation)
    {
        if (read is not { Partial: { } partial, Event: AggregateEvent happened })
            return false;
        if (_newer.TryGetValue(partial.Loss, out var confirmedAt) && context.Clock.Now - confirmedAt < TrustedFor)
            return true;
        var key = (happened.Region, read.At.Feed, partial.Loss);
        if (_former.TryGetValue(key, out var upTo) && read.PublishedAt(context.System.Scheduler) <= upTo)
            return false;

        var askedAt = context.System.Scheduler.Now.UtcTicks;
        var isNewer = await IsReadWholeByLeader(happened.Region, read.At.Feed, partial.Body, cancellation).ConfigureAwait(false);
        if (_newer.Count + _former.Count >= MaxAnswers)
        {
            _newer.Clear();
            _former.Clear();
        }

        if (isNewer)
            _newer[partial.Loss] = context.Clock.Now;
        else
            _former[key] = askedAt;
        return isNewer;
    }

    private async Task<bool> IsReadWholeByLeader(string region, int shard, byte[] body, CancellationToken cancellation)
    {
        var shards = await context.Sources.Feeds.First(source => source.Name == region).Feeds(cancellation).ConfigureAwait(false);
        var client = shards.GetValueOrDefault(shard) ?? shards.Values.First();
        var result = await client.Query<bool>(new CheckEvent(body), ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();

        // A leader of version 1.4.0 does not know the query, and its application is not newer than this one.
        return !UnknownQueries.IsAnswerOfEarlierRelease(result) && result.ValueOrThrow();
    }
}
