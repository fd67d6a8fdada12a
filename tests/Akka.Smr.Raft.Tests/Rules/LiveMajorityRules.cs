using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A membership change must leave a majority of live voters, unless it is forced.</summary>
[Hazard(84)]
public sealed class LiveMajorityRules
{
    [Theory]
    [InlineData(3, 1, new long[] { 1, 3 })]
    [InlineData(3, 1, new long[] { 2, 3 })]
    [InlineData(3, 1, new long[] { 3 })]
    [InlineData(5, 2, new long[] { 1, 2, 4, 5 })]
    public void Removal_that_leaves_no_live_majority_is_refused_and_the_group_continues(int voters, int down, long[] remaining)
    {
        var group = WithMembersDown(voters, down);

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(remaining)));

        group.Propose(group[1], "after");
        group.Settle();
        Assert.Contains("after", group[1].Commands);
    }

    [Theory]
    [InlineData(3, 1, new long[] { 1, 2 })]
    [InlineData(3, 1, new long[] { 1 })]
    [InlineData(4, 1, new long[] { 1, 2, 4 })]
    public void Removal_that_leaves_a_live_majority_succeeds(int voters, int down, long[] remaining) =>
        AssertSucceeds(WithMembersDown(voters, down), Voters(remaining));

    [Fact]
    public void Demotion_that_leaves_no_live_majority_is_refused() => Assert.Equal(
        RefusalReason.NoLiveMajority, Refusal(WithMembersDown(3, 1),
            [.. Voters(1, 3), new Member(TestGroup.Named(2), MemberRole.Learner)]));

    [Fact]
    public void Follower_that_responds_but_does_not_acknowledge_entries_is_not_live()
    {
        var group = TestGroup.WithLeader(3);
        group[3].WritesAtOnce = false;
        group.Propose(group[1], "a");
        group.Run(2 * group.Options.ElectionTimeoutMin);

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(1, 3)));
    }

    [Fact]
    public void Forced_removal_starts_and_completes_when_the_majority_returns()
    {
        var group = WithMembersDown(3, 1);

        group[1].Step(Input.ChangeRequested(99, new MembershipIntent(Voters(1, 3)), force: true));

        Assert.True(group[1].Replica.Configuration!.IsJoint);
        group.Heal();
        group.RunUntil(() => group.Leader?.Replica.Configuration!.ToString() == "1:voter 3:voter");
    }

    [Fact]
    public void Live_voter_can_be_replaced_by_a_new_one_while_another_is_down()
    {
        var group = WithMembersDown(3, 1);
        group.AddBlank(TestGroup.Named(4));

        AssertSucceeds(group, Voters(1, 3, 4));
    }

    [Fact]
    public void Replacement_waits_if_the_majority_is_lost_while_the_new_voter_catches_up()
    {
        var group = TestGroup.WithLeader(5);
        var added = group.AddBlank(TestGroup.Named(6));
        added.Crash();
        Request(group, Voters(4, 5, 6));
        group.Settle();
        group[4].Crash();
        group[5].Crash();
        group.Run(2 * group.Options.ElectionTimeoutMin);

        added.Restart();
        group.Run(4 * group.Options.ElectionTimeoutMin);

        Assert.Equal(group[1].Replica.CommitIndex, added.Replica.CommitIndex);
        Assert.False(group[1].Replica.Configuration!.IsJoint);
        group[4].Restart();
        group.RunUntil(() => group.Leader?.Replica.Configuration!.ToString() == "4:voter 5:voter 6:voter");
    }

    [Fact]
    public void New_leader_does_not_count_a_voter_that_has_never_responded()
    {
        var group = TestGroup.Of(3);
        group.Isolate(group[3]);
        group.Elect(1);

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(1, 3)));
    }

    [Fact]
    public void Leader_that_wakes_up_counts_only_voters_that_respond_afterwards()
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { SleepAfter = TimeSpan.FromSeconds(3) });
        group.RunUntil(() => group.Members.TrueForAll(member => member.Replica.IsAsleep));
        group[3].Crash();
        group.Run(TimeSpan.FromSeconds(10));

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(1, 3)));
        AssertSucceeds(group, Voters(1, 2));
    }

    [Fact]
    public void Voter_that_stopped_just_before_the_request_does_not_count()
    {
        var group = TestGroup.WithLeader(3);
        group[3].Crash();

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(1, 3)));
        AssertSucceeds(group, Voters(1, 2));
    }

    [Fact]
    public void Response_to_a_round_that_was_sent_before_the_request_does_not_count()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[1]);
        group.Deliver(envelope => envelope.Body is Heartbeat);
        Assert.Contains(group.InFlight, envelope => envelope.From == group[3].Identity && envelope.Body is HeartbeatResponse);
        group[3].Crash();

        Assert.Equal(RefusalReason.NoLiveMajority, Refusal(group, Voters(1, 3)));
    }

    [Fact]
    public void Removal_waits_for_one_round_trip_and_excludes_other_changes_meanwhile()
    {
        var group = TestGroup.WithLeader(3);
        Request(group, Voters(1, 2));
        Assert.False(group[1].Replica.Configuration!.IsJoint);
        Assert.Equal(RefusalReason.ChangeInProgress, Refusal(group, Voters(1, 3)));

        group.Settle();

        Assert.Equal("1:voter 2:voter", group[1].Replica.Configuration!.ToString());
    }

    [Fact]
    public void Unconfirmed_removal_is_refused_when_leadership_is_lost()
    {
        var group = TestGroup.WithLeader(3);
        Request(group, Voters(1, 2));

        group[1].Step(Input.StorageStalled());

        var done = Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone));
        Assert.Equal((ChangeOutcome.Refused, RefusalReason.NotLeader), (done.Outcome, done.Reason));
    }

    private static void Request(TestGroup group, Member[] members) =>
        group[1].Step(Input.ChangeRequested(99, new MembershipIntent(members)));

    /// <summary>A group led by member 1, whose last members have been unreachable for longer than an election timeout.</summary>
    private static TestGroup WithMembersDown(int voters, int down)
    {
        var group = TestGroup.WithLeader(voters);
        foreach (var member in group.Members.TakeLast(down))
            group.Isolate(member);
        group.Run(2 * group.Options.ElectionTimeoutMin);
        return group;
    }

    private static RefusalReason Refusal(TestGroup group, Member[] members)
    {
        group.ClearRecorded();
        var last = group[1].Replica.LastEntry;
        Request(group, members);
        group.RunUntil(() => group[1].EffectsOf(EffectKind.ChangeDone).Any() || group[1].Replica.LastEntry != last);
        Assert.Equal(last, group[1].Replica.LastEntry);
        return Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Reason;
    }

    private static void AssertSucceeds(TestGroup group, Member[] members)
    {
        group.ClearRecorded();
        Request(group, members);
        group.RunUntil(() => group[1].EffectsOf(EffectKind.ChangeDone).Any());
        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Outcome);
    }

    private static Member[] Voters(params long[] ids) => [.. ids.Select(id => new Member(TestGroup.Named(id), MemberRole.Voter))];
}
