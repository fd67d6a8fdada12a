using System.Text;
using Akka.Smr.TestKit;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>The state machine's rules for Kafka's transactions.</summary>
public sealed class TransactionTests
{
    [Theory]
    [InlineData(1ul)]
    [SoakData(2ul)]
    public void Interleaved_transactions_show_only_committed_records_to_every_kind_of_reader(ulong seed) => With(null, (machine, _) =>
    {
        var (random, log) = (new SeededRandom(seed, "steps"), new List<(string Value, Transactor? OpenIn)>());
        var producers = Array.ConvertAll(Numbers(4), id => new Transactor(machine.Send<object>, id));
        foreach (var value in Numbers(300))
        {
            // The first producer's transactions span many others.
            var producer = producers[random.Chance(0.04) ? 0 : 1 + random.Next(3)];
            log.Add((value, producer.Write(value)));
            if (random.Chance(0.5))
                continue;
            var commits = random.Chance(0.3);
            producer.End(commits);
            log = [.. log.Where(one => commits || one.OpenIn != producer).Select(one => one.OpenIn == producer ? (one.Value, null) : one)];
            if (random.Chance(0.9))
                continue;
            var stable = log.TakeWhile(static one => one.OpenIn is null).Select(static one => one.Value).ToList();
            Assert.Equal(stable, Read(machine, new() { MaxBytes = 300 }));
            Assert.Equal(stable, Read(machine, new() { MaxBytes = 300, SkipTo = 0 }));
            Assert.Equal(stable, Read(machine, new() { MaxBytes = 1 + random.Next(3000), Isolation = Isolation.ReadCommitted }));
        }

        Assert.Equal(Numbers(300), Read(machine, new() { Isolation = Isolation.ReadUncommitted }));
    });

    [Fact]
    public void Late_requests_neither_end_nor_join_the_next_transaction() => With(null, static (machine, producer) =>
    {
        var (late, connected) = (producer.Next("aborted"), machine.Index);
        producer.Add(0);
        producer.Produce(late);
        producer.Abort();
        producer.Abort();
        Assert.Equal((ErrorCode.InvalidTxnState, ErrorCode.InvalidTxnState), (producer.End(commits: true), producer.Produce(late)));

        producer.Write("a").Produce(late);
        Assert.Equal(ErrorCode.StaleConnection, producer.End(commits: false, connection: 1, connected));
        Assert.Equal(ErrorCode.None, producer.Write("b").End(commits: true, connection: 2, machine.Index));
        machine.Produce(Batch("c"));
        Assert.Equal(["a", "b", "c"], Read(machine, new()));
    });

    [Fact]
    public void New_epoch_aborts_and_fences_and_only_its_own_request_can_be_repeated() => With(null, static (machine, producer) =>
    {
        var raised = producer.Write("aborted").RaiseEpoch();
        Assert.Equal((1, raised), (raised.Producer.Epoch, producer.RaiseEpoch()));
        var successor = new Transactor(machine.Send<object>).Add(0);

        Assert.Equal((ErrorCode.None, ErrorCode.InvalidProducerEpoch), (successor[0], producer.Produce(producer.Next("zombie"))));
        Assert.Equal(ErrorCode.InvalidProducerEpoch, producer.Stage(1));
        Assert.All(
            [producer.RaiseEpoch().Error, producer.Add(0)[0], producer.End(commits: true)],
            static error => Assert.Equal(ErrorCode.ProducerFenced, error));
        machine.Produce(Batch("a"));
        Assert.Equal(["a"], Read(machine, new()));
    });

    [Fact]
    [Trait("Category", "Slow")]
    public void Exhausted_epoch_gets_a_new_producer_id() => With(null, static (machine, first) =>
    {
        var last = first;
        while (last.Producer.Epoch < short.MaxValue - 1)
            last = new Transactor(machine.Send<object>);
        var raised = last.RaiseEpoch();
        Assert.Equal((first.Producer.Id + 1, 0, raised), (raised.Producer.Id, raised.Producer.Epoch, last.RaiseEpoch()));
    });

    [Fact]
    public void Unknown_partition_or_too_many_add_none() => With(null, static (machine, producer) =>
    {
        Assert.Equal([ErrorCode.OperationNotAttempted, ErrorCode.UnknownTopicOrPartition], producer.Add(0, 7));
        var many = new AddToTransaction { Producer = producer.Producer, Groups = { Numbers(Limits.TransactionParts + 1) } };
        Assert.Equal(ErrorCode.PolicyViolation, machine.Send<Committed>(many).Errors[0]);
        Assert.Equal(0, machine.RowsIn("open", "parts"));
    });

    [Fact]
    public void Offsets_move_with_the_commit_unless_a_later_one_was_sent() => With(null, static (machine, producer) =>
    {
        Assert.Equal((ErrorCode.UnknownMemberId, ErrorCode.IllegalGeneration), (producer.Stage(9, "gone", 0), producer.Stage(9, "", 5)));
        var other = new Transactor(machine.Send<object>, "other");
        producer.Stage(1);
        other.Stage(2);
        Assert.Null(Offset());
        Assert.Equal(ErrorCode.NonEmptyGroup, machine.Send<Ack>(new DeleteGroup { Group = "g" }).Error);
        other.Commit();
        producer.Commit();
        Assert.Equal(2, Offset());

        producer.Stage(3);
        machine.Send<Committed>(new CommitOffsets { Group = "g", Generation = -1, Offsets = { new GroupOffset { Topic = "t" } } });
        producer.Commit();
        Assert.Equal(0, Offset());

        long? Offset() => machine.Send<OffsetPage>(new ListOffsets { Group = "g" }).Offsets.SingleOrDefault()?.Offset;
    });

