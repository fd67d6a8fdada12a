using System.Text.Json;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>A reader resumes in a compacted topic from a stored position.</summary>
[Trait("Category", "Slow")]
public sealed class CompactedPositionTests
{
    [Fact]
    public void Expired_tombstone_fails_only_a_reader_that_may_have_seen_its_key() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        topics.Send("a", "gone");
        Delete(topics, "gone", partition: 0);
        var position = After(topics.Records().Take(1));
        Assert.Equal("last", Assert.Single(topics.Records(position)).KeyText);

        Delete(topics, "a", partition: 0);
        Assert.Equal(TopicError.TombstonesExpired, Assert.Throws<TopicException>(() => topics.Records(position)).Error);
    });

    [Fact]
    public void Expired_tombstone_in_an_unread_partition_that_starts_above_zero_is_no_failure() => Run(static topics =>
    {
        topics.Create(topic: "earlier");
        topics.Lose(Fork.Restore, static () => { });
        topics.Create(partitions: 2, options: Compacted);
        topics.Send([new TopicRecord("t", "a", []) { Partition = 0 }]);
        var position = After(topics.Records());
        Delete(topics, "gone", partition: 1);

        Assert.Equal([0, 1], position.Offsets.Keys);
        Assert.Equal("last", Assert.Single(topics.Records(position)).KeyText);
    });

    [Fact]
    public void Fork_that_brings_a_replaced_record_back_fails_only_a_reader_that_has_skipped_it() => Run(static topics =>
    {
        topics.Create(options: Compacted);
        topics.Send("a", "b");
        topics.RunFor(5);
        var (early, late) = (After(topics.Records()), TopicPosition.Start);
        topics.Lose(Fork.Restore, () =>
        {
            topics.Send("a");
            topics.RunFor(5);
            late = After(topics.Records().Take(1));
        });

        Assert.Equal(early.Offsets, late.Offsets);
        Assert.Empty(topics.Records(early));
        Assert.Equal(TopicError.RecordsLost, Assert.Throws<TopicException>(() => topics.Records(late)).Error);
    });

    [Fact]
    public void Processor_reads_its_page_again_if_a_fork_brings_a_skipped_record_back() => Run(members: 3, script: static topics =>
    {
        topics.Create(options: Compacted);
        topics.Create(topic: "out");
        topics.Send("a", "b");
        topics.Await(topics.Client.SetOffsets("t", "copy", new Dictionary<int, long> { [0] = 0 }));
        var (forked, hasBegun) = (new TaskCompletionSource(), false);
        topics.Lose(Fork.Restore, () =>
        {
            topics.Send("a");
            topics.RunFor(5);
            _ = topics.On("p2").ProcessAsync("t", "copy", async record =>
            {
                hasBegun = true;
                await forked.Task.ConfigureAwait(false);
                return [new TopicRecord("out", record.Key, record.Value)];
            });
            topics.Until(() => hasBegun);
        });

        forked.SetResult();
        topics.Eventually(() => topics.Values("out").Contains("b"));
        Assert.Equal(["a", "b"], topics.Values("out"));
    });

    [Fact]
    public void Default_serializer_of_Akka_keeps_a_position() => Run(static topics =>
    {
        var mark = new CompactionMark(4, 5) { Stable = 6 };
        var position = TopicPosition.Start.After(new("t", 1, 2, default, null, null, []) { TopicId = 3, Compaction = mark });
        var serializer = topics.World["n1"].System.Serialization.FindSerializerFor(position);
        var copy = serializer.FromBinary<TopicPosition>(serializer.ToBinary(position));
        Assert.Equal(JsonSerializer.Serialize(position), JsonSerializer.Serialize(copy));
    });

    private static void Delete(TopicsWorld topics, string key, int partition)
    {
        topics.Send([new TopicRecord("t", key, null) { Partition = partition }, new("t", "last", []) { Partition = partition }]);
        topics.RunFor(15);
    }

    private static TopicPosition After(IEnumerable<ConsumedRecord> records) =>
        records.Aggregate(TopicPosition.Start, static (position, record) => Copy(position.After(Copy(record))));

    private static T Copy<T>(T value) => JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value))!;
}
