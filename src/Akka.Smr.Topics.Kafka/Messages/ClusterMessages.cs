using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

/// <summary>Asks for the brokers and for topics: for all topics if the list is null, or empty in version 0.</summary>
internal sealed record MetadataRequest(
    AskedTopic[]? Topics, [Versions(4)] bool AllowsCreation = true, [Versions(8, 10)] bool WithClusterOperations = false,
    [Versions(8)] bool WithTopicOperations = false);

internal sealed record AskedTopic([Versions(10)] Uuid Id, string Name);

internal sealed record MetadataResponse(
    [Versions(3)] int ThrottleMs, MetadataBroker[] Brokers, [Versions(2)] string? ClusterId, [Versions(1)] int Controller,
    MetadataTopic[] Topics, [Versions(8, 10)] int Operations);

internal sealed record MetadataBroker(int Id, string Host, int Port, [Versions(1)] string? Rack = null);

internal sealed record MetadataTopic(
    KafkaError Error, string Name, [Versions(10)] Uuid Id, [Versions(1)] bool IsInternal, MetadataPartition[] Partitions,
    [Versions(8)] int Operations);

internal sealed record MetadataPartition(
    KafkaError Error, int Partition, int Leader, [Versions(7)] int LeaderEpoch, int[] Replicas, int[] InSync, [Versions(5)] int[] Offline);

internal sealed record FindCoordinatorRequest(string Key, [Versions(1)] bool IsForTransaction);

internal sealed record FindCoordinatorResponse(
    [Versions(1)] int ThrottleMs, KafkaError Error, [Versions(1)] string? Message, int Id, string Host, int Port);

internal sealed record DescribeClusterRequest(bool WithOperations);

internal sealed record DescribeClusterResponse(
    int ThrottleMs, KafkaError Error, string? Message, string ClusterId, int Controller, ClusterBroker[] Brokers, int Operations);

internal sealed record ClusterBroker(int Id, string Host, int Port, string? Rack = null);

/// <summary>Asks for the sizes of partitions: of all if the list is null.</summary>
internal sealed record DescribeLogDirsRequest(ByTopic<int>[]? Topics);

internal sealed record DescribeLogDirsResponse(int ThrottleMs, LogDir[] Dirs);

internal sealed record LogDir(KafkaError Error, string Path, ByTopic<PartitionSize>[] Topics);

internal sealed record PartitionSize(int Partition, long Bytes, long Lag = 0, bool IsFuture = false);

internal sealed record ElectLeadersRequest([Versions(1)] bool IsUnclean, ByTopic<int>[] Topics, int TimeoutMs);

internal sealed record ElectLeadersResponse(int ThrottleMs, [Versions(1)] KafkaError Error, ByTopic<ElectionResult>[] Topics);

internal sealed record ElectionResult(int Partition, KafkaError Error, string? Message = null);

internal sealed record ListPartitionReassignmentsRequest(int TimeoutMs, ByTopic<int>[] Topics);

internal sealed record ListPartitionReassignmentsResponse(
    int ThrottleMs, KafkaError Error, string? Message, ByTopic<Reassignment>[] Topics);

internal sealed record Reassignment(int Partition, int[] Replicas, int[] Adding, int[] Removing);
