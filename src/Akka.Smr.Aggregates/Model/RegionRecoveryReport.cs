namespace Akka.Smr.Aggregates;

/// <summary>The result of a region's recovery.</summary>
public sealed record RegionRecoveryReport
{
    /// <summary>The region's name.</summary>
    public required string Region { get; init; }

    /// <summary>The recovery of group 0; null if this call did not need to recover it.</summary>
    public RecoveryReport? Coordinator { get; init; }

    /// <summary>All shards, sorted by number.</summary>
    public IReadOnlyList<ShardRecovery> Shards { get; init; } = [];

    /// <summary>The slices on whose owner the shards disagreed, or that no shard held, sorted by slice.</summary>
    public IReadOnlyList<SliceInDoubt> SlicesInDoubt { get; init; } = [];

    /// <summary>
    /// The other regions that have not answered. If a shard has lost its first transaction with one of them, that transaction is only
    /// partly applied. The shard's nodes log an error and report degraded health when that region answers again.
    /// </summary>
    public IReadOnlyList<string> UncomparedRegions { get; init; } = [];
}

/// <summary>The outcome of a recovery for one shard.</summary>
public sealed record ShardRecovery
{
    /// <summary>The shard's group number.</summary>
    public int Shard { get; init; }

    /// <summary>Whether it was recovered.</summary>
    public ShardRecoveryOutcome Outcome { get; init; }

    /// <summary>For a recovered shard, see <see cref="RecoveryReport.RecoveredIndex"/>; otherwise zero.</summary>
    public long RecoveredIndex { get; init; }

    /// <summary>For a recovered shard, see <see cref="RecoveryReport.RecoveredTerm"/>; otherwise zero.</summary>
    public long RecoveredTerm { get; init; }

    /// <summary>The names of its members. The region adds more if they are fewer than <c>replicas</c>.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>For a lost shard, what has happened to its data; otherwise null.</summary>
    public string? Detail { get; init; }
}

/// <summary>The outcomes of a recovery for one shard.</summary>
public enum ShardRecoveryOutcome
{
    /// <summary>It kept its majority, and has lost nothing.</summary>
    Intact = 0,

    /// <summary>It continues from its best surviving log.</summary>
    Recovered = 1,

    /// <summary>No replica with its data has answered, so it was removed, as the operator had accepted.</summary>
    Lost = 2,
}

/// <summary>A slice that a recovery could not assign from consistent evidence.</summary>
/// <param name="Slice">The slice, from 0 to 1023.</param>
/// <param name="Shard">The shard that it is assigned to now.</param>
/// <param name="Doubt">What was found.</param>
public sealed record SliceInDoubt(int Slice, int Shard, SliceDoubt Doubt);

/// <summary>The kinds of <see cref="SliceInDoubt"/>.</summary>
public enum SliceDoubt
{
    /// <summary>
    /// A recovered shard had lost the record of giving the slice away. Its older copy was discarded. The aggregates are complete, but the
    /// events in the lost part of that shard's log are missing from the feed.
    /// </summary>
    Duplicated = 0,

    /// <summary>
    /// No copy has survived, so the slice starts empty. <b>Its aggregates are gone.</b> This needs
    /// <see cref="RecoveryOptions.AcceptLossOfShards"/>.
    /// </summary>
    Lost = 1,

    /// <summary>
    /// The slice may have moved on to a shard that has lost it, and continues from the copy in an earlier shard. This needs
    /// <see cref="RecoveryOptions.AcceptLossOfShards"/>.
    /// </summary>
    Stale = 2,
}
