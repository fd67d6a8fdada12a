using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record OffsetCommitRequest(
    string Group, [Versions(1, Otherwise = -1)] int Generation, [Versions(1)] string Member, [Versions(7)] string Instance,
    [Versions(2, 4)] long RetentionMs, ByTopic<CommittedOffset>[] Topics);

internal sealed record CommittedOffset(
    int Partition, long Offset, [Versions(6, Otherwise = -1)] int LeaderEpoch, [Versions(1, 1)] long Timestamp, string Metadata);

internal sealed record OffsetCommitResponse([Versions(3)] int ThrottleMs, ByTopic<PartitionError>[] Topics);

internal sealed record PartitionError(int Partition, KafkaError Error);

/// <summary>Asks for a group's offsets: in all partitions if the list is null.</summary>
internal sealed record OffsetFetchRequest(string Group, ByTopic<int>[]? Topics, [Versions(7)] bool RequiresStable);

internal sealed record OffsetFetchResponse(
    [Versions(3)] int ThrottleMs, ByTopic<OffsetFetchResult>[] Topics, [Versions(2)] KafkaError Error);

internal sealed record OffsetFetchResult(int Partition, long Offset, [Versions(5)] int LeaderEpoch, string Metadata, KafkaError Error);

internal sealed record OffsetDeleteRequest(string Group, ByTopic<int>[] Topics);

internal sealed record OffsetDeleteResponse(KafkaError Error, int ThrottleMs, ByTopic<PartitionError>[] Topics);
