using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Waits for the locks of a region. A transaction is acknowledged when its home has committed, but each other aggregate publishes its
/// events only when its lock ends. So the ends of the feeds cover a transaction only after that.
/// </summary>
internal sealed class RegionLocks(Smr smr, string region)
{
    /// <summary>Waits until all locks have ended that were taken before the call. Throws if a shard is unavailable.</summary>
    public async Task WaitForEarlier(CancellationToken cancellation)
    {
        // No shard lists the lock of a slice that is in transit, so each slice must be seen at a shard that serves it.
        var unseen = Enumerable.Range(0, Slices.Count).ToHashSet();
        for (var pace = new PollingPace(smr.System); ; await pace.Pause(cancellation).ConfigureAwait(false))
        {
            var shards = await new ExportSource(smr, region, IsRegion: true).Feeds(cancellation).ConfigureAwait(false);
            var seen = await Task.WhenAll(shards.Select(shard => WaitInShard(shard.Key, shard.Value, cancellation))).ConfigureAwait(false);
            unseen.ExceptWith(seen.SelectMany(static shard => shard.Slices));
            if (unseen.Count == 0 || !Array.Exists(seen, static shard => shard.HasHadTransactions))
                return;
        }
    }

    /// <summary>The list has the oldest parts only, and records of commits may fill it.</summary>
    private static bool MayHaveLockUpTo(ShardTransactions open, long stamp)
    {
        var locks = open.Oldest.Where(static part => part.Home is not null).ToList();
        var mayOmitOne = locks.Count < open.Locks && open.Oldest[^1].Stamp <= stamp;
        return mayOmitOne || locks.Exists(held => held.Stamp <= stamp);
    }

    private static async Task<T> Query<T>(SmrClient shard, object query, CancellationToken cancellation)
    {
        var result = await shard.Query<T>(query, ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return result.ValueOrThrow();
    }

    /// <summary>Returns the slices that have stayed in a shard until its earlier locks had ended.</summary>
    private async Task<(IEnumerable<int> Slices, bool HasHadTransactions)> WaitInShard(
        int number, SmrClient shard, CancellationToken cancellation)
    {
        var before = await Query<Holdings>(shard, new GetHoldings(), cancellation).ConfigureAwait(false);
        var served = Enumerable.Range(0, Slices.Count).Where(slice => before.Owners[slice] == number);
        if (before.Transactions is not { Stamp: > 0 and var stamp })
            return (served, false);
        var pace = new PollingPace(smr.System);
        while (MayHaveLockUpTo(await Query<ShardTransactions>(shard, new GetTransactions(), cancellation).ConfigureAwait(false), stamp))
            await pace.Pause(cancellation).ConfigureAwait(false);
        var after = await Query<Holdings>(shard, new GetHoldings(), cancellation).ConfigureAwait(false);
        return (after.Position == before.Position ? served : [], true);
    }
}
