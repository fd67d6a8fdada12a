using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Lease reads (§6.4.1): a replicated setting, off by default.</summary>
public sealed class LeaseRules
{
    private static readonly LeaseTerms Terms = new(TimeSpan.FromMilliseconds(800), TimeSpan.FromMilliseconds(100));

    [Fact]
    public void Lease_read_falls_back_to_read_index_without_lease_parameters()
    {
        var group = TestGroup.WithLeader(3);

        group.Read(group[1], ReadMode.Lease);

        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
        group.Settle();
        Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
    }

    [Fact]
    public void Lease_read_needs_no_heartbeat_round()
    {
        var group = Leased();

        group.Read(group[1], ReadMode.Lease);

        Assert.Single(group[1].EffectsOf(EffectKind.ReadReady));
        Assert.Empty(group[1].Sent);
    }

    [Fact]
    [Hazard(26)]
    public void Lease_lasts_from_the_sending_of_the_round_minus_the_drift()
    {
        var group = Leased();
        group.Advance(group.Options.HeartbeatInterval);
        var sent = group.Now.Monotonic;
        group.FireDueTimers();
        group.Advance(TimeSpan.FromMilliseconds(300));
        group.Settle();
        Assert.True(Leader(group).HoldsLease);

        group.Advance(sent + Terms.Duration - Terms.MaxDrift - group.Now.Monotonic - TimeSpan.FromTicks(1));
        group[1].Step(Input.StorageResumed());
        Assert.True(Leader(group).HoldsLease);
        group.Advance(TimeSpan.FromTicks(1));
        group[1].Step(Input.StorageResumed());

        Assert.False(Leader(group).HoldsLease);
    }

    [Fact]
    [Hazard(26)]
    public void Leader_holds_no_lease_for_the_rest_of_the_term_after_TimeoutNow()
    {
        var group = Leased();
        group.Cut(group[1], group[2]);
        group.Transfer(group[1], 2);
        group.Heal();

        group.Run(group.Options.LeadershipTransferTimeout + TimeSpan.FromMilliseconds(500));

        Assert.Equal(RoleKind.Leader, group[1].Replica.Role);
        Assert.False(Leader(group).HoldsLease);
    }

    [Fact]
    [Hazard(26)]
    public void After_a_restart_a_voter_withholds_its_vote_for_a_full_timeout()
    {
        var group = Leased();
        group[2].Crash();
        group[2].Restart();
        var last = new EntryId(new LogIndex(9), new Term(1));

        group.Inject(group[3], group[2], 5, new RequestVote(last, false));
        Assert.Empty(group[2].Sent);
        group.Advance(group.Options.ElectionTimeoutMin);
        group.Inject(group[3], group[2], 5, new RequestVote(last, false));

        Assert.True(Assert.Single(group[2].SentTo<RequestVoteResponse>(group[3])).Granted);
    }

    [Fact]
    [Hazard(26)]
    public void Restarted_members_wait_for_a_lease_they_may_have_promised()
    {
        var group = Leased();
        group.Members.ForEach(member => member.Crash());
        group.Members.ForEach(member => member.Restart(isWithOthers: true));

        group.Run(group.Options.ElectionTimeoutMin - group.Options.HeartbeatInterval);

        Assert.All(group.Members, member => Assert.Equal(RoleKind.Follower, member.Replica.Role));
        group.RunUntil(() => group.Leader is not null);
    }

    [Fact]
    public void Leader_lost_hint_is_ignored_under_a_lease()
    {
        var group = Leased();

        group[2].Step(Input.PeerHint(new MemberId(1), PeerHintKind.Lost));

        Assert.True(group[2].Replica.CurrentRole!.IsSticky);
    }

    [Fact]
    public void Follower_without_the_lease_parameters_promises_no_lease()
    {
        var group = TestGroup.WithLeader(3);
        group.Cut(group[1], group[3]);
        ChangeLease(group, Terms);
        group.Settle();
        group.Heal();
        group.Cut(group[2], group[1]);
        group.ClearRecorded();
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.DeliverFirst(envelope => envelope.To == group[3].Identity && envelope.Body is Heartbeat);

        Assert.Equal(0, Assert.Single(group[3].SentTo<HeartbeatResponse>(group[1])).LeasePromiseTicks);
    }

