using System.Text.Json;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Topics after a restore, a recovery and a promotion.</summary>
[Trait("Category", "Slow")]
public sealed class ForkTests
{
    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    public void Fork_reuses_no_offset_and_fails_only_native_readers_of_lost_records(Fork fork) => Run(members: 3, script: topics =>
    {
        topics.Create();
        topics.Create(topic: "out");
        var (producer, lostProducer) = (topics.Execute<ProducerId>(new InitProducer()).Id, 0L);
        topics.Produce(Batch("kept", new(producer, 0, 0)));
        var reader = topics.Follow("p2", static client => client.Read("t"));
        var consumer = topics.Follow("p2", static client => client.Consume("t", "g"));
        _ = topics.On("p2").Process("t", "copy", static record => [new TopicRecord("out", record.Key, record.Value)]);
        topics.Lose(fork, () =>
        {
            topics.Produce(Batch("lost", new(producer, 0, 1)));
            lostProducer = topics.Execute<ProducerId>(new InitProducer()).Id;
            topics.Eventually(() => reader.Elements.Count + consumer.Elements.Count + topics.Values("out").Count == 6);
        });

        Assert.True(topics.Fetch(2).SkipsToEnd);
        Assert.Equal(0, topics.Produce(Batch("kept", new(producer, 0, 0))).Offset);
        var next = topics.Produce(Batch("new", new(producer, 0, 2))).Offset;
        Assert.True(next > int.MaxValue && topics.Execute<ProducerId>(new InitProducer()).Id > lostProducer);
        Assert.Equal(next, new RecordBatch(topics.Fetch(2).Batches[0].Span).BaseOffset);
        Assert.Equal(["new"], topics.Values(from: 1));
        Assert.Equal(
            [TopicError.RecordsLost, TopicError.RecordsLost], [topics.ErrorOf(reader.Completion), topics.ErrorOf(consumer.Completion)]);
        Assert.False(topics.Await(consumer.Elements[1].Commit()));
        topics.Eventually(() => topics.Values("out") is ["kept", "new"]);
        Assert.True(topics.Status is { Losses.Count: 1, Topics: [_, { Partitions: [{ LostFrom: 1 }] }] });
        Assert.Equal(ErrorCode.None, topics.Produce(Batch("continued", new(lostProducer, 0, 7))).Error);

        // The lost history may have had this topic too. Its retention shows that timers run.
        topics.Create(topic: "later", options: new TopicOptions { Retention = TimeSpan.FromSeconds(1) });
        Assert.Equal(next, topics.Send([new TopicRecord("later", null, [])])[0].Offset);
        topics.Eventually(() => topics.Values("later").Count == 0);
    });

    [Fact]
    public void New_bootstrap_fails_a_running_reader_and_accepts_a_running_producer() => Run(members: 3, script: static topics =>
    {
        topics.Create();
        topics.Send("old");
        var (read, completion) = topics.Follow("p2", static client => client.Read("t"));
        topics.Until(() => read.Count == 1);
        topics.World["p2"].Pause();
        var members = topics.Status.Replicas.Select(name => topics.World[name]).ToList();
        members.ForEach(static node => node.Kill());
        members.ForEach(static node => ReplicatedTopics.Get(node.Restart(wiped: true)));
        topics.Await(topics.On("n1").Create("t"));

        // The read finds the new leader. A batch that went to the old one would have an unknown outcome.
        Assert.Empty(topics.Values());
        topics.Send(Numbers(3));
        topics.World["p2"].Resume();

        Assert.Equal(Numbers(3), topics.Values());
        Assert.Equal(TopicError.RecordsLost, topics.ErrorOf(completion));
    });

