using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests.Support;

/// <summary>Sends the commands of a transactional Kafka producer, for the topic "t" and the consumer group "g".</summary>
internal sealed class Transactor
{
    private readonly Dictionary<int, int> _sequences = [];

    public Transactor(Func<IMessage, object> send, string id = "id", int timeoutMs = 600_000)
    {
        Send = send;
        var command = new InitTransactions { Producer = new() { TransactionalId = id, Id = -1 }, TimeoutMs = timeoutMs };
        Producer = ((TransactionsInitialized)send(command)).Producer;
    }

    public Func<IMessage, object> Send { get; set; }

    public TransactionalProducer Producer { get; }

    public TransactionsInitialized RaiseEpoch() =>
        (TransactionsInitialized)Send(new InitTransactions { Producer = Producer, TimeoutMs = 1000 });

    public ErrorCode[] Add(params int[] partitions) => [.. ((Committed)Send(new AddToTransaction
    {
        Producer = Producer,
        Topics = { new TopicPartitions { Topic = "t", Partitions = { partitions } } },
    })).Errors];

    public PartitionBatch Next(string? value, string? key = null, int partition = 0)
    {
        var sequence = _sequences[partition] = _sequences.GetValueOrDefault(partition, -1) + 1;
        var data = BatchWriter.Write(
            [new BatchRecord(0, 0, Bytes(key ?? value!), value is null ? null : Bytes(value), [])],
            new BatchProducer(Producer.Id, (short)Producer.Epoch, sequence), flags: RecordBatch.TransactionalFlag);
        return new() { Topic = "t", Partition = partition, Data = ByteString.CopyFrom(data), TransactionalId = Producer.TransactionalId };
    }

    public ErrorCode Produce(PartitionBatch batch) =>
        ((Produced)Send(new ProduceTransactional { Produce = new() { Batches = { batch } } })).Results[0].Error;

    public Transactor Write(string? value, string? key = null, int partition = 0)
    {
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Add(partition)[0], Produce(Next(value, key, partition))));
        return this;
    }

    public ErrorCode Stage(long offset, string member = "", int generation = -1)
    {
        Send(new AddToTransaction { Producer = Producer, Groups = { "g" } });
        var commit = new CommitOffsets { Group = "g", Member = member, Generation = generation };
        commit.Offsets.Add(new GroupOffset { Topic = "t", Offset = offset });
        return ((Committed)Send(new StageOffsets { Producer = Producer, Commit = commit })).Errors[0];
    }

    public ErrorCode End(bool commits, long connection = 0, long connectedAfter = 0) => ((Ack)Send(new EndTransaction
    {
        Producer = new(Producer) { ConnectedAfter = connectedAfter },
        Commits = commits,
        Connection = connection,
    })).Error;

    public void Commit() => Assert.Equal(ErrorCode.None, End(commits: true));

    public void Abort() => Assert.Equal(ErrorCode.None, End(commits: false));
}
