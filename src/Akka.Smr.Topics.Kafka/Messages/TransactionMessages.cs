using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record InitProducerIdRequest(
    string? TransactionalId, int TimeoutMs, [Versions(3)] long ProducerId = -1, [Versions(3)] short Epoch = -1);

internal sealed record InitProducerIdResponse(int ThrottleMs, KafkaError Error, long ProducerId, short Epoch);

internal sealed record AddPartitionsToTxnRequest(string TransactionalId, long ProducerId, short Epoch, ByTopic<int>[] Topics);

internal sealed record AddPartitionsToTxnResponse(int ThrottleMs, ByTopic<PartitionError>[] Topics);

internal sealed record AddOffsetsToTxnRequest(string TransactionalId, long ProducerId, short Epoch, string Group);

internal sealed record AddOffsetsToTxnResponse(int ThrottleMs, KafkaError Error);

internal sealed record EndTxnRequest(string TransactionalId, long ProducerId, short Epoch, bool Commits);

internal sealed record EndTxnResponse(int ThrottleMs, KafkaError Error);

internal sealed record TxnOffsetCommitRequest(
    string TransactionalId, string Group, long ProducerId, short Epoch, [Versions(3, Otherwise = -1)] int Generation,
    [Versions(3)] string Member, [Versions(3)] string Instance, ByTopic<TxnOffset>[] Topics);

internal sealed record TxnOffset(int Partition, long Offset, [Versions(2, Otherwise = -1)] int LeaderEpoch, string Metadata);

internal sealed record TxnOffsetCommitResponse(int ThrottleMs, ByTopic<PartitionError>[] Topics);
