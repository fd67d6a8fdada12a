using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Tests.Support;
using Xunit;
using static Akka.Smr.Raft.Tests.Rules.MembershipRules;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>New members catch up as learners before they count for a quorum (§4.2.1). Membership changes wait for them.</summary>
public sealed class LearnerRules
{
    [Fact]
    [Hazard(30)]
    public void The_intent_to_promote_survives_a_change_of_leader()
    {
        var group = TestGroup.WithLeader(3);
        var learner = group.AddBlank(TestGroup.Named(4));
        group.Isolate(learner);
        group.Change(group[1], Voters(1, 2, 3, 4));
        group.Settle();
        group[1].Crash();
        group.RunUntil(() => group.Leader is not null);

        group.Heal();
        group.RunUntil(() => learner.State.Own is { IsVoter: true } && learner.Replica.Configuration is { IsJoint: false });

        Assert.NotEqual(group[1], group.Leader);
    }

    [Fact]
    [Hazard(30)]
    public void Learner_does_not_count_for_any_quorum()
    {
        var group = new TestGroup(Configuration.Create(
            [new(TestGroup.Named(1), MemberRole.Voter), new(TestGroup.Named(2), MemberRole.Voter),
                new(TestGroup.Named(3), MemberRole.Learner)]));
        group.StartAll();
        group.Elect(1);
        group.Isolate(group[2]);

        group.Propose(group[1], "a");
        group.Read(group[1]);
        group.Settle();

        Assert.Empty(group[1].Commands);
        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
        group.Run(2 * group.Options.ElectionTimeoutMin);
        Assert.NotEqual(RoleKind.Leader, group[1].Replica.Role);
    }

    [Fact]
    [Hazard(30)]
    public void Learner_at_the_end_of_the_log_is_caught_up_regardless_of_round_duration()
    {
        var limit = TimeSpan.FromSeconds(1);
        var begun = new CatchUp(new LogIndex(5), TimeSpan.Zero);

        Assert.False(begun.Reached(new LogIndex(4), new LogIndex(5), limit, limit).IsDone);
        Assert.True(begun.Reached(new LogIndex(5), new LogIndex(6), limit, limit).IsDone);
        Assert.Equal(new CatchUp(new LogIndex(6), 2 * limit), begun.Reached(new LogIndex(5), new LogIndex(6), 2 * limit, limit));
        Assert.True(begun.Reached(new LogIndex(5), new LogIndex(5), 2 * limit, limit).IsDone);
    }

    [Fact]
    public void Several_promotions_are_one_change()
    {
        var group = TestGroup.WithLeader(1);
        foreach (var id in new[] { 2, 3, 4 })
            group.AddBlank(TestGroup.Named(id));
        group.Change(group[1], Voters(1, 2, 3, 4));

        group.RunUntil(() => group[1].EffectsOf(EffectKind.ChangeDone).Any());

        Assert.Equal(3, group[1].EffectsOf(EffectKind.ConfigurationInForce).Count());
    }

    [Fact]
    public void Change_waiting_for_learners_can_be_cancelled()
    {
        var group = TestGroup.WithLeader(3);
        var first = group.Change(group[1], Voters(1, 2, 3, 9));
        group.Settle();

        var second = group.Change(group[1], Voters(1, 2, 3));
        group.Settle();

        Assert.Equal(
            [(first, ChangeOutcome.Abandoned), (second, ChangeOutcome.Succeeded)],
            group[1].EffectsOf(EffectKind.ChangeDone).Select(done => (done.Waiter, done.Outcome)));
        Assert.Equal("1:voter 2:voter 3:voter", group[1].Replica.Configuration!.ToString());
    }

