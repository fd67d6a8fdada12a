using Akka.Smr.Topics.Protos;
using Xunit;

namespace Akka.Smr.Topics.Tests;

public sealed class ReaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Stored_position_fails_if_records_were_deleted_from_a_partition_that_it_has_never_read(int partition) => Run(topics =>
    {
        topics.Create(partitions: 3);
        SendAndDelete(2);
        topics.Send([new TopicRecord("t", "a", []) { Partition = 0 }]);
        var position = TopicPosition.Start.After(topics.Records()[0]);
        topics.Await(topics.Client.Alter("t", partitions: 4));
        Assert.Empty(topics.Records(position));

        SendAndDelete(partition);
        Assert.Equal(TopicError.OffsetOutOfRange, Assert.Throws<TopicException>(() => topics.Records(position)).Error);

        void SendAndDelete(int number)
        {
            var sent = topics.Send([new TopicRecord("t", "b", []) { Partition = number }])[0];
            topics.Await(topics.Client.DeleteRecords("t", number, sent.Offset + 1));
        }
    });

    [Fact]
    public void Topic_that_is_created_again_reuses_no_offset() => Run(static topics =>
    {
        topics.Create();
        topics.Send("a", "b");
        topics.Await(topics.Client.Delete("t"));
        topics.Create();
        Array.ForEach(Numbers(4), value => topics.Send(value));

        Assert.Equal(4, topics.Fetch(2).Batches.Count);
        Assert.Equal(TopicError.RecordsLost, Assert.Throws<TopicException>(() => topics.Values(from: 2)).Error);
        Assert.Null(topics.Status.Topics[0].Partitions[0].LostFrom);
    });

    [Fact]
    public void Lagging_replica_reports_no_offset_out_of_range() => Run(members: 3, script: static topics =>
    {
        topics.Create();
        topics.Send("0");
        var status = topics.Status;
        var lagging = status.Replicas.First(name => name != status.Leader);
        Assert.Equal(1, topics.Fetch(0, lagging).End);
        topics.RunFor(0.2);
        topics.World.Network.OneWay(status.Leader!, lagging).Partition();
        topics.Send("1", "2");
        topics.World.After(TimeSpan.FromMilliseconds(300), "heal", () => topics.World.Network.All.Heal());

        Assert.Equal(ErrorCode.None, topics.Fetch(2, lagging).Error);
        Assert.Equal(ErrorCode.OffsetOutOfRange, topics.Fetch(4, lagging).Error);
    });

    [Fact]
    public void Live_reader_follows_new_partitions_and_fails_if_the_topic_is_created_again() => Run(static topics =>
    {
        topics.Create();
        var (records, completion) = topics.Follow("n1", static client => client.Read("t"));
        topics.Send("a");
        topics.Await(topics.Client.Alter("t", partitions: 2));
        topics.Send([new TopicRecord("t", null, Bytes("b")) { Partition = 1 }]);
        topics.Until(() => records.Count == 2);

        topics.Await(Task.WhenAll(topics.Client.Delete("t"), topics.Client.Create("t", 2)));
        topics.Send(Numbers(10));
        Assert.Contains(topics.ErrorOf(completion), new[] { TopicError.RecordsLost, TopicError.UnknownTopicOrPartition });
        Assert.Equal(["a", "b"], records.Select(Text));
    });

    [Fact]
    public void Seek_by_time_finds_the_first_offset_within_batches_and_with_timestamps_out_of_order() => Run(static topics =>
    {
        topics.Create();
        var random = topics.World.RandomOf("times");
        var times = Enumerable.Range(0, 300).Select(i => i == 5 ? 9000L : (i * 10) + random.Next(400)).ToList();
        topics.Send(times.Select(static time =>
            new TopicRecord("t", null, new byte[4000]) { Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(time) }));

        foreach (var start in new[] { 0, 6, 150 })
        {
            topics.Await(topics.Client.DeleteRecords("t", 0, start));
            foreach (var time in times.Where(static (_, i) => i % 7 == 5).Append(9001))
            {
                var expected = times.FindIndex(start, other => other >= time);
                var found = topics.Await(topics.Client.PositionAt("t", DateTimeOffset.FromUnixTimeMilliseconds(time)));
                Assert.Equal(expected < 0 ? times.Count : expected, found.Offsets[0]);
            }
        }
    });

    [Fact]
    public void Administration_refuses_invalid_requests() => Run(static topics =>
    {
        var client = topics.Client;
        Assert.Equal([true, false], [topics.Await(client.Create("t", 2)), topics.Await(client.Create("t", 2))]);
        topics.Send("a");
        Assert.Equal(TopicError.TopicAlreadyExists, topics.ErrorOf(client.Create("t", 3)));
        Assert.Equal(TopicError.InvalidTopic, topics.ErrorOf(client.Create("a b")));
        Assert.Equal(TopicError.InvalidPartitions, topics.ErrorOf(client.Create("u", 1025)));
        Assert.Equal(TopicError.InvalidPartitions, topics.ErrorOf(client.Alter("t", 1)));
        Assert.Equal(TopicError.InvalidConfig, topics.ErrorOf(client.Create("u", 1, new() { RetentionBytes = -2 })));
        Assert.Equal(TopicError.OffsetOutOfRange, topics.ErrorOf(client.DeleteRecords("t", 0, 2)));
        Assert.Equal(TopicError.OffsetOutOfRange, topics.ErrorOf(client.SetOffsets("t", "g", new Dictionary<int, long> { [0] = 2 })));
        Assert.Equal(TopicError.UnknownTopicOrPartition, topics.ErrorOf(client.Delete("u")));
        Assert.Equal(TopicError.GroupIdNotFound, topics.ErrorOf(client.DeleteGroup("g")));
    });
}
