using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Requests;

internal sealed record ProduceRequest(bool IsTransactional, short Acks, List<(string Topic, int Partition, Memory<byte> Data)> Batches)
{
    public static ProduceRequest Read(WireReader from)
    {
        var (isTransactional, acks) = (from.Version >= 3 && from.String().Length > 0, from.Int16());
        from.Skip(sizeof(int)); // The timeout. The group's request-timeout applies instead.
        return new(isTransactional, acks, from.Partitions((topic, partition) => (topic, partition, from.Bytes())));
    }
}

internal sealed record InitProducerIdRequest(bool IsTransactional)
{
    public static InitProducerIdRequest Read(WireReader from) => new(from.String().Length > 0);
}

internal sealed record FetchRequest(int MaxWaitMs, int MinBytes, int MaxBytes, bool IsIncremental, List<PartitionPosition> Positions)
{
    public static FetchRequest Read(WireReader from)
    {
        from.Skip(sizeof(int)); // The replica id.
        var (maxWait, minBytes, maxBytes) = (from.Int32(), from.Int32(), from.Int32());
        from.Skip(sizeof(byte)); // The isolation level. Without transactions, both levels read the same.
        from.Skip(sizeof(int), since: 7); // The session id.
        var sessionEpoch = from.Version >= 7 ? from.Int32() : -1;
        return new(maxWait, minBytes, maxBytes, sessionEpoch > 0, from.Partitions((topic, partition) =>
        {
            from.Skip(sizeof(int), since: 9); // The leader epoch.
            var offset = from.Int64();
            from.Skip(sizeof(long), since: 5); // A follower's first offset.
            return new PartitionPosition { Topic = topic, Partition = partition, Offset = offset, MaxBytes = Math.Max(1, from.Int32()) };
        }));
    }
}

internal sealed record ListOffsetsRequest(List<(string Topic, int Partition, long Timestamp)> Partitions)
{
    public const long Latest = -1, Earliest = -2;

    public static ListOffsetsRequest Read(WireReader from)
    {
        from.Skip(sizeof(int)); // The replica id.
        from.Skip(sizeof(byte), since: 2); // The isolation level.
        return new(from.Partitions((topic, partition) => (topic, partition, from.Int64())));
    }
}

internal sealed record DeleteRecordsRequest(List<DeleteRecords> Commands)
{
    public static DeleteRecordsRequest Read(WireReader from) =>
        new(from.Partitions((topic, partition) => new DeleteRecords { Topic = topic, Partition = partition, Before = from.Int64() }));
}
