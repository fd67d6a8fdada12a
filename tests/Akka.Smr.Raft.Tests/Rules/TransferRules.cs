using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Leadership transfer (§3.10).</summary>
public sealed class TransferRules
{
    [Fact]
    public void Leadership_passes_to_a_member_that_is_caught_up()
    {
        var group = TestGroup.WithLeader(3);
        group.Transfer(group[1], 3);

        group.Settle();

        Assert.Equal(group[3], group.Leader);
        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.TransferDone)).Outcome);
    }

    [Fact]
    [Hazard(11)]
    public void Transfer_waits_until_all_entries_are_durable_on_the_target()
    {
        var group = TestGroup.WithLeader(3);
        group[3].WritesAtOnce = false;
        group.Propose(group[1], "a");
        group.Transfer(group[1], 3);
        group.Settle();
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is TimeoutNow);

        group[3].FinishWrite();
        group.Settle();

        Assert.Single(group[1].Sent, envelope => envelope.Body is TimeoutNow);
    }

    [Fact]
    public void Transfer_refuses_commands_while_in_progress_and_times_out()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[3]);
        group.Transfer(group[1], 3);
        group.Propose(group[1], "a");
        Assert.Equal(RefusalReason.Transferring, Assert.Single(group[1].EffectsOf(EffectKind.Refused)).Reason);

        group.Run(group.Options.LeadershipTransferTimeout + group.Options.HeartbeatInterval);
        Assert.Equal(ChangeOutcome.Abandoned, Assert.Single(group[1].EffectsOf(EffectKind.TransferDone)).Outcome);
        group.Propose(group[1], "b");

        Assert.Single(group[1].EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Transfer_to_the_current_leader_succeeds_immediately()
    {
        var group = TestGroup.WithLeader(3);

        group.Transfer(group[1], 1);

        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.TransferDone)).Outcome);
        Assert.Equal(group[1], group.Leader);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(9)]
    public void Transfer_to_a_learner_witness_or_non_member_is_refused(long target)
    {
        var group = new TestGroup(Configuration.Create(
            [
                new(TestGroup.Named(1), MemberRole.Voter), new(TestGroup.Named(2), MemberRole.Voter),
                new(TestGroup.Named(3), MemberRole.Voter, MemberKind.Witness), new(TestGroup.Named(4), MemberRole.Learner),
            ]));
        group.StartAll();
        group.Elect(1);

        group.Transfer(group[1], target);

        Assert.Equal(RefusalReason.Invalid, Assert.Single(group[1].EffectsOf(EffectKind.TransferDone)).Reason);
    }

    [Fact]
    public void TimeoutNow_from_a_non_leader_is_ignored()
    {
        var group = TestGroup.WithLeader(3);

        group.Inject(group[2], group[3], 1, new TimeoutNow());

        Assert.Equal(RoleKind.Follower, group[3].Replica.Role);
    }

    [Fact]
    public void TimeoutNow_skips_the_pre_vote_and_forces_the_vote_request()
    {
        var group = TestGroup.WithLeader(3);

        group.Inject(group[1], group[3], 1, new TimeoutNow());

        Assert.DoesNotContain(group[3].Sent, envelope => envelope.Body is PreVote);
        Assert.All(group[3].SentTo<RequestVote>(group[2]), request => Assert.True(request.Force));
    }
}
