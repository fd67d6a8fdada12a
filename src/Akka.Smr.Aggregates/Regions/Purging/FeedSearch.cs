using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Searches the feeds for recorded erasures. A purge keeps an erasure's own event, and stamps increase along a feed. So an erasure is lost
/// if the feeds have all events from its stamp on, and none of them erases its id. Run it once.
/// </summary>
/// <param name="region">The region.</param>
/// <param name="erasures">At most one for each id. Each is later than the last fork of any shard.</param>
internal sealed class FeedSearch(PurgeScope region, IEnumerable<RecordedErasure> erasures)
{
    private readonly Dictionary<string, RecordedErasure> _missing = erasures.ToDictionary(static one => one.Id, StringComparer.Ordinal);
    private readonly HashSet<string> _trimmed = new(StringComparer.Ordinal);

    // The ids whose shards have any event from before the erasure. A region that has started anew has none.
    private readonly HashSet<string> _preceded = new(StringComparer.Ordinal);

    private readonly Dictionary<(int Shard, string Id), long> _nextStamps = [];

    /// <summary>The ids whose erasures the region has lost, except those that have got a new aggregate since.</summary>
    public List<string> Lost => [.. _missing.Keys.Where(_preceded.Contains).Except(_trimmed).Order(StringComparer.Ordinal)];

    /// <summary>The number of missing erasures that a retention may have trimmed.</summary>
    public int UnknownCount => _trimmed.Count(_missing.ContainsKey);

    /// <summary>True if a feed has an erasure with exactly its recorded stamp.</summary>
    public bool HasFoundOriginal { get; private set; }

    /// <summary>For each shard, an index up to which the search has seen its events.</summary>
    public Dictionary<int, long> SeenUpTo { get; } = [];

    /// <summary>For an id in <see cref="Lost"/>, returns the stamp of a shard's first event since the erasure; null for none.</summary>
    public long? NextStamp(int shard, string id) => _nextStamps.TryGetValue((shard, id), out var stamp) ? stamp : null;

    public async Task<FeedSearch> Run(ShardErasures[] shards)
    {
        foreach (var shard in shards)
        {
            var holdings = shard.Client.Query<Holdings>(new GetHoldings(), ReadConsistency.Linearizable, region.Cancellation);
            var held = await holdings.ValueOrThrow(region.Cancellation).ConfigureAwait(false);
            SeenUpTo[shard.Number] = (await holdings.ConfigureAwait(false)).Index;

            // A shard knows the owner of every slice that it has ever had.
            var wanted = _missing.Values.Where(one => Slices.Of(one.Id) is var slice
                && (held.Owners[slice] > 0 || held.OutgoingSlices.Contains(slice))).ToList();
            if (wanted.Count > 0)
                await Search(shard.Number, shard.Client, wanted).ConfigureAwait(false);
        }

        return this;
    }

    private async Task Search(int number, SmrClient shard, List<RecordedErasure> wanted)
    {
        var end = (await region.Query<ChunkPage>(shard, new ListChunks(long.MaxValue - 1)).ConfigureAwait(false)).Last;
        var (position, nextStamp, followsTrimmed) = await Seek(shard, wanted.Min(static one => one.Stamp), end).ConfigureAwait(false);
        _trimmed.UnionWith(wanted.Where(one => followsTrimmed && one.Stamp < nextStamp).Select(static one => one.Id));
        _preceded.UnionWith(wanted.Where(one => position > 0 || nextStamp < one.Stamp).Select(static one => one.Id));
        var ahead = new Queue<RecordedErasure>(wanted.OrderBy(static one => one.Stamp));
        while (position < end && _missing.Count > 0)
        {
            var page = await shard.ReadRaw(position, region.Cancellation).ConfigureAwait(false);
            if (!Continues(page, position))
                throw new SmrRejectedException(SmrRejection.Unavailable, $"The feed of {shard.Group} was trimmed while it was searched.");
            for (; RawPage.TryTake(ref page, out var next); position++)
            {
                while (ahead.TryPeek(out var passed) && passed.Stamp <= next.UtcTicks)
                    _nextStamps[(number, ahead.Dequeue().Id)] = next.UtcTicks;
                Observe(new FeedEvent(default, next.UtcTicks, next.Payload));
            }
        }
    }

    private void Observe(FeedEvent read)
    {
        if (!_missing.TryGetValue(read.Id, out var erasure) || read.Timestamp < erasure.Stamp)
            return;
        var beginsAggregate = read.Sequence - read.MissingBefore == 1;
        if (read.IsErasure || beginsAggregate)
            _missing.Remove(erasure.Id);
        HasFoundOriginal |= read.IsErasure && read.Timestamp == erasure.Stamp;
    }

    /// <summary>Returns the position before the first event with at least a stamp, and that event's stamp.</summary>
    private async Task<(long Position, long NextStamp, bool FollowsTrimmed)> Seek(SmrClient shard, long stamp, long end)
    {
        var low = 0L;
        var high = end;
        var stampAtHigh = long.MaxValue;
        var followsTrimmed = false;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            var page = await shard.ReadRaw(middle, region.Cancellation).ConfigureAwait(false);
            if (Continues(page, middle) && RawPage.TryTake(ref page, out var next) && next.UtcTicks >= stamp)
            {
                high = middle;
                stampAtHigh = next.UtcTicks;
            }
            else
            {
                // The numbers that a fork has skipped count as earlier events.
                low = middle + 1;
                followsTrimmed = page.FollowsTrimmed;
            }
        }

        return (low, stampAtHigh, followsTrimmed);
    }

    private static bool Continues(RawPage page, long position) => !page.FollowsLost && page.First == position + 1 && !page.Events.IsEmpty;
}
