using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Linearizable reads without writing to the log (§6.4).</summary>
public sealed class ReadRules
{
    [Fact]
    public void A_read_is_confirmed_by_a_round_sent_after_it_came()
    {
        var group = TestGroup.Led(3);
        var waiter = group.Read(group[1]);
        Assert.Empty(group[1].Asked(EffectKind.ReadReady));

        group.Settle();

        var ready = Assert.Single(group[1].Asked(EffectKind.ReadReady));
        Assert.Equal([waiter], ready.Waiters.ToArray());
        Assert.Equal(new LogIndex(1), ready.Index);
    }

    [Fact]
    [Hazard(25)]
    public void Answers_to_an_earlier_round_confirm_nothing()
    {
        var group = TestGroup.Led(3);
        group.Pass(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        Assert.Empty(group[1].Asked(EffectKind.ReadReady));

        group.Settle();
        Assert.Single(group[1].Asked(EffectKind.ReadReady));
    }

    [Fact]
    public void Reads_that_come_meanwhile_share_the_next_round()
    {
        var group = TestGroup.Led(3);
        group.Read(group[1]);
        group.Forget();
        for (var i = 0; i < 10; i++)
            group.Read(group[1]);
        Assert.Empty(group[1].Said);

        group.Settle();

        Assert.Equal(11, group[1].Asked(EffectKind.ReadReady).Count());
        Assert.Single(group[1].SaidTo<Heartbeat>(group[2]));
    }

    [Fact]
    [Hazard(24)]
    public void Nothing_is_read_before_the_leader_has_committed_in_its_term()
    {
        var group = TestGroup.Of(3);
        VoteRules.BecomeCandidate(group, 1);
        group.Say(group[2], group[1], 1, new RequestVoteResponse(true));
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        Assert.Empty(group[1].Asked(EffectKind.ReadReady));

        group.Settle();
        Assert.Equal(new LogIndex(1), Assert.Single(group[1].Asked(EffectKind.ReadReady)).Index);
    }

    [Fact]
    public void A_deposed_leader_serves_no_read()
    {
        var group = TestGroup.Led(3);
        group.Isolate(group[1]);
        group.Elect(2);
        group.Propose(group[2], "new");
        group.Settle();

        group.Read(group[1]);
        group.Run(2 * group.Options.ElectionTimeoutMax);

        Assert.Empty(group[1].Asked(EffectKind.ReadReady));
        Assert.Single(group[1].Asked(EffectKind.ReadFailed));
    }

    [Fact]
    public void A_follower_asks_its_leader()
    {
        var group = TestGroup.Led(3);
        var waiter = group.Read(group[2]);

        group.Settle();

        Assert.Equal([waiter], Assert.Single(group[2].Asked(EffectKind.ReadReady)).Waiters.ToArray());
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(5, false)]
    public void A_follower_that_is_a_quorum_with_its_leader_needs_no_round(int voters, bool isAtOnce)
    {
        var group = TestGroup.Led(voters);
        group.Forget();

        AskLeader(group, group[2]);

        Assert.Equal(isAtOnce, group[2].Asked(EffectKind.ReadReady).Any());
        Assert.Equal(isAtOnce, !group[1].SaidTo<Heartbeat>(group[2]).Any());
    }

    [Fact]
    [Hazard(30)]
    public void The_question_of_a_learner_confirms_nothing()
    {
        var group = new TestGroup(Configuration.Create([.. TestGroup.Voters(3).Members, new(TestGroup.Named(4), MemberRole.Learner)]));
        group.StartAll();
        group.Elect(1);
        group.Settle();

        AskLeader(group, group[4]);
        Assert.Empty(group[4].Asked(EffectKind.ReadReady));

        group.Settle();
        Assert.Single(group[4].Asked(EffectKind.ReadReady));
    }

    [Fact]
    public void In_a_joint_configuration_the_two_must_be_a_quorum_of_both_halves()
    {
        var group = TestGroup.Led(5);
        group.Change(group[1], [.. TestGroup.Voters(3).Members]);
        Assert.True(group[1].Replica.Configuration!.IsJoint);

        AskLeader(group, group[2]);

        Assert.Empty(group[2].Asked(EffectKind.ReadReady));
    }

    [Fact]
    [Hazard(24)]
    public void A_follower_too_reads_nothing_before_the_leader_has_committed_in_its_term()
    {
        var group = TestGroup.Of(3);
        VoteRules.BecomeCandidate(group, 1);
        group.Say(group[2], group[1], 1, new RequestVoteResponse(true));
        group.Deliver(envelope => envelope.Body is Heartbeat);

        AskLeader(group, group[2]);
        Assert.Empty(group[2].Asked(EffectKind.ReadReady));

        group.Settle();
        Assert.Equal(new LogIndex(1), Assert.Single(group[2].Asked(EffectKind.ReadReady)).Index);
    }

    [Fact]
    public void The_question_of_a_follower_confirms_no_read_of_the_leader()
    {
        var group = TestGroup.Led(3);
        group.Read(group[2]);
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is ReadIndexRequest);

        Assert.Empty(group[1].Asked(EffectKind.ReadReady));
    }

