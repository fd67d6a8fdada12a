using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

/// <summary>Appends batches. The group's request-timeout applies instead of the request's.</summary>
internal sealed record ProduceRequest([Versions(3)] string TransactionalId, short Acks, int TimeoutMs, ByTopic<ProducePartition>[] Topics);

internal sealed record ProducePartition(int Partition, Memory<byte> Records);

internal sealed record ProduceResponse(ByTopic<ProduceResult>[] Topics, [Versions(1)] int ThrottleMs = 0);

internal sealed record ProduceResult(
    int Partition, KafkaError Error, long Offset, [Versions(2)] long AppendTime, [Versions(5)] long Start,
    [Versions(8)] RecordError[] RecordErrors, [Versions(8)] string? Message);

internal sealed record RecordError(int Index, string? Message);

internal sealed record FetchRequest(
    int ReplicaId, int MaxWaitMs, int MinBytes, int MaxBytes, bool ReadsCommitted, [Versions(7)] int SessionId,
    [Versions(7, Otherwise = -1)] int SessionEpoch, ByTopic<FetchPartition>[] Topics, [Versions(7)] ByTopic<int>[] Forgotten,
    [Versions(11)] string Rack);

internal sealed record FetchPartition(
    int Partition, [Versions(9, Otherwise = -1)] int CurrentLeaderEpoch, long Offset, [Versions(12, Otherwise = -1)] int LastFetchedEpoch,
    [Versions(5)] long FollowerStart, int MaxBytes);

internal sealed record FetchResponse(
    int ThrottleMs, [Versions(7)] KafkaError Error, [Versions(7)] int SessionId, ByTopic<FetchResult>[] Topics);

internal sealed record FetchResult(
    int Partition, KafkaError Error, long HighWatermark, long StableOffset, [Versions(5)] long Start, AbortedRange[]? Aborted,
    [Versions(11)] int PreferredReplica, RecordSet Records);

internal sealed record AbortedRange(long ProducerId, long FirstOffset);

internal sealed record ListOffsetsRequest(int ReplicaId, [Versions(2)] bool ReadsCommitted, ByTopic<ListOffsetsPartition>[] Topics)
{
    public const long Latest = -1, Earliest = -2;
}

internal sealed record ListOffsetsPartition(
    int Partition, [Versions(4, Otherwise = -1)] int CurrentLeaderEpoch, long Timestamp, [Versions(0, 0)] int MaxOffsets = 1);

internal sealed record ListOffsetsResponse([Versions(2)] int ThrottleMs, ByTopic<ListOffsetsResult>[] Topics);

internal sealed record ListOffsetsResult(
    int Partition, KafkaError Error, [Versions(0, 0)] long[] Offsets, [Versions(1)] long Timestamp, [Versions(1)] long Offset,
    [Versions(4)] int LeaderEpoch);

internal sealed record OffsetForLeaderEpochRequest([Versions(3)] int ReplicaId, ByTopic<EpochPartition>[] Topics);

internal sealed record EpochPartition(int Partition, [Versions(2, Otherwise = -1)] int CurrentLeaderEpoch, int LeaderEpoch);

internal sealed record OffsetForLeaderEpochResponse([Versions(2)] int ThrottleMs, ByTopic<EpochResult>[] Topics);

internal sealed record EpochResult(KafkaError Error, int Partition, [Versions(1)] int LeaderEpoch, long EndOffset);
