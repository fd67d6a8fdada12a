using Akka.Smr.Topics.Kafka.Tests.Support;
using Confluent.Kafka;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

public sealed class RestoreTests : IDisposable
{
    private readonly string _backup = Path.GetTempFileName().Replace('\\', '/');

    [Fact]
    public async Task Reader_of_records_that_a_restore_has_lost_gets_an_error_and_all_clients_continue()
    {
        var port = $"smr.topics.kafka.port = {FreePorts.Take(1)[0]}";
        await using var first = new KafkaNode(port);
        var topic = await first.NewTopic();
        using var producer = Producer(first.Server);
        using var consumer = Consumer(first.Server, "mailer").Build();
        consumer.Subscribe(topic);
        await Pass("kept");
        await using (var file = File.Create(_backup))
            await first.Gateway.Group.Backup(file);
        using var latest = Consumer(first.Server, "lost", "auto.offset.reset=latest", "enable.partition.eof=true").Build();
        latest.Subscribe(topic);
        Assert.True(latest.Next().IsPartitionEOF);
        var lost = await Pass("lost");
        latest.Commit(latest.Next());
        consumer.Close();
        await first.System.Terminate();

        await using var second = new KafkaNode($"{port}, smr.groups.topics.restore-from = \"{_backup}\"");
        using (var cache = Consumer(second.Server, "cache").Build())
            Assert.Equal(1, cache.QueryWatermarkOffsets(new(topic, 0), TimeLimit).High.Value);
        var kept = Assert.Single(ReadToEnd(second.Server, topic));
        var offset = (await producer.Send(topic, "key", "new")).Offset.Value;

        Assert.InRange(offset, lost + 1, long.MaxValue);
        using var raw = new RawClient(second.Server);
        var epochs = new Messages.OffsetForLeaderEpochRequest(-1, [new(topic, [new(0, -1, 0), new(0, -1, kept.LeaderEpoch!.Value)])]);
        var ends = raw.Ask<Messages.OffsetForLeaderEpochResponse>(epochs).Topics[0].Partitions;
        Assert.Equal([offset, offset + 1], ends.Select(static end => end.EndOffset));

        using var restarted = Consumer(second.Server, "mailer").Build();
        restarted.Subscribe(topic);
        Assert.Equal(offset, restarted.Next().Offset.Value);

        // The running member may fetch at its old position before it rejoins.
        var seen = new List<string?>();
        while (seen is not [.., "kept", "new"])
        {
            if (Record.Exception(() => seen.Add(latest.Next().Message?.Value)) is { } failure)
                seen.Add($"{Assert.IsType<ConsumeException>(failure).Error.Code}");
        }

        // The backup has only the first group. The other is known from its member, which has rejoined.
        var status = await ReplicatedTopics.Get(second.System).Client().Status();
        Assert.EndsWith("older: \"lost\", \"mailer\".", Assert.Single(status.Losses), StringComparison.Ordinal);
        Assert.Equal(lost, status.Topics[0].Partitions[0].LostFrom);

        Assert.Equal(["kept", "new"], ReadToEnd(second.Server, topic).Select(static record => record.Message.Value));
        Assert.Equal("new", Assert.Single(ReadToEnd(second.Server, topic, from: offset - 10)).Message.Value);
        using var resumed = Consumer(second.Server, "own-offsets").Build();
        resumed.Assign(new TopicPartitionOffset(topic, 0, lost + 1, leaderEpoch: 0));
        Assert.Equal(ErrorCode.PolicyViolation, Assert.Throws<ConsumeException>(resumed.Next).Error.Code);
        Assert.Equal("new", resumed.Next().Message.Value);

        async Task<long> Pass(string value)
        {
            await producer.Send(topic, "key", value);
            var record = consumer.Next();
            consumer.Commit(record);
            return record.Offset.Value;
        }
    }

    [Fact]
    public async Task Idempotent_producer_continues_in_a_topic_that_has_forgotten_it()
    {
        await using var node = new KafkaNode();
        var topic = await node.NewTopic();
        using var producer = Producer(node.Server);
        await producer.Send(topic, "key", "old");
        await node.Gateway.Execute<Protos.Ack>(new Protos.DeleteTopic { Name = topic });
        await node.Gateway.Execute<Protos.Ack>(new Protos.CreateTopic { Name = topic, Partitions = 1 });

        await producer.Send(topic, "key", "new");
        Assert.Equal("new", Assert.Single(ReadToEnd(node.Server, topic)).Message.Value);
        Assert.Matches("out of range", Assert.Throws<ConsumeException>(() => ReadToEnd(node.Server, topic, from: 1)).Message);
    }

    public void Dispose() => File.Delete(_backup);
}
