using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Projections;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Stops a projection that needs all events if a migration has imported a snapshot in place of some. The aggregate's next event shows such
/// a gap. There may be no next event, so the shards are asked too.
/// </summary>
internal sealed class ImportGaps(ProjectionContext context)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private bool IsConcerned => context.Projection is { IsOfRegion: true, AcceptsTrimmedFeed: false, StartAt: not StartAt.Now };

    /// <summary>Throws if a shard has recorded a gap, or is unavailable.</summary>
    public async Task Check(ReadConsistency consistency, CancellationToken cancellation)
    {
        if (!IsConcerned)
            return;
        var regions = await Task.WhenAll(context.Sources.Feeds.Select(FeedsOf)).ConfigureAwait(false);
        var shards = regions.SelectMany(static region => region.Values);
        var query = new GetShardStats { IsForGaps = true };
        var replies = await Task.WhenAll(shards.Select(shard => shard.Query<ShardStats>(query, consistency, cancellation)))
            .ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        if (Array.Exists(replies, static reply => reply.ValueOrThrow()!.HasImportGap))
            throw Stop();

        Task<Dictionary<int, SmrClient>> FeedsOf(ExportSource region) =>
            consistency == ReadConsistency.Local && region.KnownFeeds() is { } known ? Task.FromResult(known) : region.Feeds(cancellation);
    }

    /// <summary>Throws if an event follows a gap.</summary>
    public void Check(List<ProjectedEvent> batch)
    {
        if (IsConcerned && batch.Exists(static one => one.Event is AggregateEvent { MissingBefore: > 0 }))
            throw Stop();
    }

    /// <summary>Runs beside a turn, so that an unavailable shard delays no event of the others. Fails when it finds a gap.</summary>
    public async Task Watch(CancellationToken cancellation)
    {
        while (IsConcerned)
        {
            try
            {
                await Check(ReadConsistency.Local, cancellation).ConfigureAwait(false);
            }
            catch (Actor.AkkaException)
            {
                // The turn reports an outage, and the next round asks again.
            }

            await context.Clock.Delay(Interval, cancellation).ConfigureAwait(false);
        }
    }

    private ProjectionStoppedException Stop() => new(
        $"Version {context.Projection.Version} needs all events, but a migration has imported snapshots in place of some. To do without "
        + "them, override AcceptsTrimmedFeed, and read the state of those aggregates.");
}
