using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A response matches only its own request, however late it arrives (§6.4, §9.6).</summary>
public sealed class LateAnswerRules
{
    [Fact]
    [Hazard(25)]
    public void Late_response_to_a_timed_out_read_does_not_complete_a_later_read()
    {
        var group = TestGroup.WithLeader(3);
        group.Read(group[2]);
        group.Deliver(envelope => envelope.Body is ReadIndexRequest);
        group.Deliver(envelope => envelope.Body is Heartbeat);
        group.Deliver(envelope => envelope.Body is HeartbeatResponse);
        var late = Assert.Single(group.Lose(envelope => envelope.Body is ReadIndexResponse { Confirmed: true }));
        group.Run(group.Options.ReadTimeout + group.Options.HeartbeatInterval);
        Assert.Single(group[2].EffectsOf(EffectKind.ReadFailed));

        // The late response does not include what is committed in the meantime.
        group.Propose(group[1], "new");
        group.Settle();
        group.ClearRecorded();
        group.Read(group[2]);
        group.Receive(late);
        Assert.Empty(group[2].EffectsOf(EffectKind.ReadReady));

        group.Settle();
        Assert.Equal(group[1].Replica.CommitIndex, Assert.Single(group[2].EffectsOf(EffectKind.ReadReady)).Index);
    }

    [Fact]
    [Hazard(5)]
    public void A_pre_vote_that_was_granted_for_an_earlier_term_is_not_counted()
    {
        var group = TestGroup.Of(3);
        Ask(group);
        group.Deliver(envelope => envelope.Body is PreVote && envelope.To == group[2].Identity);
        var late = Assert.Single(group.Lose(envelope => envelope.Body is PreVoteResponse { Granted: true }));
        group.Lose(_ => true);

        // The requested term has started without this member.
        group.Inject(group[3], group[1], late.Term.Value, new AppendResponse(1, false, default, default));
        Ask(group);
        group.Receive(late);

        Assert.Equal(RoleKind.PreCandidate, group[1].Replica.Role);
        Assert.Equal(late.Term, group[1].Replica.Term);
    }

    private static void Ask(TestGroup group)
    {
        group.Advance((group[1].Replica.Deadline ?? group.Now.Monotonic) - group.Now.Monotonic);
        group[1].FireTimer();
        Assert.Equal(RoleKind.PreCandidate, group[1].Replica.Role);
    }
}
