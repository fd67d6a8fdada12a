using System.Text;
using Akka.Actor;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Product.Simulation.Workloads.Topics;

/// <summary>
/// A Kafka producer that appends to several lists in one transaction. It may abort, die, pause beyond its timeout, or be fenced by another
/// with its id. Its records share a command, because transactions are atomic but not isolated, and the oracle demands both.
/// </summary>
internal sealed class TopicTransaction(IRun run, ClientPool clients, TopicsGateway gateway)
{
    /// <summary>The consumer group whose offset is a value that the transaction has appended. The metadata names its list.</summary>
    public const string Group = "transactor";

    private const int TimeoutMs = 1000;

    public async Task<Answer> Append(string topic, ILookup<int, Step> byPartition)
    {
        var commits = false;
        try
        {
            if (await Write(topic, byPartition) is not { } producer)
                return NoEffect("was refused");
            if (clients.Random.Chance(0.1))
                return NoEffect("was abandoned");
            await clients.DelayUpTo(clients.Random.Chance(0.2) ? 2 * TimeoutMs : 50);
            commits = clients.Random.Chance(0.75);
            var ended = await gateway.Records.End(new EndTransaction { Producer = producer, Commits = commits });
            if (!commits || ended.Error != ErrorCode.None)
                return NoEffect(commits ? $"got {ended.Error}" : "was aborted");
            run.Count("topic transaction was committed");
            return new Answer(SmrOutcome.Done);
        }
        catch (AkkaException failure)
        {
            return commits ? Answer.None with { Detail = failure.Message } : NoEffect("was interrupted");
        }
    }

    private static ByteString BatchOf(TransactionalProducer producer, IEnumerable<Step> steps) => ByteString.CopyFrom(BatchWriter.Write(
        [
            .. steps.Select(static (step, i) =>
                new BatchRecord(i, 0, Encoding.UTF8.GetBytes(step.List.Name), BitConverter.GetBytes(step.Values[0]), [])),
        ],
        new BatchProducer(producer.Id, (short)producer.Epoch, 0),
        flags: RecordBatch.TransactionalFlag));

    private async Task<TransactionalProducer?> Write(string topic, ILookup<int, Step> byPartition)
    {
        var (id, first) = ($"producer-{clients.Random.Next(3)}", byPartition.First().First());
        var init = new InitTransactions { Producer = new() { TransactionalId = id, Id = -1 }, TimeoutMs = TimeoutMs };
        var producer = (await gateway.Execute<TransactionsInitialized>(init)).Producer;
        var partitions = new TopicPartitions { Topic = topic, Partitions = { byPartition.Select(static steps => steps.Key) } };
        await gateway.Execute<Committed>(new AddToTransaction { Producer = producer, Topics = { partitions }, Groups = { Group } });
        var written = await gateway.Records.Produce(
        [
            .. byPartition.Select(steps =>
                new PartitionBatch { Topic = topic, Partition = steps.Key, Data = BatchOf(producer, steps), TransactionalId = id }),
        ]);
        var offset = new GroupOffset { Topic = topic, Offset = first.Values[0], Metadata = first.List.Name };
        var staged = await gateway.Consumers.Commit(new() { Group = Group, Generation = -1, Offsets = { offset } }, producer, default);
        return staged is [ErrorCode.None] && written.All(static result => result.Error == ErrorCode.None) ? producer : null;
    }

    private Answer NoEffect(string cause)
    {
        run.Count($"topic transaction {cause}");
        return Answers.Of(new SmrRejectedException(SmrRejection.Unavailable, $"The transaction {cause}."));
    }
}