    [Fact]
    public void Compaction_replaces_no_committed_record_by_an_open_or_aborted_one() => With(Compacted, static (machine, producer) =>
    {
        producer.Write("a").Write("b").Commit();
        producer.Write("aborted", key: "a").Write(null, key: "b");
        machine.Clean(TimeSpan.FromSeconds(3));
        producer.Abort();
        producer.Write("c").Commit();
        machine.Clean(TimeSpan.FromSeconds(3));

        // The abort marker stays for readers within its transaction, and the last marker for those that look for the end.
        Assert.Equal(["a", "b", "c"], Read(machine, new() { Isolation = Isolation.ReadCommitted }));
        Assert.Equal([0, 1, 5, 6, 7], Offsets());
        machine.Clean(TimeSpan.FromSeconds(11), steps: 2);
        Assert.Equal([0, 1, 6, 7], Offsets());
        Assert.Equal(0, machine.RowsIn("aborted"));
        var details = machine.Send<TopicDetails>(new DescribeTopic { Name = "t", WithPartitions = true });
        Assert.Equal(All().Batches.Sum(static batch => batch.Length), details.Partitions[0].Bytes);

        FetchedPartition All() => Fetch(machine, new() { Isolation = Isolation.ReadUncommitted });

        IEnumerable<long> Offsets() => All().Batches.Select(static batch => new RecordBatch(batch.Span).BaseOffset);
    });

    [Fact]
    public void Deletion_ends_at_the_stable_offset_and_a_reader_misses_no_marker() => With(null, static (machine, producer) =>
    {
        producer.Write("a").Stage(1);
        producer.Commit();
        producer.Write("aborted").Abort();
        Assert.Equal((0, 0), LagAndMissed());
        producer.Write("b");
        machine.Produce(Batch("c"));
        machine.Clean(TimeSpan.FromDays(8));
        Assert.Equal(4, machine.Send<OffsetResult>(new DeleteRecords { Topic = "t", Before = -1 }).Start);
        producer.Commit();

        Assert.Equal(["b", "c"], Read(machine, new() { Offset = 1 }));
        Assert.Equal(((2, 0), ErrorCode.OffsetOutOfRange), (LagAndMissed(), machine.Fetch().Error));
        machine.Clean(TimeSpan.FromMinutes(5));
        Assert.Equal((ErrorCode.OffsetOutOfRange, 0), (Fetch(machine, new() { Offset = 1 }).Error, machine.RowsIn("aborted")));

        (long, long) LagAndMissed() =>
            machine.Send<OffsetPage>(new ListOffsets { Group = "g" }).Offsets.Select(static one => (one.Lag, one.Missed)).Single();
    });

    [Fact]
    public void Commit_skips_a_topic_that_was_created_again_and_an_idle_id_leaves_no_rows() => With(null, static (machine, producer) =>
    {
        producer.Write("a").Abort();
        producer.Write("b").Stage(1);
        machine.Send<Ack>(new DeleteTopic { Name = "t" });
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1 });
        producer.Commit();
        machine.Clean(TimeSpan.FromDays(7));
        machine.Send<Ack>(new ExpireTransactions());

        Assert.Equal(0, machine.RowsIn("batches", "offsets", "groups", "transactions", "open", "deadlines", "parts", "aborted", "pending"));
        Assert.Equal((ErrorCode.InvalidProducerIdMapping, ErrorCode.None), (producer.Add(0)[0], producer.RaiseEpoch().Error));
    });

    private static void With(TopicOptions? options, Action<Machine, Transactor> script) => Machine.Run(machine =>
    {
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1, Config = options?.ToConfig() });
        script(machine, new Transactor(machine.Send<object>));
    });

    private static FetchedPartition Fetch(Machine machine, PartitionPosition at) =>
        machine.Send<Fetched>(new Fetch { Partitions = { new PartitionPosition(at) { Topic = "t" } }, MaxBytes = 1 << 20 }).Partitions[0];

    /// <summary>Reads to the end, and discards the aborted transactions of each reply as Kafka's clients do.</summary>
    private static List<string> Read(Machine machine, PartitionPosition at)
    {
        var values = new List<string>();
        while (Fetch(machine, at) is var fetched && (fetched.Batches.Count > 0 || (at.HasSkipTo && fetched.SkipTo > 0)))
        {
            if (fetched.SkipTo > 0)
                at.SkipTo = fetched.SkipTo;
            foreach (var bytes in fetched.Batches)
            {
                var batch = new RecordBatch(bytes.Span);
                (var producer, at.Offset) = (batch.Producer.Id, batch.LastOffset + 1);
                var aborted = fetched.Aborted.FirstOrDefault(one => one.Producer == producer && one.FirstOffset < at.Offset);
                if (batch.IsMarker && at.Isolation != Isolation.Filtered)
                    fetched.Aborted.Remove(aborted ?? new());
                else if (aborted is null)
                    values.Add(Encoding.UTF8.GetString(batch.Records()[0].Value!));
            }
        }

        return values;
    }
}
