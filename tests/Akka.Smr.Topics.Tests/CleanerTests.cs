using Akka.Smr.TestKit;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Consumers;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Akka.Streams.Dsl;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests;

[Trait("Category", "Slow")]
public sealed class CleanerTests
{
    [Fact]
    public void Batch_with_extreme_timestamps_is_compacted_in_steps_with_pauses() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        var records = Enumerable.Range(0, 4096).Select(static i => new BatchRecord(i, i % 2 == 0 ? -1 : long.MaxValue, [1], [], []));
        topics.Produce(new PartitionBatch { Topic = "t", Data = ByteString.CopyFrom(BatchWriter.Write([.. records])) });
        topics.RunFor(2.06);
        Assert.InRange(topics.Fetch(0).CompactedTo, 1, 4095);
        topics.Eventually(() => topics.Records().Count == 1);
        Assert.Equal(TopicError.InvalidPartitions, topics.ErrorOf(topics.Client.Alter("t", partitions: 2)));
    });

    [Fact]
    public void Retention_by_age_fails_an_overtaken_group_until_its_offsets_are_moved() => Run(static topics =>
    {
        topics.Create(options: new TopicOptions { Retention = TimeSpan.FromSeconds(10) });
        topics.Send("a", "b");
        topics.Await(topics.Client.SetOffsets("t", "g", new Dictionary<int, long> { [0] = 1 }));
        topics.RunFor(9);
        topics.Send("c");
        Assert.Equal(["a", "b", "c"], topics.Values());
        topics.RunFor(2);

        Assert.Equal(["c"], topics.Values());
        Assert.Equal(
            TopicError.OffsetOutOfRange, topics.ErrorOf(topics.Follow("n1", static client => client.Consume("t", "g")).Completion));
        topics.Eventually(() => topics.Status.ConsumerGroups[0].Members == 0);
        Assert.Equal(TopicError.OffsetOutOfRange, topics.ErrorOf(topics.Client.Process("t", "g", static _ => [])));
        Assert.Equal(new ConsumerOffsetStatus("t", 0, Offset: 1, Lag: 1, Missed: 1), topics.Status.ConsumerGroups[0].Offsets[0]);
        Assert.Contains("group \"g\"", Assert.Single(topics.Status.Losses), StringComparison.Ordinal);
        topics.Await(topics.Client.SetOffsets("t", "g", new Dictionary<int, long> { [0] = 2 }));
        Assert.Empty(topics.Status.Losses);
    });

    [Fact]
    public void Retention_by_size_keeps_at_least_its_limit_and_applies_after_a_change() => Run(static topics =>
    {
        topics.Create();
        Array.ForEach(Numbers(6), value => topics.Produce(Batch(value)));
        topics.Await(topics.Client.Alter("t", options: new TopicOptions { RetentionBytes = (2 * Batch("0").Data.Length) + 1 }));
        topics.RunFor(2);
        Assert.Equal(["3", "4", "5"], topics.Values());
        topics.Produce(Batch("6"));
        topics.RunFor(2);
        Assert.Equal(["4", "5", "6"], topics.Values());
    });

    [Fact]
    public void Last_tombstone_expires_only_after_the_next_record() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        topics.Send("a", "b", "c");
        Assert.Equal(3, topics.Produce(Batch("b", codec: BatchCodec.Gzip)).Offset);
        topics.Send([new TopicRecord("t", "c", null)]);
        topics.RunFor(1.5);
        Assert.Equal(["a", "b", "c", "b", "-c"], topics.Values());
        topics.RunFor(3);
        Assert.Equal(["b", "-c"], topics.Values(from: 1));
        topics.RunFor(11);
        Assert.Equal(["b", "-c"], topics.Values(from: 1));
        topics.Send("d");
        topics.RunFor(3);

        Assert.Equal([0, 3, 5], topics.Records().Select(static record => record.Offset));
        Assert.Equal(TopicError.TombstonesExpired, Assert.Throws<TopicException>(() => topics.Values(from: 1)).Error);
        var from = new Dictionary<int, long> { [0] = 1 };
        topics.Await(topics.Follow("n1", client => client.ReadCurrent("t", new(0, from), skipExpiredTombstones: true)).Completion);
    });

    [Fact]
    public void Slow_reader_gets_a_key_that_was_replaced_after_its_end_and_fails_at_an_expired_tombstone() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        topics.Send(Numbers(3).Select(static key => new TopicRecord("t", key, new byte[70_000])));
        var (first, second) = (Open(), Open());
        topics.Send([new TopicRecord("t", "1", []), new TopicRecord("t", "0", null)]);
        topics.RunFor(5);
        Assert.Equal(["2", "1", "0"], topics.Await(first.Next(default)).Select(static record => record.KeyText));
        topics.Send("last");
        topics.RunFor(11);
        Assert.Equal(TopicError.TombstonesExpired, topics.ErrorOf(second.Next(default)));

        TopicCursor Open()
        {
            var cursor = new TopicCursor(topics.Gateway, topics.Await(topics.Gateway.Topics())[0]);
            cursor.Add(0, null, end: 3);
            Assert.Single(topics.Await(cursor.Next(default)));
            return cursor;
        }
    });

    [Fact]
    public void Read_from_a_time_fails_only_if_a_tombstone_since_then_has_expired() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        TopicRecord[] records = [new("t", "a", [1]), new("t", "a", null), new("t", "b", [2])];
        topics.Send(records.Select(static (record, i) => record with { Timestamp = DateTimeOffset.FromUnixTimeSeconds(i) }));
        topics.RunFor(15);

        Assert.Equal(TopicError.TombstonesExpired, Assert.Throws<TopicException>(() => From(1)).Error);
        Assert.Equal("b", Assert.Single(From(2)).KeyText);

        List<ConsumedRecord> From(int second) =>
            topics.Records(topics.Await(topics.Client.PositionAt("t", DateTimeOffset.FromUnixTimeSeconds(second))));
    });

    [Fact]
    public void Group_that_resumes_after_a_tombstone_has_expired_fails_unless_it_began_later() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        topics.Send("a", "b", "c");
        Assert.Equal("a", ConsumeOne("early"));
        topics.Send([new TopicRecord("t", "a", null), new TopicRecord("t", "last", [])]);
        topics.RunFor(15);

        Assert.Equal(["b", "c"], [ConsumeOne("late"), ConsumeOne("late")]);
        Assert.Equal(TopicError.TombstonesExpired, Assert.Throws<TopicException>(() => ConsumeOne("early")).Error);
        Assert.Contains("\"early\"", Assert.Single(topics.Status.Losses), StringComparison.Ordinal);

        string ConsumeOne(string group)
        {
            var (read, completion) = topics.Follow("n1", client => client.Consume("t", group).Take(1));
            topics.Await(completion);
            Assert.True(topics.Await(read[0].Commit()));
            return Text(read[0].Record);
        }
    });

    [Theory]
    [InlineData(1ul)]
    [InlineData(2ul)]
    public void Compaction_takes_bounded_steps_matches_a_model_and_leaves_no_rows(ulong seed) => Machine.Run(machine =>
    {
        var (random, written) = (new SeededRandom(seed, "records"), new List<BatchRecord>());
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1, Config = Compacted.ToConfig() });
        for (var round = 0; round < 12; round++)
        {
            var records = Enumerable.Range(written.Count, (round % 4) switch { 0 => 1500, 3 => 1, _ => 1 + random.Next(40) })
                .Select(offset => new BatchRecord(offset, 0, Bytes($"{random.Next(900)}"), random.Chance(0.3) ? null : [1], [])).ToList();
            written.AddRange(records);
            machine.Produce(new PartitionBatch { Topic = "t", Data = ByteString.CopyFrom(BatchWriter.Write(records)) });
            var before = machine.Fetch().CompactedTo;
            machine.Clean(TimeSpan.FromSeconds(random.Next(6)));
            Assert.InRange(machine.Fetch().CompactedTo - before, 0, 2 * Limits.StepRows);
        }

        machine.Clean(TimeSpan.FromSeconds(5), steps: 20);
        var latest = written.GroupBy(static record => Convert.ToHexString(record.Key!), static (_, same) => same.Last());
        var batches = machine.Fetch().Batches;
        Assert.Equal(
            latest.Where(record => record.Value is not null || record.Offset == written.Count - 1)
                .Select(static record => record.Offset).Order(),
            batches.Select(static batch => new RecordBatch(batch.Span).BaseOffset));
        var details = machine.Send<TopicDetails>(new DescribeTopic { Name = "t", WithPartitions = true });
        Assert.Equal(batches.Sum(static batch => batch.Length), details.Partitions[0].Bytes);

        machine.Send<OffsetResult>(new DeleteRecords { Topic = "t", Before = -1 });
        machine.Clean(TimeSpan.Zero);
        Assert.Equal(batches.Count - Limits.StepRows, machine.RowsIn("batches"));
        machine.Clean(TimeSpan.Zero);
        Assert.Equal(0, machine.RowsIn("batches", "keys", "tombstones", "spans", "due"));
    });

    [Fact]
    public void Retention_of_a_compacted_topic_removes_keys_and_tombstones_with_their_records() => Run(static topics =>
    {
        topics.Create(options: Compacted with { Retention = TimeSpan.FromSeconds(6) });
        topics.Send([new TopicRecord("t", "a", [1]), new TopicRecord("t", "b", null)]);
        topics.RunFor(10);
        topics.Produce(Batch("a"));
        topics.RunFor(4);
        Assert.Equal(new TopicPartitionStatus(0, 2, 3, Batch("a").Data.Length, null), topics.Status.Topics[0].Partitions[0]);
        topics.Eventually(() => topics.Status.Topics[0].Partitions[0] is { Start: 3, Bytes: 0 });
    });

    [Fact]
    public void Deleted_topic_leaves_no_rows() => Machine.Run(static machine =>
    {
        string[] tables = ["topics", "partitions", "batches", "spans", "keys", "producers", "due", "offsets"];
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 2, Config = Compacted.ToConfig() });
        machine.Produce(Batch(new string('x', 140_000), new BatchProducer(1, 0, 0)));
        machine.Send<Committed>(new CommitOffsets { Group = "g", Generation = -1, Offsets = { new GroupOffset { Topic = "t" } } });
        machine.Clean(TimeSpan.FromSeconds(3));
        Assert.All(tables, table => Assert.NotEqual(0, machine.RowsIn(table)));

        machine.Send<Ack>(new DeleteTopic { Name = "t" });
        machine.Clean(TimeSpan.FromDays(2));
        Assert.Equal(0, machine.RowsIn(tables));
    });
}
