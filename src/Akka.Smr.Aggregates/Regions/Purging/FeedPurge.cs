using System.Numerics;
using System.Text;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Replaces the events of erased aggregates with stubs, in the feeds of all shards that have hosted them.</summary>
internal sealed class FeedPurge(PurgeScope region, PurgeFindings findings)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // A projection's subscription stays a little over a minute behind its rows, which a failover of the database may lose.
    private static readonly TimeSpan ProjectionDelay = TimeSpan.FromSeconds(75);

    /// <summary>False to remove events that a subscription has not passed.</summary>
    public bool AwaitsReaders { get; init; } = true;

    /// <summary>Finds the erasures that a shard has logged before it listed them.</summary>
    public async Task<ShardErasures> WithUnlisted(ShardErasures shard)
    {
        List<ListedErasure> found = [];
        if (shard.Page.UnlistedUpTo == 0)
            return shard;
        await foreach (var page in new FeedScan(region, shard.Client).UpTo(shard.Page.UnlistedUpTo).ConfigureAwait(false))
            found.AddRange(page.SelectMany(ErasuresIn).Where(erasure => erasure.After < shard.Page.UnlistedUpTo));
        return shard with { Unlisted = found };
    }

    public async Task Run(IReadOnlyList<ShardErasures> shards)
    {
        var started = region.Clock.Now;
        foreach (var shard in shards)
        {
            var ends = EndsIn(shard.Number, shards);
            if (ends.Count == 0)
                continue;

            // A reader needs the erasure too, so that it deletes its own copies.
            var end = Math.Max(ends.Values.Max(), shard.All.Select(static erasure => erasure.After + 1).DefaultIfEmpty().Max());
            var passed = AwaitsReaders ? await WaitForReaders(shard.Client, end, started).ConfigureAwait(false) : end;
            await Erase(shard.Client, ends, Math.Min(passed, ends.Values.Max())).ConfigureAwait(false);
        }
    }

    /// <summary>Returns for each id the last event of a shard's feed that precedes an erasure of that id.</summary>
    private static Dictionary<string, long> EndsIn(int number, IReadOnlyList<ShardErasures> shards) =>
        (from shard in shards
         from erasure in shard.All
         from end in erasure.Follows.Append(new(shard.Number, erasure.After))
         where end.Shard == number
         group end.Offset by erasure.Id).ToDictionary(static id => id.Key, static id => id.Max(), StringComparer.Ordinal);

    private static IEnumerable<ListedErasure> ErasuresIn(FilledChunk filled)
    {
        var events = filled.Events;
        for (var offset = filled.Chunk.First; EventBytes.TryRead(ref events, out _, out var payload); offset++)
        {
            if (!EventCodec.IsErasure(payload))
                continue;
            var erased = EventCodec.Read(FeedEvent.FieldsOf(payload), serialization: null);
            yield return new ListedErasure(erased.AggregateId, Stamp: 0, offset - 1, erased.Follows);
        }
    }

    /// <summary>Returns the mask of a chunk's events that must go. Erasures stay, because they have no data.</summary>
    private static BigInteger MaskOf(FilledChunk filled, Dictionary<string, long> ends, long upTo)
    {
        var mask = BigInteger.Zero;
        var events = filled.Events;
        for (var at = 0; filled.Chunk.First + at <= upTo && EventBytes.TryRead(ref events, out _, out var payload); at++)
        {
            var id = Encoding.UTF8.GetString(FeedEvent.IdIn(FeedEvent.FieldsOf(payload)));
            if (filled.Chunk.First + at <= ends.GetValueOrDefault(id) && !EventCodec.IsErasure(payload))
                mask |= BigInteger.One << at;
        }

        return mask & ~filled.Chunk.Erased;
    }

    /// <summary>Returns the last event that all subscriptions have passed, once that is a given one or the wait has ended.</summary>
    private async Task<long> WaitForReaders(SmrClient shard, long end, TimeSpan started)
    {
        while (true)
        {
            var page = await region.Query<ChunkPage>(shard, new ListChunks(long.MaxValue - 1)).ConfigureAwait(false);
            if (page.Passed >= end)
                return page.Passed;
            var delay = CopySubscription.IsOfProjection(page.Slowest!) ? ProjectionDelay : TimeSpan.Zero;
            if (region.Clock.Now - started >= region.Settings.Group.RequestTimeout + delay)
            {
                findings.Remains(
                    $"The feed of {shard.Group} keeps the events from {page.Passed + 1} on for the subscription \"{page.Slowest}\". Let "
                    + $"it pass event {end}, or remove it, and purge again.");
                return page.Passed;
            }

            await region.Clock.Delay(PollInterval, region.Cancellation).ConfigureAwait(false);
        }
    }

    private async Task Erase(SmrClient shard, Dictionary<string, long> ends, long upTo)
    {
        var isComplete = true;
        await foreach (var page in new FeedScan(region, shard).UpTo(upTo).ConfigureAwait(false))
        {
            List<ChunkForm> changed = [];
            foreach (var filled in page)
            {
                if (MaskOf(filled, ends, upTo) is not { IsZero: false } mask)
                    continue;
                if (filled.Chunk.CurrentFormOf(filled.Events) is { } events)
                    changed.Add(ChunkForm.Of(filled.Chunk.Without(events, mask)));
                else
                    isComplete = false;
            }

            if (changed.Count > 0)
                isComplete &= await region.Execute<bool>(shard, new EraseEvents(changed)).ConfigureAwait(false);
        }

        if (!isComplete)
            findings.Remains($"Another purge has changed the feed of {shard.Group} at the same time. Purge again.");
    }
}