    [Fact]
    public void The_answer_tells_a_follower_what_is_committed()
    {
        var group = TestGroup.Led(3, new RaftOptions { CommitNewsDelay = TimeSpan.FromMilliseconds(50) });
        group.Propose(group[1], "a");
        group.Settle();
        Assert.Empty(group[2].Commands);

        group.Read(group[2]);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Lose(envelope => envelope.Body is Heartbeat && envelope.To == group[2].Identity);
        group.Settle();

        Assert.Equal(["a"], group[2].Commands);
        Assert.Single(group[2].Asked(EffectKind.ReadReady));
    }

    [Fact]
    public void The_answer_commits_nothing_that_is_not_verified()
    {
        var group = TestGroup.Led(3);
        group.Isolate(group[1]);
        group.Propose(group[1], "never committed");
        group.Elect(2);
        group.Propose(group[2], "b");
        group.Settle();
        group.Heal();
        group.Pass(group.Options.HeartbeatInterval);
        group[2].FireTimer();
        DeliverBarAppendsToTheFirst();
        Assert.Equal(group[2].Identity, group[1].Replica.Leader);

        group.Read(group[1]);
        DeliverBarAppendsToTheFirst();
        Assert.Single(group[1].Asked(EffectKind.ReadReady));
        Assert.Empty(group[1].Commands);

        group.Run(group.Options.HeartbeatInterval * 3);
        Assert.Equal(["b"], group[1].Commands);

        void DeliverBarAppendsToTheFirst()
        {
            while (group.DeliverFirst(envelope => envelope.Body is not AppendEntries || envelope.To != group[1].Identity))
            {
                // Deliver until no other message is in flight.
            }

            group.Lose(_ => true);
        }
    }

    [Fact]
    [Hazard(25)]
    public void An_answer_to_an_earlier_question_confirms_nothing()
    {
        var group = TestGroup.Led(3);
        group.Read(group[2]);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        var late = Assert.Single(group.Lose(envelope => envelope.Body is ReadIndexResponse));
        group[2].Crash();
        group[2].Restart();
        group.Pass(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Settle();
        group.Forget();

        // The new incarnation numbers its requests from one again, but has its own incarnation number.
        group.Read(group[2]);
        group.Receive(late);

        Assert.Empty(group[2].Asked(EffectKind.ReadReady));
    }

    [Fact]
    public void A_read_without_a_leader_fails_at_once()
    {
        var group = TestGroup.Of(3);

        group.Read(group[2]);

        Assert.Equal(RefusalReason.NotLeader, Assert.Single(group[2].Asked(EffectKind.ReadFailed)).Reason);
    }

    [Fact]
    public void Reads_that_have_failed_leave_no_deadline_behind()
    {
        var configuration = Configuration.Create([new(TestGroup.Named(1), MemberRole.Voter), new(TestGroup.Named(2), MemberRole.Learner)]);
        var group = new TestGroup(configuration, new RaftOptions { ReadTimeout = TimeSpan.FromSeconds(5) });
        group.StartAll();
        group.Elect(1);
        group.Settle();
        group.Read(group[2]);
        group[1].Crash();
        group.Lose(_ => true);
        group.Run(TimeSpan.FromSeconds(3));
        Assert.Equal(RefusalReason.NotLeader, Assert.Single(group[2].Asked(EffectKind.ReadFailed)).Reason);

        group.Run(TimeSpan.FromSeconds(4));

        Assert.True(group[2].Replica.Deadline > group.Now.Monotonic);
    }

    [Fact]
    public void A_question_that_is_lost_times_out()
    {
        var group = TestGroup.Led(3);
        group.Read(group[2]);
        group.Lose(envelope => envelope.Body is ReadIndexRequest);

        group.Run(group.Options.ReadTimeout + TimeSpan.FromMilliseconds(50));

        Assert.Equal(RefusalReason.TimedOut, Assert.Single(group[2].Asked(EffectKind.ReadFailed)).Reason);
    }

    /// <summary>Delivers a read index request to the leader and its response, if there is one. Delivers nothing else.</summary>
    private static void AskLeader(TestGroup group, TestMember asker)
    {
        group.Read(asker);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Deliver(envelope => envelope.Body is ReadIndexResponse);
    }
}
