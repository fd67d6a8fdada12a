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
    public void Read_is_confirmed_by_a_round_sent_after_it_arrived()
    {
        var group = TestGroup.WithLeader(3);
        var waiter = group.Read(group[1]);
        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));

        group.Settle();

        var ready = Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
        Assert.Equal([waiter], ready.Waiters.ToArray());
        Assert.Equal(new LogIndex(1), ready.Index);
    }

    [Fact]
    [Hazard(25)]
    public void Responses_to_an_earlier_round_confirm_no_read()
    {
        var group = TestGroup.WithLeader(3);
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));

        group.Settle();
        Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Rejection_of_a_heartbeat_from_an_earlier_term_of_the_leader_confirms_no_read()
    {
        var group = TestGroup.WithLeader(3);
        group.Run(20 * group.Options.HeartbeatInterval);
        group.Read(group[1]);
        var delayed = group.Lose(envelope => envelope.Body is Heartbeat)[0];
        group.Transfer(group[1], to: 2);
        group.Settle();
        group.Transfer(group[2], to: 1);
        group.Settle();
        group.Receive(delayed);
        var rejection = Assert.Single(group.Lose(envelope => envelope.Body is HeartbeatResponse));

        for (var round = 0; round < ((Heartbeat)delayed.Body).Round; round++)
        {
            group.ClearRecorded();
            group.Read(group[1]);
            group.Receive(rejection);
            Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
            group.Settle();
            Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
        }
    }

    [Fact]
    public void Reads_that_arrive_during_a_round_share_the_next_round()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[1]);
        group.ClearRecorded();
        for (var i = 0; i < 10; i++)
            group.Read(group[1]);
        Assert.Empty(group[1].Sent);

        group.Settle();

        Assert.Equal(11, group[1].EffectsOf(EffectKind.ReadReady).Count());
        Assert.Single(group[1].SentTo<Heartbeat>(group[2]));
    }

    [Fact]
    [Hazard(24)]
    public void Nothing_is_read_before_the_leader_has_committed_in_its_term()
    {
        var group = TestGroup.Of(3);
        VoteRules.BecomeCandidate(group, 1);
        group.Inject(group[2], group[1], 1, new RequestVoteResponse(true));
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));

        group.Settle();
        Assert.Equal(new LogIndex(1), Assert.Single(group[1].EffectsOf(EffectKind.ReadReady)).Index);
    }

    [Fact]
    public void A_deposed_leader_serves_no_read()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Elect(2);
        group.Propose(group[2], "new");
        group.Settle();

        group.Read(group[1]);
        group.Run(2 * group.Options.ElectionTimeoutMax);

        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
        Assert.Single(group[1].EffectsOf(EffectKind.ReadFailed));
    }

    [Fact]
    public void Follower_gets_the_read_index_from_its_leader()
    {
        var group = TestGroup.WithLeader(3);
        var waiter = group.Read(group[2]);

        group.Settle();

        Assert.Equal([waiter], Assert.Single(group[2].EffectsOf(EffectKind.ReadReady)).Waiters.ToArray());
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(5, false)]
    public void A_follower_that_is_a_quorum_with_its_leader_needs_no_round(int voters, bool isAtOnce)
    {
        var group = TestGroup.WithLeader(voters);
        group.ClearRecorded();

        AskLeader(group, group[2]);

        Assert.Equal(isAtOnce, group[2].EffectsOf(EffectKind.ReadReady).Any());
        Assert.Equal(isAtOnce, !group[1].SentTo<Heartbeat>(group[2]).Any());
    }

    [Fact]
    [Hazard(30)]
    public void Read_index_request_of_a_learner_needs_a_heartbeat_round()
    {
        var group = new TestGroup(Configuration.Create([.. TestGroup.Voters(3).Members, new(TestGroup.Named(4), MemberRole.Learner)]));
        group.StartAll();
        group.Elect(1);
        group.Settle();

        AskLeader(group, group[4]);
        Assert.Empty(group[4].EffectsOf(EffectKind.ReadReady));

        group.Settle();
        Assert.Single(group[4].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Follower_read_in_a_joint_configuration_skips_the_round_only_with_a_quorum_of_both_halves()
    {
        var group = TestGroup.WithLeader(5);
        group.Change(group[1], [.. TestGroup.Voters(3).Members]);
        Assert.True(group[1].Replica.Configuration!.IsJoint);

        AskLeader(group, group[2]);

        Assert.Empty(group[2].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    [Hazard(24)]
    public void Follower_read_waits_until_the_leader_has_committed_in_its_term()
    {
        var group = TestGroup.Of(3);
        VoteRules.BecomeCandidate(group, 1);
        group.Inject(group[2], group[1], 1, new RequestVoteResponse(true));
        group.Deliver(envelope => envelope.Body is Heartbeat);

        AskLeader(group, group[2]);
        Assert.Empty(group[2].EffectsOf(EffectKind.ReadReady));

        group.Settle();
        Assert.Equal(new LogIndex(1), Assert.Single(group[2].EffectsOf(EffectKind.ReadReady)).Index);
    }

    [Fact]
    public void Read_index_request_of_a_follower_confirms_no_read_of_the_leader()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[2]);
        group.Read(group[1]);

        group.Deliver(envelope => envelope.Body is ReadIndexRequest);

        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Read_index_response_advances_the_follower_commit_index()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { CommitNewsDelay = TimeSpan.FromMilliseconds(50) });
        group.Propose(group[1], "a");
        group.Settle();
        Assert.Empty(group[2].Commands);

        group.Read(group[2]);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Lose(envelope => envelope.Body is Heartbeat && envelope.To == group[2].Identity);
        group.Settle();

        Assert.Equal(["a"], group[2].Commands);
        Assert.Single(group[2].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Read_index_response_commits_no_unverified_entries()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Propose(group[1], "never committed");
        group.Elect(2);
        group.Propose(group[2], "b");
        group.Settle();
        group.Heal();
        group.Advance(group.Options.HeartbeatInterval);
        group[2].FireTimer();
        DeliverAllButAppendsToMember1();
        Assert.Equal(group[2].Identity, group[1].Replica.Leader);

        group.Read(group[1]);
        DeliverAllButAppendsToMember1();
        Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
        Assert.Empty(group[1].Commands);

        group.Run(group.Options.HeartbeatInterval * 3);
        Assert.Equal(["b"], group[1].Commands);

        void DeliverAllButAppendsToMember1()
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
    public void Read_index_response_for_an_earlier_incarnation_confirms_no_read()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[2]);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        var late = Assert.Single(group.Lose(envelope => envelope.Body is ReadIndexResponse));
        group[2].Crash();
        group[2].Restart();
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Settle();
        group.ClearRecorded();

        // The new incarnation numbers its requests from one again, but has its own incarnation number.
        group.Read(group[2]);
        group.Receive(late);

        Assert.Empty(group[2].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void A_read_without_a_leader_fails_at_once()
    {
        var group = TestGroup.Of(3);

        group.Read(group[2]);

        Assert.Equal(RefusalReason.NotLeader, Assert.Single(group[2].EffectsOf(EffectKind.ReadFailed)).Reason);
    }

    [Fact]
    public void Failed_reads_leave_no_deadline()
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
        Assert.Equal(RefusalReason.NotLeader, Assert.Single(group[2].EffectsOf(EffectKind.ReadFailed)).Reason);

        group.Run(TimeSpan.FromSeconds(4));

        Assert.True(group[2].Replica.Deadline > group.Now.Monotonic);
    }

    [Fact]
    public void Lost_read_index_request_times_out()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[2]);
        group.Lose(envelope => envelope.Body is ReadIndexRequest);

        group.Run(group.Options.ReadTimeout + TimeSpan.FromMilliseconds(50));

        Assert.Equal(RefusalReason.TimedOut, Assert.Single(group[2].EffectsOf(EffectKind.ReadFailed)).Reason);
    }

    /// <summary>Delivers a read index request to the leader and its response, if there is one. Delivers nothing else.</summary>
    private static void AskLeader(TestGroup group, TestMember asker)
    {
        group.Read(asker);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Deliver(envelope => envelope.Body is ReadIndexResponse);
    }
}
