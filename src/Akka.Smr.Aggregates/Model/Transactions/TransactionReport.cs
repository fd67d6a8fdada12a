namespace Akka.Smr.Aggregates;

/// <summary>The open transactions of a region. Each shard is read at another moment.</summary>
public sealed record TransactionReport
{
    /// <summary>The locks and the unconfirmed commits, oldest first. Each shard contributes at most its 100 oldest.</summary>
    public IReadOnlyList<OpenTransaction> Open { get; init; } = [];

    /// <summary>The number of locked aggregates, including those that are not listed.</summary>
    public int Locks { get; init; }

    /// <summary>The number of unconfirmed commits, including those that are not listed.</summary>
    public int Commits { get; init; }

    /// <summary>The shards without a majority that were read from a single replica, which may lag.</summary>
    public IReadOnlyList<int> StaleShards { get; init; } = [];

    /// <summary>The shards that have not answered. Their transactions are missing.</summary>
    public IReadOnlyList<int> UnreachableShards { get; init; } = [];
}

/// <summary>The part that one aggregate has in an open transaction.</summary>
public sealed record OpenTransaction
{
    /// <summary>The transaction's id.</summary>
    public required string Id { get; init; }

    /// <summary>Whether the aggregate is locked, or holds the record of the commit.</summary>
    public TransactionPhase Phase { get; init; }

    /// <summary>The aggregate's id.</summary>
    public required string AggregateId { get; init; }

    /// <summary>The number of the aggregate's shard.</summary>
    public int Shard { get; init; }

    /// <summary>The region of the transaction's home: the aggregate whose shard decides the outcome.</summary>
    public required string HomeRegion { get; init; }

    /// <summary>The id of the home.</summary>
    public required string HomeId { get; init; }

    /// <summary>The time since the lock was taken or the commit was decided. It is computed from the clocks of two nodes.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>For a lock, the number of steps that it covers. For a commit, the number of aggregates that must confirm it.</summary>
    public int Steps { get; init; }
}

/// <summary>The phases of an <see cref="OpenTransaction"/>.</summary>
public enum TransactionPhase
{
    /// <summary>The aggregate is locked. Its steps have run, and wait for the outcome.</summary>
    Locked = 0,

    /// <summary>The transaction has committed. Its home keeps the record until all other aggregates have applied their steps.</summary>
    Committed = 1,
}
