namespace Akka.Smr.Topics;

/// <summary>The state of a group of topics. Its parts are read one after another.</summary>
/// <param name="Leader">The leader of all partitions; null during an election.</param>
/// <param name="Replicas">The members that store the topics.</param>
/// <param name="InSyncReplicas">The members that keep up with the leader.</param>
/// <param name="Topics">The topics, by name.</param>
/// <param name="ConsumerGroups">The consumer groups, by name.</param>
public sealed record TopicsStatus(
    string? Leader, IReadOnlyList<string> Replicas, IReadOnlyList<string> InSyncReplicas, IReadOnlyList<TopicStatus> Topics,
    IReadOnlyList<ConsumerGroupStatus> ConsumerGroups)
{
    /// <summary>A sentence for the last fork, and one for each consumer group whose next records were deleted.</summary>
    public IReadOnlyList<string> Losses { get; init; } = [];

    /// <summary>The open transactions of Kafka's producers, oldest first.</summary>
    public IReadOnlyList<TopicTransactionStatus> OpenTransactions { get; init; } = [];
}

/// <summary>An open transaction. Readers of its partitions wait at its first record.</summary>
/// <param name="TransactionalId">The producer's <c>transactional.id</c>.</param>
/// <param name="Age">The time for which it has been open.</param>
/// <param name="Timeout">The age at which it is aborted.</param>
/// <param name="Partitions">The number of its partitions.</param>
public sealed record TopicTransactionStatus(string TransactionalId, TimeSpan Age, TimeSpan Timeout, int Partitions);

/// <summary>A topic with its partitions.</summary>
public sealed record TopicStatus(string Name, TopicOptions Options, IReadOnlyList<TopicPartitionStatus> Partitions);

/// <summary>A partition of a topic.</summary>
/// <param name="Partition">Its number.</param>
/// <param name="Start">The lowest offset that can be read.</param>
/// <param name="End">The offset of the next record.</param>
/// <param name="Bytes">The size of its batches.</param>
/// <param name="LostFrom">The offset from which the last restore, recovery or promotion may have lost records; null for none.</param>
public sealed record TopicPartitionStatus(int Partition, long Start, long End, long Bytes, long? LostFrom);

/// <summary>A consumer group.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State">As in Kafka: Empty, PreparingRebalance, CompletingRebalance or Stable.</param>
/// <param name="Members">The number of its members.</param>
/// <param name="Offsets">Its position in each partition of the topics that it is assigned or has committed to.</param>
public sealed record ConsumerGroupStatus(string Name, string State, int Members, IReadOnlyList<ConsumerOffsetStatus> Offsets)
{
    /// <summary>The lag in all partitions together.</summary>
    public long Lag => Offsets.Sum(static offset => offset.Lag);
}

/// <summary>The position of a consumer group in a partition.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The offset of the next record to read; -1 if the group has committed none.</param>
/// <param name="Lag">The offsets from there to the last committed record, including compacted or aborted records and markers.</param>
/// <param name="Missed">The number of records that were deleted before the group read them.</param>
public sealed record ConsumerOffsetStatus(string Topic, int Partition, long Offset, long Lag, long Missed);
