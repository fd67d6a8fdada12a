using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Quiescence: an idle group sends no messages and loses nothing by that.</summary>
public sealed class SleepRules
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private static RaftOptions Sleepy { get; } = new() { SleepAfter = TimeSpan.FromSeconds(3) };

    [Fact]
    public void Idle_group_sends_no_messages_and_keeps_its_leader()
    {
        var group = Asleep(3);
        var term = group[1].Replica.Term;
        group.Run(Long);

        Assert.All(group.Members, member => Assert.Empty(member.Sent));
        Assert.All(group.Members, member => Assert.Equal((group[1].Identity, term), (member.Replica.Leader, member.Replica.Term)));
        Assert.Equal(RoleKind.Leader, group[1].Replica.Role);
    }

    [Fact]
    public void Group_does_not_quiesce_unless_configured_to()
    {
        var group = TestGroup.WithLeader(3);
        group.Run(Long);

        Assert.DoesNotContain(group.Members, member => member.Replica.IsAsleep);
    }

    [Fact]
    public void Group_does_not_quiesce_while_it_receives_requests()
    {
        var group = TestGroup.WithLeader(3, Sleepy);
        for (var i = 0; i < 20; i++)
        {
            group.Run(Sleepy.SleepAfter / 2);
            group.Read(group[1]);
        }

        Assert.DoesNotContain(group.Members, member => member.Replica.IsAsleep);
    }

    [Fact]
    public void Command_wakes_all_members_and_completes_immediately()
    {
        var group = Asleep(3);
        group.Run(Long);
        group.Propose(group[1], "a");
        group.Settle();

        Assert.Equal(["a"], group[1].Commands);
        Assert.DoesNotContain(group.Members, member => member.Replica.IsAsleep);
        group.Run(2 * Sleepy.SleepAfter);
        Assert.All(group.Members, member => Assert.Equal(["a"], member.Commands));
        Assert.All(group.Members, member => Assert.True(member.Replica.IsAsleep));
    }

    [Fact]
    public void Response_received_while_quiesced_does_not_keep_a_leader_without_a_quorum_in_office()
    {
        var group = Asleep(3);
        group.Run(Long);
        group.Inject(group[2], group[1], group[1].Replica.Term.Value, new AppendResponse(1, true, group[1].Replica.CommitIndex, default));
        Assert.True(group[1].Replica.IsAsleep);
        group.Isolate(group[1]);

        group.Propose(group[1], "a");
        group.Run(group.Options.ElectionTimeoutMin + (2 * group.Options.HeartbeatInterval));

        Assert.NotEqual(RoleKind.Leader, group[1].Replica.Role);
    }

    [Fact]
    public void A_read_through_a_follower_wakes_its_leader()
    {
        var group = Asleep(3);
        group.Run(Long);
        group.Read(group[2]);
        group.Settle();

        Assert.Single(group[2].EffectsOf(EffectKind.ReadReady));
        Assert.False(group[1].Replica.IsAsleep);
    }

    [Fact]
    public void Quiesced_leader_serves_no_read_before_a_quorum_responds()
    {
        var group = Asleep(3);
        group.Run(Long);
        group.Isolate(group[1]);
        group[2].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group[3].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group.RunUntil(() => group.Leader != group[1]);

        group.Read(group[1]);
        group.Run(Sleepy.ElectionTimeoutMax);

        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
        Assert.NotEqual(RoleKind.Leader, group[1].Replica.Role);
    }

    [Fact]
    public void Lease_expires_during_quiescence()
    {
        var lease = new LeaseTerms(TimeSpan.FromMilliseconds(900), TimeSpan.FromMilliseconds(100));
        var group = new TestGroup(Configuration.Create(TestGroup.Voters(3).Members.ToArray(), lease), Sleepy);
        group.StartAll();
        group.Elect(1);
        FallAsleep(group);
        group.Run(Long);

        group.Read(group[1], ReadMode.Lease);

        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
        group.Settle();
        Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Follower_that_missed_the_quiesce_heartbeat_wakes_the_group_without_a_leader_change()
    {
        var group = TestGroup.WithLeader(3, Sleepy);
        var term = group[1].Replica.Term;
        for (var i = 0; i < 1000 && !group[1].Replica.IsAsleep; i++)
        {
            group.Advance(TimeSpan.FromMilliseconds(10));
            group.FireDueTimers();
            group.Lose(envelope => envelope.To == group[3].Identity && envelope.Body is Heartbeat { Sleep: true });
            group.Settle();
        }

        Assert.True(group[2].Replica.IsAsleep);
        group.Run(2 * Sleepy.ElectionTimeoutMax);

        Assert.Contains(group[3].Sent, envelope => envelope.Body is PreVote);
        Assert.All(group.Members, member => Assert.Equal((group[1].Identity, term), (member.Replica.Leader, member.Replica.Term)));
    }

    [Fact]
    public void Follower_woken_by_a_pre_vote_waits_an_election_timeout_before_granting_it()
    {
        var group = Asleep(3);
        var next = group[1].Replica.Term.Value + 1;
        group.Run(Long);
        group.Inject(group[3], group[2], next, new PreVote(group[3].Replica.LastEntry));
        Assert.False(Assert.Single(group[2].SentTo<PreVoteResponse>(group[3])).Granted);

        group.Advance(Sleepy.ElectionTimeoutMin);
        group.ClearRecorded();
        group.Inject(group[3], group[2], next, new PreVote(group[3].Replica.LastEntry));
        Assert.True(Assert.Single(group[2].SentTo<PreVoteResponse>(group[3])).Granted);
    }

    [Fact]
    public void Leader_lost_hint_in_a_quiesced_group_triggers_a_prompt_election()
    {
        var group = Asleep(3);
        group.Run(Long);
        group[1].Crash();
        group[2].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group[3].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group.Run(Sleepy.ElectionTimeoutMin);

        Assert.NotNull(group.Leader);
    }

    [Fact]
    public void Request_to_a_quiesced_follower_detects_an_unreported_leader_failure()
    {
        var group = Asleep(3);
        group[1].Crash();
        group.Run(Long);
        Assert.Null(group.Leader);

        group.Propose(group[2], "a");

        Assert.Single(group[2].EffectsOf(EffectKind.Refused));
        group.Run(3 * Sleepy.ElectionTimeoutMax);
        Assert.NotNull(group.Leader);
    }

    [Fact]
    public void Lost_leader_is_replaced_after_its_lease_expires()
    {
        var lease = new LeaseTerms(TimeSpan.FromMilliseconds(900), TimeSpan.FromMilliseconds(100));
        var group = new TestGroup(Configuration.Create(TestGroup.Voters(3).Members.ToArray(), lease), Sleepy);
        group.StartAll();
        group.Elect(1);
        FallAsleep(group);
        group[1].Crash();
        group[2].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group.Run(3 * Sleepy.ElectionTimeoutMax);

        Assert.NotNull(group.Leader);
    }

    [Fact]
    [Hazard(70)]
    public void Cluster_time_advances_in_a_quiesced_group_across_a_leader_change()
    {
        var group = Asleep(3);
        var before = group[1].Replica.ClusterTimeAt(group.Now);
        group.Run(Long);
        group[1].Crash();
        group[2].Step(Input.PeerHint(group[1].Identity.Member, PeerHintKind.Lost));
        group.RunUntil(() => group.Leader is not null);

        Assert.InRange(group.Leader!.Replica.ClusterTimeAt(group.Now) - before, Long, Long + (4 * Sleepy.ElectionTimeoutMax));
    }

    [Fact]
    public void Group_does_not_quiesce_before_all_members_are_up_to_date()
    {
        var group = TestGroup.WithLeader(3, Sleepy);
        group[3].WritesAtOnce = false;
        group.Propose(group[1], "a");
        group.Run(3 * Sleepy.SleepAfter);
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat { Sleep: true });

        group[3].WritesAtOnce = true;
        group[3].FinishWrite();
        FallAsleep(group);

        Assert.Equal(["a"], group[3].Commands);
    }

    [Fact]
    public void Group_quiesces_without_a_voter_that_is_down_and_wakes_when_it_returns()
    {
        var group = TestGroup.WithLeader(3, Sleepy);
        group[3].Crash();
        group.Propose(group[1], "a");
        group.Run(3 * Sleepy.SleepAfter);
        Assert.True(group[1].Replica.IsAsleep);

        group[3].Restart();
        group.Run(2 * Sleepy.ElectionTimeoutMax);

        Assert.Equal(["a"], group[3].Commands);
        Assert.Equal(group[1].Identity, group[3].Replica.Leader);
    }

    /// <summary>
    /// Regression for seed 3011733: the leader capped the commit index at the end of this voter's log, so the voter seemed to be up to
    /// date.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lagging_voter_that_receives_only_the_quiesce_heartbeat_catches_up(bool hasSlept)
    {
        var group = hasSlept ? Asleep(3) : TestGroup.WithLeader(3, Sleepy);
        group.Isolate(group[3]);
        group.Propose(group[1], "a");
        group.RunUntil(() => group[1].Replica.IsAsleep);
        Assert.Empty(group[3].Commands);

        group.Heal();
        group.Receive(group[1].Sent.Last(envelope => envelope.To == group[3].Identity));
        group.Run(2 * Sleepy.ElectionTimeoutMax);

        Assert.Equal(["a"], group[3].Commands);
        FallAsleep(group);
    }

    [Fact]
    public void Quiesced_leader_reports_only_the_voter_that_was_down_and_does_not_let_it_quiesce()
    {
        var group = TestGroup.WithLeader(3, Sleepy);
        group.Read(group[1]);
        group.Isolate(group[3]);
        group.RunUntil(() => group[1].Replica.IsAsleep);
        group.Run(Long);

        Assert.Equal([true, true, false], group.Members.Select(member => group[1].Replica.IsLive(member.Identity)));
        Assert.False(group[1].SentTo<Heartbeat>(group[3]).Last().Sleep);
    }

    [Fact]
    public void Group_does_not_quiesce_while_a_learner_is_down()
    {
        var founders = TestGroup.Voters(3).Members.ToArray();
        var group = new TestGroup(Configuration.Create([.. founders, new Member(TestGroup.Named(4), MemberRole.Learner)]), Sleepy);
        group.StartAll();
        group.Elect(1);
        group.Read(group[1]);
        group[4].Crash();
        group.Run(3 * Sleepy.SleepAfter);
        Assert.False(group[1].Replica.IsAsleep);

        group[4].Restart();
        FallAsleep(group);

        // The learner restarts while the group is quiesced, and a peer hint notifies the leader.
        group[4].Crash();
        group[4].Restart();
        Assert.Equal(Identity.None, group[4].Replica.Leader);
        group[1].Step(Input.PeerHint(group[4].Identity.Member, PeerHintKind.Back));
        group.Settle();
        Assert.Equal(group[1].Identity, group[4].Replica.Leader);
    }

    [Fact]
    public void Member_that_may_not_quiesce_keeps_the_group_awake()
    {
        var group = TestGroup.WithLeader(2, Sleepy);
        group.Read(group[1]);
        for (var i = 0; i < 1000; i++)
        {
            group.Advance(TimeSpan.FromMilliseconds(10));
            group.FireDueTimers();
            group.Deliver(envelope => envelope.To == group[2].Identity);
            foreach (var answer in group.Lose(envelope => envelope.Body is HeartbeatResponse))
                group.Receive(answer with { Body = (HeartbeatResponse)answer.Body with { MaySleep = false } });
            group.Settle();
        }

        Assert.DoesNotContain(group.Members, member => member.Replica.IsAsleep);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Group_with_a_witness_quiesces(bool restartsWitness)
    {
        var founders = TestGroup.Voters(2).Members.ToArray();
        var group = new TestGroup(
            Configuration.Create([.. founders, new Member(TestGroup.Named(3), MemberRole.Voter, MemberKind.Witness)]), Sleepy);
        group.StartAll();
        group.Elect(1);
        if (restartsWitness)
        {
            // The witness gets entries only while a commit needs it.
            group[2].Crash();
            group.Propose(group[1], "b");
            group.RunUntil(() => group[1].Replica.CommitIndex == group[1].Replica.LastEntry.Index);
            group[2].Restart();
            group.RunUntil(() => group[2].Replica.CommitIndex == group[1].Replica.CommitIndex);
            group[3].Crash();
            group[3].Restart();
        }

        group.Propose(group[1], "a");
        FallAsleep(group);

        Assert.All(group.Members, member => Assert.True(member.Replica.IsAsleep));
    }

    private static TestGroup Asleep(int voters)
    {
        var group = TestGroup.WithLeader(voters, Sleepy);
        FallAsleep(group);
        return group;
    }

    private static void FallAsleep(TestGroup group)
    {
        group.RunUntil(() => group.Members.TrueForAll(member => member.Replica.IsAsleep));
        group.ClearRecorded();
    }
}
