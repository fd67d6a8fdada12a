using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;

namespace Akka.Smr.Aggregates.Regions.Stamps;

/// <summary>
/// Finds a current stamp of some regions. It is complete only when each slice was served by a shard that has replied, so no split, merge
/// or outdated plan hides a shard from it.
/// </summary>
internal sealed class StampSurvey(IReadOnlyList<ShardCalls> regions)
{
    // For each region, the closed stamp that each slice's shard has reported; zero for none yet.
    private readonly long[][] _closed = [.. regions.Select(static _ => new long[Slices.Count])];

    private volatile bool _hasUnpinned;

    private static IEnumerable<int> AllSlices => Enumerable.Range(0, Slices.Count);

    /// <summary>Returns a stamp that covers everything that the regions have acknowledged before.</summary>
    public async Task<long> Find()
    {
        await Raise(to: 1, Read).ConfigureAwait(false);
        return _closed.Max(static stamps => stamps.Max());
    }

    /// <summary>Like <see cref="Find"/>, and closes and pins the stamp in all shards. Later requests get greater ones.</summary>
    public async Task<long> FindAndClose()
    {
        var stamp = await Find().ConfigureAwait(false);

        // The shard that has issued the stamp has closed it, but its replicas do not know yet that it will be read.
        if (_hasUnpinned)
            Array.ForEach(_closed, static stamps => Array.Clear(stamps));
        await Raise(stamp, (region, slice) => region.Close(slice, stamp, isIssued: true)).ConfigureAwait(false);
        return stamp;
    }

    /// <summary>Limits a reply to the slices that an earlier one has too.</summary>
    private static ShardStamp InBoth(ShardStamp reply, ShardStamp earlier) =>
        reply with { Served = [.. reply.Served.Zip(earlier.Served, static (one, other) => (byte)(one & other))] };

    /// <summary>Asks shards until every slice has at least a given stamp.</summary>
    private Task Raise(long to, Func<ShardCalls, int, Task<ShardStamp>> ask) => Task.WhenAll(regions.Select(async (region, number) =>
    {
        var closed = _closed[number];
        while (region.ByShard(AllSlices.Where(slice => closed[slice] < to), static slice => slice) is [_, ..] shards)
        {
            foreach (var reply in await Task.WhenAll(shards.Select(slices => ask(region, slices[0]))).ConfigureAwait(false))
            {
                foreach (var slice in AllSlices.Where(reply.Serves))
                    closed[slice] = Math.Max(closed[slice], reply.Stamp);
            }
        }
    }));

    /// <summary>
    /// Reads a shard's clock. A transaction is acknowledged by its home, before its locks end. If the home is in a region that is not
    /// asked, only the end of the lock shows the commit's stamp, so this waits for the locks that the first reply has seen.
    /// </summary>
    private async Task<ShardStamp> Read(ShardCalls region, int slice)
    {
        var query = new SmrQuery(new GetStamp(slice, [.. regions.Select(static one => one.Region)]), ReadConsistency.Linearizable);
        ShardStamp? first = null;
        for (var startedAt = region.Clock.Now; ;)
        {
            var reply = await region.Ask(slice, query).ConfigureAwait(false);
            if (!reply.IsPinned)
                _hasUnpinned = true;
            if (reply.Status == StampStatus.Open)
            {
                var closed = await region.Close(slice, stamp: 0, isIssued: false).ConfigureAwait(false);
                reply = InBoth(closed, reply) with { OldestLock = reply.OldestLock };
            }

            first ??= reply;
            if (reply.OldestLock == 0 || reply.OldestLock > first.Stamp)
                return InBoth(reply, first);
            await region.Pause(
                startedAt, SmrRejection.Unavailable,
                $"An aggregate of the region \"{region.Region}\" stays locked by a transaction with another region. Check that the shard "
                + "of its home has a majority; RegionClient.GetTransactions names the home.").ConfigureAwait(false);
        }
    }
}