    [Fact]
    public void Stored_position_resumes_after_a_restore_and_fails_after_a_new_bootstrap() => Run(static topics =>
    {
        topics.Create();
        topics.Send("a", "b");
        var stored = JsonSerializer.Deserialize<TopicPosition>(JsonSerializer.Serialize(TopicPosition.Start.After(topics.Records()[0])))!;
        topics.World["n1"].Kill();
        ReplicatedTopics.Get(topics.World["n1"].Restart(wiped: true));
        topics.Create();
        topics.Send("c", "d");

        Assert.Equal(TopicError.RecordsLost, Assert.Throws<TopicException>(() => topics.Records(stored)).Error);
        var first = topics.Records()[0];
        Assert.Throws<ArgumentException>(() => stored.After(first));
        topics.Lose(Fork.Restore, static () => { });
        Assert.Equal(["d"], topics.Records(TopicPosition.Start.After(first)).Select(Text));
    });

    [Fact]
    public void Fork_refuses_joins_of_version_1_2_and_replaces_missing_offsets_until_a_group_has_run() => Run(static topics =>
    {
        var lost = "";
        Join("kept");
        topics.Lose(Fork.Restore, () => lost = Join("lost").Member);
        topics.Execute<Ack>(new Heartbeat { Group = "lost", Member = lost });
        topics.Execute<Ack>(new Heartbeat { Group = "new", Member = Join("new").Member });
        topics.RunFor(61);

        Assert.Equal(ErrorCode.None, Join("new").Error);
        Assert.All([Join("kept"), Join("lost"), Join("lost")], static reply => Assert.Equal(ErrorCode.PolicyViolation, reply.Error));
        Assert.Equal(ErrorCode.None, Join("lost", Join("lost").Fork).Error);
        topics.RunFor(61);
        Assert.Equal(ErrorCode.None, Join("kept", sessionMs: 660_000).Error);

        // The member of "lost" has stopped before its first commit.
        topics.RunFor(590);
        Assert.Equal([("kept", true), ("lost", true)], Groups());
        topics.RunFor(90);
        Assert.Equal([("lost", true)], Groups());
        topics.Await(topics.Client.DeleteGroup("lost"));
        Assert.Empty(Groups());

        IEnumerable<(string, bool)> Groups() =>
            topics.Await(topics.Gateway.Consumers.List()).Select(static group => (group.Group, group.IsResuming));

        Joined Join(string group, long reported = 0, int sessionMs = 10_000) => topics.Execute<Joined>(new JoinGroup
        {
            Group = group,
            SessionTimeoutMs = sessionMs,
            ProtocolType = "consumer",
            Protocols = { new NamedBytes { Name = "range" } },
            ReportedFork = reported,
        });
    });

    [Fact]
    public void Promoted_standby_gives_every_consumer_all_new_records() => SimulatedWorld.Run(1, static world =>
    {
        var sites = new SimulatedSites(world, "topics", static node => ReplicatedTopics.Get(node.System), more: static _ => $$"""
            akka.smr.site.snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
            akka.smr.groups.topics { {{Plugins}} }
            """);
        var (east, west) = (new TopicsWorld(world, [], "e1"), new TopicsWorld(world, [], "w1"));
        east.Create();
        east.Send("kept");
        east.RunFor(2);
        var read = west.Follow("w2", static client => client.Read("t")).Elements;
        var consumed = west.Follow("w3", static client => client.Consume("t", "g")).Elements;
        west.Until(() => read.Count == 1);
        Assert.Equal(1, west.Status.Topics[0].Partitions[0].End);
        Assert.Equal(SmrRejection.NotPrimary, Assert.Throws<SmrRejectedException>(() => west.Send("refused")).Reason);
        world.Network.Across(SimulatedSites.East, SimulatedSites.West).Partition();
        east.Send("lost", "lost too");
        Assert.Equal(ErrorCode.None, west.Fetch(3).Error);

        sites.Promote();
        west.Send(Numbers(4));
        west.Until(() => read.Count == 5 && consumed.Count == 5);
        Assert.Equal(["kept", .. Numbers(4)], read.Select(Text));
        Assert.Equal(read.Select(Text), consumed.Select(static one => Text(one.Record)));
        Assert.Equal(4, west.Fetch(3).Batches.Sum(static batch => new RecordBatch(batch.Span).Count));
        Assert.Equal(TopicError.RecordsLost, Assert.Throws<TopicException>(() => west.Values(from: 3)).Error);
    });
}
