using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using CsCheck;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Drives the classic group protocol as Kafka's clients do.</summary>
public sealed class GroupProtocolTests
{
    [Theory]
    [InlineData("before its join")]
    [InlineData("before its sync")]
    [InlineData("when stable")]
    public void Group_settles_and_refuses_the_commit_of_a_leader_that_has_paused(string phase) => Run(topics =>
    {
        topics.Create();
        var paused = topics.Await(Join(topics));
        topics.Await(Sync(topics, paused));
        var joining = Join(topics);
        topics.RunFor(0.1);
        Assert.Equal([ErrorCode.RebalanceInProgress, ErrorCode.None], [Beat(topics, paused), Commit(topics, paused)]);
        if (phase != "before its join")
        {
            (var old, paused) = (paused, topics.Await(Join(topics, paused.Member)));
            Assert.Equal([ErrorCode.IllegalGeneration, ErrorCode.RebalanceInProgress], [Commit(topics, old), Commit(topics, paused)]);
            var follower = topics.Await(joining);
            var syncing = Sync(topics, follower);
            if (phase == "when stable")
                topics.Await(Sync(topics, paused));
            Assert.Equal(phase == "when stable" ? follower.Member : "", topics.Await(syncing).Assignment.ToStringUtf8());
            topics.Eventually(() => Beat(topics, follower) == ErrorCode.RebalanceInProgress);
            joining = Join(topics, follower.Member);
        }

        var survivor = topics.Await(joining);
        Assert.Equal(survivor.Member, Assert.Single(survivor.Members).Name);
        topics.Await(Sync(topics, survivor));
        Assert.Equal([ErrorCode.UnknownMemberId, ErrorCode.None], [Commit(topics, paused), Commit(topics, survivor)]);
    });

    [Fact]
    public void Member_that_only_sends_heartbeats_is_removed_after_the_rebalance_timeout() => Run(static topics =>
    {
        var stuck = topics.Await(Join(topics));
        var joining = Join(topics);
        topics.Eventually(() => Beat(topics, stuck) == ErrorCode.UnknownMemberId);
        Assert.Single(topics.Await(joining).Members);
        topics.Eventually(() => topics.Status.ConsumerGroups.Count == 0);
    });

    [Fact]
    public void Failover_restarts_sessions_and_causes_no_rebalance() => Run(members: 3, script: static topics =>
    {
        topics.Create();
        var member = topics.Await(Join(topics));
        topics.Await(Sync(topics, member));
        topics.RunFor(5);
        topics.Send("a");
        topics.World[topics.Status.Leader!].Kill();
        topics.Send("b");
        topics.RunFor(4);

        Assert.Equal([ErrorCode.None, ErrorCode.None], [Commit(topics, member), Beat(topics, member)]);
        Assert.Equal(1, topics.Await(topics.On("p2").Gateway.Consumers.Offsets("g"))[0].Offset);
    });

    [Fact]
    public void Invalid_joins_leave_the_group_undisturbed() => Run(static topics =>
    {
        var member = topics.Await(Join(topics));
        topics.Await(Sync(topics, member));
        Assert.Equal(ErrorCode.UnknownMemberId, ErrorOf(static join => join.Member = "other"));
        Assert.Equal(ErrorCode.InvalidGroupId, ErrorOf(static join => join.Group = ""));
        Assert.Equal(ErrorCode.InvalidSessionTimeout, ErrorOf(static join => join.SessionTimeoutMs = 1));
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, ErrorOf(static join => join.Protocols[0].Name = "sticky"));
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, ErrorOf(static join => join.Protocols.Clear()));
        Assert.Equal(
            ErrorCode.GroupMaxSizeReached, ErrorOf(static join => join.Protocols[0].Data = ByteString.CopyFrom(new byte[115_000])));
        Assert.Equal(ErrorCode.MemberIdRequired, ErrorOf(static join => join.RequiresMemberId = true));
        Assert.Equal(TopicError.NonEmptyGroup, topics.ErrorOf(topics.Client.DeleteGroup("g")));
        Assert.Equal(ErrorCode.None, Beat(topics, member));

        ErrorCode ErrorOf(Action<JoinGroup> change) => topics.Await(Join(topics, change: change)).Error;
    });

    [Fact]
    public void Lists_of_members_groups_and_topics_span_several_pages() => Run(static topics =>
    {
        for (var i = 0; i < 5; i++)
            _ = Join(topics, change: static join => join.ClientId = new string('c', 30_000));
        topics.Await(Task.WhenAll(Numbers(130).Select(async name =>
        {
            await topics.Client.Create(name);
            await Join(topics, change: join => join.Group = name);
        })));

        Assert.Equal(5, topics.Await(topics.Gateway.Consumers.Describe("g")).Members.DistinctBy(static one => one.Member).Count());
        Assert.True(topics.Status is { Topics.Count: 130, ConsumerGroups.Count: 131 });
    });

    [Fact]
    public void Damaged_subscriptions_and_assignments_are_read_without_failure()
    {
        ParserCheck.NeverThrows(
            ParserCheck.Text.Select(static topic => ConsumerProtocol.WriteSubscription(topic).ToByteArray()),
            static bytes => ConsumerProtocol.ReadSubscription(ByteString.CopyFrom(bytes)));
        ParserCheck.NeverThrows(
            Gen.Int[0, 9].Array[0, 5].Select(static numbers => ConsumerProtocol.WriteAssignment([("t", numbers)]).ToByteArray()),
            static bytes => ConsumerProtocol.ReadAssignment(ByteString.CopyFrom(bytes)));
    }

    private static Task<Joined> Join(TopicsWorld topics, string member = "", Action<JoinGroup>? change = null)
    {
        var join =
            new JoinGroup { Group = "g", Member = member, SessionTimeoutMs = 6000, RebalanceTimeoutMs = 20_000, ProtocolType = "test" };
        join.Protocols.Add(new NamedBytes { Name = "range" });
        change?.Invoke(join);
        return topics.Gateway.Consumers.Join(join);
    }

    /// <summary>Assigns each member its own id.</summary>
    private static Task<Synced> Sync(TopicsWorld topics, Joined joined) => topics.Gateway.Consumers.Sync(new SyncGroup
    {
        Group = "g",
        Member = joined.Member,
        Generation = joined.Generation,
        Assignments = { joined.Members.Select(static one => new NamedBytes { Name = one.Name, Data = ByteString.CopyFromUtf8(one.Name) }) },
    });

    private static ErrorCode Beat(TopicsWorld topics, Joined joined) =>
        topics.Execute<Ack>(new Heartbeat { Group = "g", Member = joined.Member, Generation = joined.Generation }).Error;

    private static ErrorCode Commit(TopicsWorld topics, Joined joined) => topics.Execute<Committed>(new CommitOffsets
    {
        Group = "g",
        Member = joined.Member,
        Generation = joined.Generation,
        Offsets = { new GroupOffset { Topic = "t", Offset = 1 } },
    }).Errors[0];
}
