using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Compaction is enabled for a topic that has records.</summary>
public sealed class LateCompactionTests
{
    private const int MaxBytes = 4096;

    [Fact]
    public void Topic_with_records_becomes_compacted() => Run(static topics =>
    {
        topics.Create();
        topics.Send("a", "b", "a");
        topics.Await(topics.Client.Alter("t", options: Compacted));
        topics.RunFor(5);
        Assert.Equal(["b", "a"], topics.Values());
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Earlier_batches_of_any_codec_keep_their_latest_keys_and_lose_records_without_one(int codec) => Machine.Run(machine =>
    {
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1 });
        Produce(machine, (BatchCodec)codec, [.. Enumerable.Range(0, 900).Select(static i => (i % 9 == 0 ? null : $"{i % 3}", 100))]);
        Produce(machine, (BatchCodec)codec, ("large", 3 * MaxBytes));
        Produce(machine, (BatchCodec)codec, ("", 1), (null, 1), ("1", 1));
        Compact(machine);

        // A reader gets every batch in between, too.
        for (var step = 0; step < 12; step++)
        {
            machine.Clean(TimeSpan.FromSeconds(3));
            Assert.All(machine.Fetch().Batches, batch => Assert.True(codec == 0 || batch.Length <= MaxBytes));
        }

        Assert.Equal([897, 899, 900, 901, 903], Offsets(machine));
        var details = machine.Send<TopicDetails>(new DescribeTopic { Name = "t", WithPartitions = true });
        Assert.Equal(machine.Fetch().Batches.Sum(static batch => batch.Length), details.Partitions[0].Bytes);
        machine.Send<OffsetResult>(new DeleteRecords { Topic = "t", Before = -1 });
        machine.Clean(TimeSpan.Zero);
        Assert.Equal(0, machine.RowsIn("batches", "keys", "tombstones"));
    });

    [Fact]
    public void Compaction_waits_for_a_record_that_no_reply_could_hold_decompressed_until_it_is_deleted() => Machine.Run(static machine =>
    {
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1 });
        Produce(machine, BatchCodec.Gzip, ("a", 1), ("large", MaxBytes));
        Produce(machine, BatchCodec.Gzip, ("a", 1), ("a", 1));
        Compact(machine);
        machine.Clean(TimeSpan.FromMinutes(1), steps: 2);
        Assert.Equal([0, 1, 2, 3], Offsets(machine));

        machine.Send<OffsetResult>(new DeleteRecords { Topic = "t", Before = 2 });
        machine.Clean(TimeSpan.FromMinutes(1), steps: 2);
        Assert.Equal([3], Offsets(machine, from: 2));
    });

    private static void Compact(Machine machine) =>
        Assert.Equal(new Ack(), machine.Send<Ack>(new AlterTopic { Name = "t", Config = Compacted.ToConfig(), MaxBatchBytes = MaxBytes }));

    private static void Produce(Machine machine, BatchCodec codec, params (string? Key, int Bytes)[] records)
    {
        var batch = records.Select(static (one, i) =>
            new BatchRecord(i, 0, one.Key is null ? null : Bytes(one.Key), new byte[one.Bytes], []));
        machine.Produce(new PartitionBatch { Topic = "t", Data = ByteString.CopyFrom(BatchWriter.Write([.. batch], codec: codec)) });
    }

    private static IEnumerable<long> Offsets(Machine machine, long from = 0) =>
        machine.Send<Fetched>(new Fetch { Partitions = { new PartitionPosition { Topic = "t", Offset = from } }, MaxBytes = 1 << 20 })
            .Partitions[0].Batches.SelectMany(static batch => new RecordBatch(batch.Span).Records()).Select(static one => one.Offset);
}
