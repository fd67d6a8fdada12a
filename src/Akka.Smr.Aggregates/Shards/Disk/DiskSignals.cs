using System.Collections.Concurrent;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>
/// Tells a node's region which of its shards are on disk and which have rows to upgrade, so that it need not query them. Thread-safe.
/// </summary>
internal sealed class DiskSignals
{
    // By shard: true if it has rows to upgrade.
    private readonly ConcurrentDictionary<int, bool> _shards = new();

    public bool IsEmpty => _shards.IsEmpty;

    public void Report(int shard, bool isUpgrading) => _shards[shard] = isUpgrading;

    /// <summary>Removes and returns the latest report of each shard, in the order of their numbers.</summary>
    public IEnumerable<(int Shard, bool IsUpgrading)> Take()
    {
        foreach (var shard in _shards.Keys.Order())
        {
            if (_shards.TryRemove(shard, out var isUpgrading))
                yield return (shard, isUpgrading);
        }
    }
}
