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

    /// <summary>The slices on whose owner the shards disagreed, or that no reachable shard holds, sorted by slice.</summary>
    public IReadOnlyList<SliceInDoubt> SlicesInDoubt { get; init; } = [];
}

/// <summary>What a recovery has done to one shard.</summary>
public sealed record ShardRecovery
{
    /// <summary>The shard's group number.</summary>
    public int Shard { get; init; }

    /// <summary>Whether it was recovered.</summary>
    public ShardRecoveryOutcome Outcome { get; init; }

    /// <summary>For a recovered shard, see <see cref="RecoveryReport.RecoveredIndex"/>; otherwise zero.</summary>
    public long RecoveredIndex { get; init; }

    /// <summary>The names of its members. The region adds more if they are fewer than <c>replicas</c>.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>For a lost shard, the cause and the remedy; otherwise null.</summary>
    public string? Detail { get; init; }
}

/// <summary>The outcomes of a recovery for one shard.</summary>
public enum ShardRecoveryOutcome
{
    /// <summary>It kept its majority, and has lost nothing.</summary>
    Intact = 0,

    /// <summary>It continues from its best surviving log.</summary>
    Recovered = 1,

    /// <summary>No replica with its data has answered, so it stays out of service.</summary>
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

    /// <summary>A recovered shard had lost the slice after its previous shard had dropped it. <b>Its aggregates are gone.</b></summary>
    Lost = 1,

    /// <summary>The slice is in a lost shard, and is not served.</summary>
    Unavailable = 2,

    /// <summary>The slice is in a lost shard, and is served from the older copy that a recovered shard still had.</summary>
    Stale = 3,
}