    [Fact]
    [Hazard(26)]
    public void Follower_promises_no_lease_until_the_lease_parameters_are_durable()
    {
        var group = TestGroup.WithLeader(3);
        group[3].WritesAtOnce = false;
        ChangeLease(group, Terms);
        group.Settle();
        Assert.Equal(Terms, group[3].State.Lease);
        Assert.Equal(0, Promise());

        group[3].FinishAllWrites();
        Assert.Equal(Terms.Duration.Ticks, Promise());

        long Promise()
        {
            group.ClearRecorded();
            group.Advance(group.Options.HeartbeatInterval);
            group.FireDueTimers();
            group.Settle();
            return group[3].SentTo<HeartbeatResponse>(group[1]).Last().LeasePromiseTicks;
        }
    }

    [Fact]
    [Hazard(26)]
    public void Promise_made_under_other_lease_parameters_is_ignored()
    {
        var group = Leased();
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Deliver(envelope => envelope.Body is Heartbeat);
        ChangeLease(group, Terms with { Duration = Terms.Duration / 2 });

        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        Assert.False(Leader(group).HoldsLease);

        group.Settle();
        group.Run(group.Options.HeartbeatInterval);
        Assert.True(Leader(group).HoldsLease);
    }

    [Fact]
    public void A_lease_longer_than_the_election_timeout_keeps_a_member_from_campaigning_within_it()
    {
        var options = new RaftOptions();
        var lease = new LeaseTerms(TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(1));

        Assert.True(
            Election.ElectionTimeout.Of(
                options, new Election.CampaignOrder(0, 3, 0), new MemberId(1), new Term(1), 0, lease) >= lease.Duration);
    }

    [Fact]
    [Hazard(26)]
    public void A_lease_longer_than_the_election_timeout_binds_its_voters_for_as_long()
    {
        var lease = new LeaseTerms(TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(1));
        var group = new TestGroup(Configuration.Create(TestGroup.Voters(3).Members.ToArray(), lease));
        group.StartAll();
        group.Elect(1);
        group.ClearRecorded();
        var last = new EntryId(new LogIndex(9), new Term(1));

        group.Advance(lease.Duration - TimeSpan.FromTicks(1));
        group.Inject(group[3], group[2], 5, new RequestVote(last, false));
        Assert.Empty(group[2].Sent);
        group[2].Crash();
        group[2].Restart();
        group.Advance(lease.Duration - TimeSpan.FromTicks(1));
        group.Inject(group[3], group[2], 5, new RequestVote(last, false));
        Assert.Empty(group[2].Sent);

        group.Advance(TimeSpan.FromTicks(1));
        group.Inject(group[3], group[2], 5, new RequestVote(last, false));
        Assert.True(Assert.Single(group[2].SentTo<RequestVoteResponse>(group[3])).Granted);
    }

    [Fact]
    public void Group_can_be_bootstrapped_with_a_lease()
    {
        var founding = new Founding([new MemberId(1)], Terms);

        founding.Introduce(new Member(TestGroup.Named(1), MemberRole.Voter));

        Assert.Equal(Terms, founding.Configuration!.Lease);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 100)]
    [InlineData(100, -1)]
    [InlineData(60_001, 0)]
    public void Invalid_lease_parameters_are_refused(int durationMs, int driftMs)
    {
        var group = Leased();

        ChangeLease(group, new LeaseTerms(TimeSpan.FromMilliseconds(durationMs), TimeSpan.FromMilliseconds(driftMs)));

        Assert.Equal(RefusalReason.Invalid, Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Reason);
        Assert.Equal(Terms, group[1].State.Lease);
    }

    private static void ChangeLease(TestGroup group, LeaseTerms terms) =>
        group[1].Step(Input.ChangeRequested(9, new MembershipIntent(group[1].Replica.Configuration!.Members.ToArray(), terms)));

    private static Roles.Leader Leader(TestGroup group) => (Roles.Leader)group[1].Replica.CurrentRole!;

    private static TestGroup Leased()
    {
        var group = new TestGroup(Configuration.Create(TestGroup.Voters(3).Members.ToArray(), Terms));
        group.StartAll();
        group.Elect(1);
        group.Advance(group.Options.HeartbeatInterval);
        group.FireDueTimers();
        group.Settle();
        group.ClearRecorded();
        return group;
    }
}
