using Akka.Smr.Byzantine.Consensus;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Core;

public sealed class VotingRules
{
    private static readonly Value A = TestCommittee.ValueOf("a");
    private static readonly Value B = TestCommittee.ValueOf("b");

    private readonly ScriptedCore _core = new();

    [Fact]
    public void Quorums_share_an_honest_validator_and_need_no_faulty_one() => Assert.All(Enumerable.Range(4, 7), static count =>
    {
        Assert.True((2 * Quorums.Of(count)) - count > Quorums.Faulty(count));
        Assert.True(Quorums.Of(count) <= count - Quorums.Faulty(count));
    });

    [Fact]
    public void Idle_validator_does_nothing()
    {
        _core.Step(new CoreInput.RepeatDue());
        Assert.Empty(_core.Effects);
    }

    [Fact]
    public void Idle_validator_joins_a_height_only_when_more_than_f_have_voted()
    {
        _core.Votes(0, Phase.Prevote, null, 0);
        _core.Votes(0, Phase.Precommit, null, 0);
        _core.Propose(1, A);
        Assert.Empty(_core.Effects);
        _core.Votes(0, Phase.Prevote, null, 1);
        Assert.IsType<CoreEffect.Schedule>(Assert.Single(_core.Effects));
    }

    [Fact]
    public void Round_ends_only_by_timeout_once_every_proposer_has_failed()
    {
        for (var round = 0; round < 5; round++)
        {
            _core.Votes(round, Phase.Prevote, null, 0, 1, 2);
            _core.Votes(round, Phase.Precommit, null, 0, 1, 2);
        }

        Assert.Equal(4, _core.Core.Round);
    }

    [Fact]
    public void Precommit_and_decision_each_need_a_quorum_of_distinct_signers()
    {
        _core.Propose(0, A);
        _core.Votes(0, Phase.Prevote, A, 0, 0);
        _core.Votes(0, Phase.Prevote, B, 2);
        Assert.Null(_core.Voted(0, Phase.Precommit));
        _core.Votes(0, Phase.Prevote, A, 1);
        Assert.Equal(A.Id, _core.Voted(0, Phase.Precommit));
        _core.Votes(0, Phase.Precommit, A, 0, 0);
        Assert.Null(_core.Decided);
        _core.Votes(0, Phase.Precommit, A, 1, 2);
        Assert.Same(A, _core.Decided);
    }

    [Fact]
    public void Vote_is_not_sent_before_it_is_durable()
    {
        _core.IsDiskStalled = true;
        _core.Lock(0, A);
        _core.Step(new CoreInput.RepeatDue());
        Assert.DoesNotContain(Assert.IsType<Certified>(Assert.Single(_core.Sent)).Certificate.Votes, static vote => vote.Signer == 3);
        _core.Step(new CoreInput.Stored());
        Assert.Equal((A.Id, null), (_core.Voted(0, Phase.Prevote), _core.Voted(0, Phase.Precommit)));
    }

    [Fact]
    public void Invalid_value_ends_its_round_without_a_timeout()
    {
        _core.Propose(0, TestCommittee.ValueOf("bad"));
        _core.Votes(0, Phase.Prevote, null, 1, 2);
        _core.Votes(0, Phase.Precommit, null, 1, 2);
        Assert.Equal(1, _core.Core.Round);
    }

    [Theory]
    [InlineData("a", null, true)]
    [InlineData("a", 0, true)]
    [InlineData("b", null, false)]
    [InlineData("b", 0, false)]
    [InlineData("b", 2, true)]
    public void Lock_yields_only_to_later_prevotes(string proposed, int? validRound, bool isAccepted)
    {
        var value = TestCommittee.ValueOf(proposed);
        _core.Enter(1);
        _core.Lock(1, A);
        _core.Enter(3);
        _core.Propose(3, value, validRound is { } round ? ScriptedCore.Quorum(round, Phase.Prevote, value) : null);
        Assert.Equal(isAccepted ? value.Id : Hash.Nil, _core.Voted(3, Phase.Prevote));
        Assert.Null(_core.Voted(3, Phase.Precommit));
    }

    [Fact]
    public void Second_precommit_for_the_locked_value_raises_the_locked_round()
    {
        _core.Lock(0, A);
        _core.Enter(2);
        _core.Lock(2, A);
        _core.Enter(3);
        _core.Propose(3, B, ScriptedCore.Quorum(1, Phase.Prevote, B));
        Assert.Equal(Hash.Nil, _core.Voted(3, Phase.Prevote));
    }

    [Fact]
    public void Lock_survives_a_thousand_failed_rounds_and_a_restart_from_one_record()
    {
        _core.Lock(0, A);
        for (var round = 1; round <= 1000; round++)
        {
            _core.Enter(round);
            _core.TimeOut(round, Phase.Propose);
            _core.Votes(round, Phase.Prevote, null, 0, 1, 2);
        }

        Assert.InRange(_core.Core.HeldMessages, 1, 40);
        _core.Restart();
        Assert.Equal(1000, _core.Core.Round);
        _core.Enter(1001);
        _core.Propose(1001, B);
        Assert.Equal(Hash.Nil, _core.Voted(1001, Phase.Prevote));
    }

