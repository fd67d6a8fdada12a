using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Drives members with a group.instance.id as Kafka's clients do. Each is assigned its instance name.</summary>
public sealed class StaticMemberTests
{
    [Fact]
    public void Restarted_member_keeps_its_generation_and_assignment_and_fences_its_predecessor() => Run(static topics =>
    {
        var (a, b) = JoinBoth(topics);
        topics.Restart("n1");
        var next = topics.Await(Join(topics, "a"));

        Assert.Equal((a.Generation, a.Member, "a"), (next.Generation, next.Leader, Sync(topics, next)));
        Assert.Equal([ErrorCode.FencedInstanceId, ErrorCode.None, ErrorCode.None], [Beat(topics, a), Beat(topics, next), Beat(topics, b)]);
        Assert.Equal(ErrorCode.FencedInstanceId, topics.Await(Join(topics, "a", a.Member)).Error);
        var commit = new CommitOffsets { Group = "g", Member = a.Member, Instance = "a", Offsets = { new GroupOffset() } };
        Assert.Equal([ErrorCode.FencedInstanceId], topics.Await(topics.Gateway.Consumers.Commit(commit)));
    });

    [Fact]
    public void Restart_with_another_subscription_starts_a_rebalance_in_which_a_waiting_join_can_be_fenced() => Run(static topics =>
    {
        var (a, _) = JoinBoth(topics);
        var waiting = Join(topics, "b", topic: "other");
        topics.RunFor(0.1);
        Assert.Equal(ErrorCode.RebalanceInProgress, Beat(topics, a));

        _ = Join(topics, "b");
        Assert.Equal(ErrorCode.FencedInstanceId, topics.Await(waiting).Error);
    });

    [Fact]
    public void Member_that_misses_a_rebalance_stays_without_leading_until_its_session_expires() => Run(static topics =>
    {
        var (_, b) = JoinBoth(topics);
        b = topics.Await(Join(topics, "b", b.Member, "other"));
        Assert.Equal(["a", "b"], b.Members.Select(static one => one.Instance));

        Sync(topics, b);
        topics.Eventually(() => Beat(topics, b) == ErrorCode.RebalanceInProgress);
        Assert.Single(topics.Await(Join(topics, "b", b.Member)).Members);
    });

    [Fact]
    public void Members_are_removed_by_instance_and_the_empty_group_stays_for_a_while() => Run(static topics =>
    {
        JoinBoth(topics);
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownMemberId, ErrorCode.None], [Leave("a"), Leave("a"), Leave("b")]);
        Assert.Equal(GroupPhase.Empty, topics.Await(topics.Gateway.Consumers.Describe("g")).Phase);
        topics.Eventually(() => topics.Await(topics.Gateway.Consumers.List()).Count == 0);

        ErrorCode Leave(string name) => topics.Execute<Ack>(new LeaveGroup { Group = "g", Instance = name, KeepsGroup = true }).Error;
    });

    [Fact]
    public void Restore_keeps_a_topics_settings_and_frees_the_instance_names() => Run(members: 3, script: static topics =>
    {
        var stated = new StatedSettings { Values = { new StatedSetting { Name = "max.message.bytes", Value = "9" } } };
        topics.Execute<Ack>(new CreateTopic { Name = "t", Partitions = 1, Stated = stated, Rules = new() { MaxBatchBytes = 9 } });
        var before = topics.Await(Join(topics, "a"));
        topics.Lose(Fork.Restore, static () => { });

        var page = topics.Await(topics.Gateway.Query<TopicPage>(new ListTopics { WithStated = true }));
        Assert.Equal((stated, 9), (page.Stated[0], page.Topics[0].Rules.MaxBatchBytes));
        Assert.Equal(ErrorCode.UnknownMemberId, Beat(topics, before));
        Assert.Equal("a", Sync(topics, topics.Await(Join(topics, "a"))));
    });

    private static (Joined A, Joined B) JoinBoth(TopicsWorld topics)
    {
        topics.Create();
        var (a, joining) = (topics.Await(Join(topics, "a")), Join(topics, "b"));
        topics.RunFor(0.1);
        a = topics.Await(Join(topics, "a", a.Member));
        Assert.Equal(("a", "b"), (Sync(topics, a), Sync(topics, topics.Await(joining))));
        return (a, topics.Await(joining));
    }

    private static Task<Joined> Join(TopicsWorld topics, string instance, string member = "", string topic = "t") =>
        topics.Gateway.Consumers.Join(new JoinGroup
        {
            Group = "g",
            Member = member,
            Instance = instance,
            RequiresMemberId = true,
            SessionTimeoutMs = 20_000,
            RebalanceTimeoutMs = 3000,
            ProtocolType = ConsumerProtocol.Type,
            Protocols = { new NamedBytes { Name = "range", Data = ConsumerProtocol.WriteSubscription(topic) } },
        });

    private static string Sync(TopicsWorld topics, Joined joined)
    {
        var sync = new SyncGroup { Group = "g", Member = joined.Member, Generation = joined.Generation };
        sync.Assignments.Add(joined.Members.Select(static one => new NamedBytes(one) { Data = ByteString.CopyFromUtf8(one.Instance) }));
        return topics.Await(topics.Gateway.Consumers.Sync(sync)).Assignment.ToStringUtf8();
    }

    private static ErrorCode Beat(TopicsWorld topics, Joined joined) => topics.Execute<Ack>(
        new Heartbeat { Group = "g", Member = joined.Member, Generation = joined.Generation, Instance = joined.Member[..1] }).Error;
}
