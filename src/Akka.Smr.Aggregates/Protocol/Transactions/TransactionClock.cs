using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>The replicated state that a shard keeps from its first transaction on. It is stored as JSON with the slice ownership.</summary>
internal sealed record TransactionClock
{
    public static TransactionClock Zero { get; } = new();

    /// <summary>The stamp of the last entry of a transaction. Stamps increase along the log, and through handovers.</summary>
    public long Stamp { get; init; }

    /// <summary>
    /// No attempt that has begun at or before this time commits here. One number replaces a record of every aborted attempt. It also stops
    /// other attempts that are as old, and those begin again.
    /// </summary>
    public long Fence { get; init; }

    /// <summary>
    /// For each other shard, by group name, the greatest of its stamps on which this shard has acted. If the other shard's clock is lower,
    /// it has lost a part of a transaction.
    /// </summary>
    public ImmutableSortedDictionary<string, long> Dependencies { get; init => field = value.WithComparers(StringComparer.Ordinal); } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>True from a restore until the shard was compared with the other regions. Its clock stands still meanwhile.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnverified { get; init; }

    /// <summary>The stamps that a restore has kept; null if the shard was not restored. It is not part of the shard's digest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RestoredStamps? Restored { get; init; }

    /// <summary>Returns the greatest stamp of this shard on which another region may rely.</summary>
    public long StampFor(string region) => Math.Min(Stamp, Restored?.LimitFor(region) ?? long.MaxValue);

    /// <summary>Returns true if the shard was restored, and has not been compared with another region since.</summary>
    public bool AwaitsComparisonWith(string region) => Restored?.LimitFor(region) < long.MaxValue;

    /// <summary>Returns the region of a shard's group. A region's name has no dot.</summary>
    public static string RegionOf(string group) => group.Split('.')[0];

    /// <summary>Returns the number of a shard's group; zero for none.</summary>
    public static int ShardOf(string group) =>
        int.TryParse(group.AsSpan(group.IndexOf('.') + 1), CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Returns the clock after an entry, or after the arrival of slices.</summary>
    public TransactionClock Advance(long stamp, long fence, IReadOnlyList<Dependency> dependencies)
    {
        var all = Dependencies;
        foreach (var (group, needed) in dependencies)
            all = needed > all.GetValueOrDefault(group) ? all.SetItem(group, needed) : all;
        return this with { Stamp = Math.Max(Stamp, stamp), Fence = Math.Max(Fence, fence), Dependencies = all };
    }
}
