using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>Tests what moves with a slice's aggregates: forks, tombstones, sessions, timers, effects and clocks.</summary>
[Collection(nameof(OneSystem))]
public sealed class MovedStateRules(OneSystem one) : TwoShardsTest(one)
{
    [Fact]
    public void Slice_that_is_in_transit_at_a_fork_takes_the_fork_to_a_shard_that_has_none()
    {
        One.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        One.MarkRestored(7000);
        Finish(protocol);
        Assert.Equal(0, Two.StoredFork());

        Two.Run("a", new Deposit(1));
        Two.Restart();

        Assert.Equal(7000, Two.StoredFork());
    }

    [Fact]
    public void The_tombstone_of_an_ended_import_survives_snapshots_andLastHandover()
    {
        One.Run(
            "a",
            new ImportEvents(0, [new ImportedEvent(new Deposited(5), 1), new ImportedEvent(new Deposited(1), 1)]) { IsComplete = true });
        One.Run("native", new Deposit(1));
        One.Restart();
        Assert.Equal(0L, One.Ask("a", GetEndedImport.Instance));

        One.Run("a", new Close());
        One.Run("native", new Close());
        One.Restart();
        Assert.Equal((2L, 0L), (One.Ask("a", GetEndedImport.Instance), One.Ask("native", GetEndedImport.Instance)));

        Finish(StartHandover("a"));
        Assert.Equal(2L, Two.Ask("a", GetEndedImport.Instance));
    }

    [Theory]
    [InlineData("a", "s")]
    [InlineData("a\nb", "s")]
    [InlineData("a", "s\nt")]
    public void Named_session_moves_with_its_slice_in_both_directions(string id, string session)
    {
        One.Run(id, new Deposit(5), session, 1);
        var protocol = RunUntilOutOfService(id);
        Assert.Equal(new WrongShard(0), One.Run(id, new Deposit(1), session, 2));
        Finish(protocol);

        Assert.Equal(new WrongShard(2), One.Run(id, new Deposit(1), session, 2));
        Assert.Equal(new WrongShard(2), One.Recall(id, new Deposit(5), session, 1));
        Assert.Equal((5, 6), (Two.Run(id, new Deposit(5), session, 1), Two.Run(id, new Deposit(1), session, 2)));
        Finish(StartHandover(id, from: 2));
        Assert.Equal(6, One.Run(id, new Deposit(1), session, 2));
        Assert.Equal(0, Two.Sessions.Count);
    }

    [Fact]
    public void Expired_session_does_not_reopen_on_the_target_shard()
    {
        One.Run("a", new Deposit(5), "early", 1);
        One.AdvanceTime(3000);
        One.Run("a", new Deposit(5), "on the way", 1);
        One.AdvanceTime(3000);
        var protocol = RunUntilOutOfService("a");
        One.AdvanceTime(3000);
        Finish(protocol);

        Assert.All(["early", "on the way"], session => Assert.Equal(ReplyKind.SessionExpired, Two.Run("a", new Deposit(5), session, 1)));
    }

    [Fact]
    public void Moved_timer_fires_once_after_its_remaining_time()
    {
        Two.AdvanceTime(1000);
        One.Run("a", new Hold("x", 7, Seconds: 10));
        One.AdvanceTime(4);
        var protocol = RunUntilOutOfService("a");
        Assert.Null(One.AdvanceTime(60));
        Finish(protocol);

        Assert.Equal([null, 0, null, null], [Two.AdvanceTime(5.9), Two.AdvanceTime(0.1), Two.AdvanceTime(60), One.AdvanceTime(60)]);
    }

    [Fact]
    public void Moved_effect_keeps_its_idempotency_key_and_is_answered_once()
    {
        One.Run("a", new Remind("pay"));
        var first = One.Calls.Single();
        var protocol = RunUntilOutOfService("a");
        One.Answer(first, new Deposit(100));
        Finish(protocol);
        Assert.Equal(first.Key, Two.Calls.Single().Key);
        Finish(StartHandover("a", from: 2));
        Assert.Equal(first.Key, One.Calls.Single().Key);

        One.Answer(first, new Deposit(100));
        One.Answer(One.Calls.Single(), new Deposit(1));

        Assert.Equal(1, One.Ask("a", new GetBalance()));
        Assert.Empty(One.Calls.Concat(Two.Calls));
    }

    [Fact]
    public void Index_and_cluster_time_of_an_aggregate_continue_acrossLastHandover()
    {
        (One, Two) = Shards<Clock>();
        for (var i = 0; i < 100; i++)
            One.AdvanceTime(1);
        var before = (Moment)One.Run("a", new Count(0))!;
        Finish(StartHandover("a"));
        Two.AdvanceTime(2);
        var there = (Moment)Two.Run("a", new Count(0))!;
        One.AdvanceTime(500);
        Finish(StartHandover("a", from: 2));
        var back = (Moment)One.Run("a", new Count(0))!;

        Assert.Equal(
            [100, 102, 102, 600], [before.Seconds, there.Seconds, back.Seconds, ((Moment)One.Run("stays", new Count(0))!).Seconds]);
        Assert.InRange(there.Index, before.Index + 1, back.Index - 1);
    }

    private sealed record Moment(long Index, int Seconds);

    private sealed class Clock : Aggregate<int>
    {
        public Clock() => Command<Count>((_, _) => Reply(new Moment(Apply.Index, (int)Apply.ClusterTime.TotalSeconds)));
    }
}
