using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Decisions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>The checks that a replica makes when it applies a decision.</summary>
public sealed class DecisionRules : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("decisions", "akka.loglevel = OFF");
    private readonly LoggedShard _shard;

    public DecisionRules()
    {
        _shard = new LoggedShard(_system, new WalletRelease().Props, 1);
        _shard.Run("a", new Pay(1));
        _shard.Apply(EntryKind.DecisionsOn, []);
    }

    private int[] Payments => (int[])_shard.Ask("a", new GetPayments())!;

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Decision_is_applied_at_the_position_for_which_it_was_made()
    {
        Assert.Equal(6, _shard.Apply(_shard.Decide("a", new Pay(5))));
        Assert.Equal([1, 5], Payments);
    }

    [Fact]
    public void Decision_of_another_term_or_index_is_void()
    {
        var decision = _shard.Decide("a", new Pay(5));

        Assert.Equal(ReplyKind.Refused, _shard.Apply(decision with { At = decision.At with { Term = new Term(7) } }));
        Assert.Equal(ReplyKind.Refused, _shard.Apply(decision with { Base = decision.At.Index }));
        Assert.Equal([1], Payments);
    }

    [Fact]
    public void Decision_that_was_made_before_a_void_entry_is_void_also_after_a_snapshot()
    {
        var decision = _shard.Decide("a", new Pay(5), skipped: 1);
        Assert.Equal(ReplyKind.Refused, _shard.Run("a", new Pay(2)));
        _shard.Restart();

        Assert.Equal(ReplyKind.Refused, _shard.Apply(decision));
        Assert.Equal([1], Payments);
    }

    [Fact]
    public void Decision_is_void_if_its_slice_has_left_and_returned_since_it_was_made()
    {
        var decision = _shard.Decide("a", new Pay(5), skipped: 2);
        var handover = new RegionHandover(1, 1, 2, [Model.Slices.Of("a")]);
        var batch = ((HandoverProgress)_shard.Tell(new AdvanceHandover(handover, null, 1))!).Open!.Value;
        _shard.Tell(new AdvanceHandover(handover, new TransferDecision(batch, "refused", 0), null));

        Assert.Equal(ReplyKind.Refused, _shard.Apply(decision));
        Assert.Equal([1], Payments);
    }

    [Fact]
    public void Logged_command_runs_no_handler_after_the_switch_and_is_not_recorded_in_its_session()
    {
        Assert.Equal(ReplyKind.Refused, _shard.Run("a", new Pay(2), "session", 1));
        Assert.Null(_shard.Recall("a", new Pay(2), "session", 1));
        Assert.Equal([1], Payments);
    }

    [Fact]
    public void Parts_survive_a_snapshot_and_those_of_an_incomplete_decision_are_discarded()
    {
        _shard.Apply(EntryKind.DecisionPart, DecisionParts.Split(_shard.Decide("a", new Pay(99)).Encode(), 2)[0]);
        var parts = DecisionParts.Split(_shard.Decide("a", new Pay(5), skipped: 2).Encode(), 3);

        _shard.Apply(EntryKind.DecisionPart, parts[0]);
        _shard.Restart();
        _shard.Apply(EntryKind.DecisionPart, parts[1]);

        Assert.Equal(6, _shard.Apply(EntryKind.Decision, parts[2]));
        Assert.Equal([1, 5], Payments);
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(9, 10)]
    [InlineData(10, 10)]
    [InlineData(1000, 7)]
    public void Parts_fit_the_entry_limit(int bytes, int limit)
    {
        var parts = DecisionParts.Split(new byte[bytes], DecisionParts.CountFor(bytes, limit));

        Assert.All(parts, part => Assert.InRange(part.Length, 1, limit));
        Assert.Equal(bytes, parts.Sum(static part => part.Length - 1));
    }
}