    [Fact]
    public void Change_waiting_for_learners_is_superseded_by_a_change_with_other_members()
    {
        var group = TestGroup.WithLeader(3);
        var learner = group.AddBlank(TestGroup.Named(4));
        group.Change(group[1], Voters(1, 2, 9));
        group.Settle();

        group.Change(group[1], Voters(1, 2, 4));
        Assert.Equal("1:voter 2:voter 3:voter 4:learner changing", group[1].Replica.Configuration!.ToString());
        group.RunUntil(() => learner.State.Own is { IsVoter: true } && group[1].Replica.Configuration is { IsJoint: false });

        Assert.Equal(
            [ChangeOutcome.Abandoned, ChangeOutcome.Succeeded], group[1].EffectsOf(EffectKind.ChangeDone).Select(done => done.Outcome));
        Assert.Equal("1:voter 2:voter 4:voter", group[1].Replica.Configuration!.ToString());
    }

    [Fact]
    public void Compatible_request_is_merged_into_a_change_that_waits_for_learners()
    {
        var group = TestGroup.WithLeader(3);
        var learner = group.AddBlank(TestGroup.Named(4));
        group.Isolate(learner);
        var added = group.Change(group[1], Voters(1, 2, 3, 4));
        group.Settle();
        var terms = new LeaseTerms(TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(1));
        const long leased = 77;

        group[1].Step(Input.ChangeRequested(leased, group[1].Replica.Configuration!.Intended with { Lease = terms }));
        group.Settle();
        Assert.Empty(group[1].EffectsOf(EffectKind.ChangeDone));
        group.Heal();
        group.RunUntil(() => group[1].EffectsOf(EffectKind.ChangeDone).Any());

        Assert.Equal(
            [(added, ChangeOutcome.Succeeded), (leased, ChangeOutcome.Succeeded)],
            group[1].EffectsOf(EffectKind.ChangeDone).Select(done => (done.Waiter, done.Outcome)));
        Assert.Equal("1:voter 2:voter 3:voter 4:voter", group[1].Replica.Configuration!.ToString());
        Assert.Equal(terms, group[1].Replica.Configuration!.Lease);
    }

    [Fact]
    public void Pending_change_is_included_in_the_next_only_if_the_next_does_not_undo_it()
    {
        var current = Configuration.Create([.. Voters(1, 2, 3), new Member(TestGroup.Named(4), MemberRole.Learner)]);
        var waiting = new MembershipIntent(Voters(1, 2, 4));

        Assert.True(MembershipChange.Includes(current, new MembershipIntent(Voters(1, 2, 4, 5)), waiting));
        Assert.True(MembershipChange.Includes(current, new MembershipIntent(Voters(1, 4)), waiting));
        Assert.False(MembershipChange.Includes(current, new MembershipIntent(Voters(1, 2)), waiting));
        Assert.False(
            MembershipChange.Includes(
                current, new MembershipIntent([.. Voters(1, 2), new Member(TestGroup.Named(4), MemberRole.Learner)]), waiting));
        Assert.False(MembershipChange.Includes(current, new MembershipIntent(Voters(1, 2, 3, 4)), waiting));
    }

    [Fact]
    [Hazard(30)]
    public void Learner_must_still_be_caught_up_when_it_is_promoted()
    {
        var group = TestGroup.WithLeader(1);
        var learner = group.AddBlank(TestGroup.Named(2));
        group.Change(group[1], Voters(1)[0], new Member(TestGroup.Named(2), MemberRole.Learner));
        group.Run(TimeSpan.FromMilliseconds(300));
        learner.Crash();

        group.Change(group[1], Voters(1, 2));
        group.Run(TimeSpan.FromSeconds(5));
        group.Propose(group[1], "a");
        Assert.Equal(RoleKind.Leader, group[1].Replica.Role);
        Assert.Equal(["a"], group[1].Commands);
        learner.Restart();

        group.RunUntil(() => learner.State.Own is { IsVoter: true } && !group[1].Replica.Configuration!.IsJoint);
    }

    [Fact]
    public void A_change_of_learners_alone_needs_no_joint_configuration()
    {
        var group = TestGroup.WithLeader(3);
        group.AddBlank(TestGroup.Named(4));
        group.Change(group[1], [.. Voters(1, 2, 3), new Member(TestGroup.Named(4), MemberRole.Learner)]);
        group.Settle();

        Assert.Single(group[1].EffectsOf(EffectKind.ConfigurationInForce));
        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Outcome);
    }
}
