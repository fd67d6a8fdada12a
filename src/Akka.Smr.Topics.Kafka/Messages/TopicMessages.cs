using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record CreateTopicsRequest(NewTopic[] Topics, int TimeoutMs, [Versions(1)] bool ValidateOnly);

internal sealed record NewTopic(string Name, int Partitions, short Replicas, ReplicaAssignment[] Assignments, ConfigValue[] Configs);

internal sealed record ReplicaAssignment(int Partition, int[] Brokers);

internal sealed record CreateTopicsResponse([Versions(2)] int ThrottleMs, CreatedTopic[] Topics);

internal sealed record CreatedTopic(
    string Name, [Versions(7)] Uuid Id, KafkaError Error, [Versions(1)] string? Message, [Versions(5)] int Partitions = -1,
    [Versions(5)] short Replicas = -1, [Versions(5)] CreatedConfig[]? Configs = null);

internal sealed record CreatedConfig(string Name, string? Value, bool IsReadOnly, byte Source, bool IsSensitive = false);

internal sealed record DeleteTopicsRequest([Versions(6)] TopicReference[] Topics, [Versions(0, 5)] string[] Names, int TimeoutMs);

internal sealed record TopicReference(string? Name, Uuid Id);

internal sealed record DeleteTopicsResponse([Versions(1)] int ThrottleMs, DeletedTopic[] Topics);

internal sealed record DeletedTopic(string? Name, [Versions(6)] Uuid Id, KafkaError Error, [Versions(5)] string? Message);

internal sealed record CreatePartitionsRequest(NewPartitions[] Topics, int TimeoutMs, bool ValidateOnly);

internal sealed record NewPartitions(string Name, int Count, AssignedBrokers[] Assignments);

internal sealed record AssignedBrokers(int[] Brokers);

internal sealed record CreatePartitionsResponse(int ThrottleMs, ExtendedTopic[] Topics);

internal sealed record ExtendedTopic(string Name, KafkaError Error, string? Message);

internal sealed record DeleteRecordsRequest(ByTopic<DeleteRecordsPartition>[] Topics, int TimeoutMs);

internal sealed record DeleteRecordsPartition(int Partition, long Before);

internal sealed record DeleteRecordsResponse(int ThrottleMs, ByTopic<DeleteRecordsResult>[] Topics);

internal sealed record DeleteRecordsResult(int Partition, long Start, KafkaError Error);