    [Fact]
    public void Late_timeouts_and_a_second_proposal_change_no_vote()
    {
        _core.Enter(1);
        _core.TimeOut(0, Phase.Propose);
        _core.Lock(1, A);
        _core.Restart();
        _core.Propose(1, B);
        _core.TimeOut(1, Phase.Propose);
        _core.TimeOut(1, Phase.Prevote);
        Assert.Equal((A.Id, A.Id), (_core.Voted(1, Phase.Prevote), _core.Voted(1, Phase.Precommit)));
    }

    [Fact]
    public void Proposer_proposes_the_latest_hidden_lock_that_it_has_learned_of()
    {
        _core.Enter(8);
        _core.Receive(new Certified(ScriptedCore.Quorum(2, Phase.Prevote, A), A));
        _core.Receive(new Certified(ScriptedCore.Quorum(1, Phase.Prevote, B), B));
        _core.Enter(ScriptedCore.OwnRound);
        var proposal = Assert.Single(_core.Sent.OfType<Proposal>());
        Assert.Equal((A, 2), (proposal.Value, proposal.Prevotes?.Round));
    }

    [Fact]
    public void Validator_from_which_a_lock_was_hidden_prevotes_its_value_in_the_next_round()
    {
        _core.Propose(0, B);
        _core.Votes(0, Phase.Prevote, null, 0);
        _core.Votes(0, Phase.Prevote, A, 1, 2);
        _core.TimeOut(0, Phase.Prevote);
        _core.Votes(0, Phase.Precommit, A, 1, 2);
        _core.TimeOut(0, Phase.Precommit);
        _core.Propose(1, A, ScriptedCore.Quorum(0, Phase.Prevote, A));
        Assert.Equal(A.Id, _core.Voted(1, Phase.Prevote));
        Assert.Single(_core.Effects.OfType<CoreEffect.Accuse>());
    }

    [Fact]
    public void Restarted_validator_repeats_the_quorums_behind_its_round_and_lock()
    {
        _core.Enter(1);
        _core.Lock(1, A);
        _core.Restart();
        _core.Step(new CoreInput.RepeatDue());
        Assert.Equal([(0, null), (1, A)], _core.Sent.OfType<Certified>().Select(static sent => (sent.Round, sent.Value)));
    }

    [Fact]
    public void Late_proposal_decides_a_past_round()
    {
        _core.Votes(0, Phase.Precommit, A, 0, 1, 2);
        _core.TimeOut(0, Phase.Precommit);
        _core.Propose(0, A);
        Assert.Equal((1, A), (_core.Core.Round, _core.Decided));
    }

    [Fact]
    public void Certificate_counts_although_a_signer_sent_another_vote_and_yields_evidence()
    {
        _core.Votes(0, Phase.Precommit, B, 0);
        _core.Receive(new Certified(ScriptedCore.Quorum(0, Phase.Precommit, A), A), from: 1);
        Assert.Same(A, _core.Decided);
        var (first, second) = Assert.Single(_core.Effects.OfType<CoreEffect.Accuse>());
        Assert.Equal((0, B.Id, 0, A.Id), (first.Signer, first.Value, second.Signer, second.Value));
    }

    [Fact]
    public void Malformed_certificates_decide_nothing()
    {
        var votes = ScriptedCore.Quorum(0, Phase.Precommit, A).Votes;
        var (third, said) = (votes[2], votes[2].Statement);
        Vote[][] endings =
        [
            [], [votes[0]], [third with { Signer = 4 }], [third with { Signer = -1 }], [third with { Signature = new byte[1] }],
            [third with { Statement = said with { Height = 2 } }], [third with { Statement = said with { Round = 1 } }],
            [third with { Statement = said with { Phase = Phase.Prevote } }], [third with { Statement = said with { Value = B.Id } }],
        ];
        foreach (var ending in endings)
            _core.Receive(new Certified(new Certificate([votes[0], votes[1], .. ending]), A));
        _core.Receive(new Certified(new Certificate(votes), B));
        Assert.Null(_core.Decided);
    }

    [Fact]
    public void Malformed_proposals_get_no_prevote()
    {
        _core.Enter(1);
        _core.Propose(1, A, by: 1);
        _core.Receive(new Proposal(TestCommittee.VoteOf(0, 1, Phase.Propose, A), A, null), from: 1);
        _core.Receive(new Proposal(TestCommittee.VoteOf(0, 1, Phase.Propose, A), B, null));
        _core.Propose(1, A, ScriptedCore.Quorum(0, Phase.Prevote, B));
        _core.Propose(1, A, ScriptedCore.Quorum(1, Phase.Prevote, A));
        _core.Propose(1, A, new Certificate([TestCommittee.VoteOf(0, 0, Phase.Prevote, A)]));
        Assert.Empty(_core.Sent);
    }

    [Fact]
    public void Flood_of_rounds_and_values_takes_bounded_memory_and_changes_no_round()
    {
        foreach (var round in Enumerable.Range(-5, 2000).Append(int.MaxValue).Append(int.MinValue))
        {
            var value = TestCommittee.ValueOf($"{round}");
            _core.Propose(round, value);
            _core.Votes(round, Phase.Precommit, value, 0);
            _core.Votes(0, Phase.Prevote, value, 0);
            _core.Votes(0, (Phase)round, value, 0);
        }

        Assert.InRange(_core.Core.HeldMessages, 1, 10);
        Assert.Equal(0, _core.Core.Round);
        Assert.Single(_core.Effects.OfType<CoreEffect.Accuse>());
    }
}
