using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>Tests each step of handing over a slice, with all of its state, from one shard to another.</summary>
[Collection(nameof(OneSystem))]
public sealed class HandoverRules
{
    private readonly ActorSystem _system;
    private readonly List<(int Shard, object Question)> _said = [];
    private LoggedShard _one;
    private LoggedShard _two;
    private long _handovers;

    public HandoverRules(OneSystem one)
    {
        _system = one.System;
        (_one, _two) = Shards<Account>();
    }

    [Fact]
    public void A_slice_is_served_by_the_giver_then_by_nobody_then_by_the_taker()
    {
        _one.Run("a", new Deposit(5));
        _one.Run("stays", new Deposit(1));
        var errand = Halt("a");
        Assert.All([_one, _two], shard => Assert.Equal(new WrongShard(0), shard.Run("a", new Deposit(1))));
        Assert.All([_one, _two], shard => Assert.Equal(new WrongShard(0, IsQuery: true), shard.Ask("a", new GetBalance())));
        Assert.Equal(2, _one.Run("stays", new Deposit(1)));

        Assert.Equal([Slices.Of("a")], Finish(errand));

        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(1)));
        Assert.Equal(6, _two.Run("a", new Deposit(1)));
        Assert.Equal((1, 1), (_one.Lone.Machine.Count.All, _two.Lone.Machine.Count.All));
    }

    [Fact]
    public void The_tombstone_of_an_ended_import_survives_snapshots_and_handovers()
    {
        _one.Run("a", new ImportEvents(0, [new PastEvent(new Deposited(5), 1), new PastEvent(new Deposited(1), 1)]) { IsWhole = true });
        _one.Run("native", new Deposit(1));
        _one.Restart();
        Assert.Equal(0L, _one.Ask("a", GetEndedImport.Instance));

        _one.Run("a", new Close());
        _one.Run("native", new Close());
        _one.Restart();
        Assert.Equal((2L, 0L), (_one.Ask("a", GetEndedImport.Instance), _one.Ask("native", GetEndedImport.Instance)));

        Finish(Begin("a"));
        Assert.Equal(2L, _two.Ask("a", GetEndedImport.Instance));
    }

    [Theory]
    [InlineData("a", "s")]
    [InlineData("a\nb", "s")]
    [InlineData("a", "s\nt")]
    public void A_callers_session_goes_along_and_comes_back(string id, string session)
    {
        _one.Run(id, new Deposit(5), session, 1);
        var errand = Halt(id);
        Assert.Equal(new WrongShard(0), _one.Run(id, new Deposit(1), session, 2));
        Finish(errand);

        Assert.Equal(new WrongShard(2), _one.Run(id, new Deposit(1), session, 2));
        Assert.Equal(new WrongShard(2), _one.Recall(id, new Deposit(5), session, 1));
        Assert.Equal((5, 6), (_two.Run(id, new Deposit(5), session, 1), _two.Run(id, new Deposit(1), session, 2)));
        Finish(Begin(id, from: 2));
        Assert.Equal(6, _one.Run(id, new Deposit(1), session, 2));
        Assert.Equal(0, _two.Sessions.Count);
    }

    [Fact]
    public void A_session_that_has_expired_does_not_open_again_elsewhere()
    {
        _one.Run("a", new Deposit(5), "early", 1);
        _one.Pass(3000);
        _one.Run("a", new Deposit(5), "on the way", 1);
        _one.Pass(3000);
        var errand = Halt("a");
        _one.Pass(3000);
        Finish(errand);

        Assert.All(["early", "on the way"], session => Assert.Equal(ReplyKind.SessionExpired, _two.Run("a", new Deposit(5), session, 1)));
    }

    [Fact]
    public void A_late_copy_of_what_a_proxy_was_sent_away_with_is_not_run_when_the_slice_is_back()
    {
        var session = _one.OpenSession();
        _one.Run("a", new Deposit(1), session, 1);
        Finish(Begin("a"));
        Assert.Equal(1, _one.Run("a", new Deposit(1), session, 1));
        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(5), session, 2));
        Finish(Begin("a", from: 2));

        _one.Run("a", new Deposit(5), session, 2);

        Assert.Equal(1, _one.Ask("a", new GetBalance()));
    }

    [Fact]
    public void A_timer_goes_off_once_after_the_time_that_it_had_left()
    {
        _two.Pass(1000);
        _one.Run("a", new Hold("x", 7, Seconds: 10));
        _one.Pass(4);
        var errand = Halt("a");
        Assert.Null(_one.Pass(60));
        Finish(errand);

        Assert.Equal([null, 0, null, null], [_two.Pass(5.9), _two.Pass(0.1), _two.Pass(60), _one.Pass(60)]);
    }

    [Fact]
    public void A_call_keeps_its_key_and_is_answered_once()
    {
        _one.Run("a", new Remind("pay"));
        var first = _one.Calls.Single();
        var errand = Halt("a");
        _one.Answer(first, new Deposit(100));
        Finish(errand);
        Assert.Equal(first.Key, _two.Calls.Single().Key);
        Finish(Begin("a", from: 2));
        Assert.Equal(first.Key, _one.Calls.Single().Key);

        _one.Answer(first, new Deposit(100));
        _one.Answer(_one.Calls.Single(), new Deposit(1));

        Assert.Equal(1, _one.Ask("a", new GetBalance()));
        Assert.Empty(_one.Calls.Concat(_two.Calls));
    }

    [Fact]
    public void Index_and_time_of_an_aggregate_go_on_from_where_they_were()
    {
        (_one, _two) = Shards<Clock>();
        for (var i = 0; i < 100; i++)
            _one.Pass(1);
        var before = (Moment)_one.Run("a", new Count(0))!;
        Finish(Begin("a"));
        _two.Pass(2);
        var there = (Moment)_two.Run("a", new Count(0))!;
        _one.Pass(500);
        Finish(Begin("a", from: 2));
        var back = (Moment)_one.Run("a", new Count(0))!;

        Assert.Equal([100, 102, 102, 600], [before.Seconds, there.Seconds, back.Seconds, ((Moment)_one.Run("stays", new Count(0))!).Seconds]);
        Assert.InRange(there.Index, before.Index + 1, back.Index - 1);
    }

    [Fact]
    [Hazard(75)]
    public void A_merge_that_failed_once_loses_nothing_in_the_next()
    {
        _one.Run("a", new Hold("x", 5, Seconds: 10));
        var failing = Halt("a");
        Until(failing, question => question is TransferChunk piece && piece.Offset + piece.Bytes.Length == piece.Length);
        _said.Add(failing.Next);
        failing.Fail("It was cut off.");
        Assert.Empty(Finish(failing));
        Assert.Equal(95, _one.Run("a", new Deposit(100)));

        // Every request of the first handover, including the chunk that was lost, is redelivered before every step of the second.
        var late = _said.ToList();
        var errand = Begin("a");
        Until(errand, _ =>
        {
            late.ForEach(said => Shard(said.Shard).Tell(said.Question));
            return false;
        });

        Assert.Equal([95, 100, null], [_two.Ask("a", new GetBalance()), _two.Pass(10), _one.Pass(10)]);
        Assert.Equal(0, _one.Lone.Machine.Count.All);
    }

    [Fact]
    public void What_was_taken_is_not_refused_afterwards()
    {
        _one.Run("a", new Deposit(5));
        var errand = Halt("a");
        Until(errand, question => question is TransferChunk piece && piece.Offset + piece.Bytes.Length == piece.Length);
        _two.Tell(errand.Next.Question);

        errand.Fail("Its answer was lost.");

        Assert.Single(Finish(errand));
        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(1)));
    }

    [Fact]
    public void Pieces_that_do_not_make_the_whole_are_refused()
    {
        _one.Run("a", new Deposit(5));
        var errand = Halt("a");
        Until(errand, question => question is TransferChunk);
        var piece = (TransferChunk)errand.Next.Question;

        errand.Hear(_two.Tell(piece with { Bytes = new byte[piece.Bytes.Length] }));

        Assert.Empty(Finish(errand));
        Assert.Equal(("The aggregates were damaged on their way.", 5), (errand.Refusal, _one.Ask("a", new GetBalance())));
    }

    [Fact]
    public void Aggregates_go_only_to_a_shard_of_their_version_and_a_new_version_keeps_an_open_leg()
    {
        (_one, _two) = Shards<CounterV2>();
        _one.Lone.Restore(1);
        _two.Lone.Restore(1);
        _one.Run("a", new Count(5));
        var errand = Halt("a");
        _one.Lone.SwitchTo(2);
        Assert.Equal(new WrongShard(0), _one.Run("a", new Count(1)));
        Assert.Empty(Finish(errand));
        Assert.Contains("of version 2, and shard 2 runs version 1", errand.Refusal, StringComparison.Ordinal);

        errand = Begin("a");
        Until(errand, _ => errand.Refusal is not null);
        _two.Lone.SwitchTo(2);
        Finish(errand);

        Assert.Equal(new CountV2(5, 100), _two.Ask("a", new GetCount()));
    }

    [Fact]
    public void What_can_not_become_bytes_stays()
    {
        (_one, _two) = Shards<Counter>();
        _one.Lone.Restore(2);
        _one.Run("a", new Count(-5));
        _one.Lone.SwitchTo(3);
        var errand = Begin("a");

        Assert.Empty(Finish(errand));
        Assert.Contains("It never was negative.", errand.Refusal, StringComparison.Ordinal);
        Assert.Equal(new WrongShard(1), _one.Tell(new GetSliceOwner(Slices.Of("a"))));
    }

    [Fact]
    public void A_large_shard_goes_in_legs_of_about_one_piece_and_takes_its_weight_along()
    {
        for (var i = 0; i < 3000; i++)
            _one.Run($"{i}", new Deposit(i));
        var before = (ShardStats)_one.Tell(new GetShardStats())!;

        Finish(new HandoverProtocol(new RegionHandover(1, 1, 2, [.. Enumerable.Range(0, Slices.Count)]), pieceBytes: 16_000));

        var legs = _said.Select(said => said.Question).OfType<TransferChunk>().Where(piece => piece.Offset == 0).ToList();
        Assert.InRange(legs.Max(piece => piece.Length), 8_000, 48_000);
        Assert.InRange(before.Bytes / (double)legs.Sum(piece => piece.Length), 0.8, 2);
        Assert.Equal(new ShardStats(0, 0, 0, 3000, default), _one.Tell(new GetShardStats()));
        Assert.Equal(before with { Commands = 0 }, _two.Tell(new GetShardStats()));
    }

    [Fact]
    public void Sessions_weigh_so_much_that_a_shard_splits_before_it_has_no_room_for_another()
    {
        for (var i = 0; i < 100; i++)
            _one.Run("a", new Deposit(1), $"{i}", 1);

        var whenFull = ((ShardStats)_one.Tell(new GetShardStats())!).Bytes / 100 * new Raft.Sessions.SessionOptions().MaxSessions;

        Assert.InRange(whenFull, new GrowthSettings().SplitAboveBytes, long.MaxValue);
    }

    private (LoggedShard, LoggedShard) Shards<T>()
        where T : AggregateBase => (new LoggedShard(_system, Props.Create<T>(), 1), new LoggedShard(_system, Props.Create<T>(), 2));

    private LoggedShard Shard(int number) => number == 1 ? _one : _two;

    private HandoverProtocol Begin(string id, int from = 1) => new(new RegionHandover(++_handovers, from, 3 - from, [Slices.Of(id)]), pieceBytes: 150);

    /// <summary>Starts a handover and runs it until the slice is out of service.</summary>
    private HandoverProtocol Halt(string id)
    {
        var errand = Begin(id);
        Until(errand, _ => _one.Tell(new GetSliceOwner(Slices.Of(id))) is WrongShard(0, _));
        return errand;
    }

    private IReadOnlyList<int> Finish(HandoverProtocol errand)
    {
        Until(errand, _ => false);
        return errand.Outcome!.Slices;
    }

    private void Until(HandoverProtocol errand, Predicate<object> isNext)
    {
        while (!isNext(errand.Next.Question) && errand.Outcome is null)
        {
            Assert.InRange(_said.Count, 0, 2000);
            _said.Add(errand.Next);
            var reply = Shard(errand.Next.Shard).Tell(errand.Next.Question);
            if (reply is Exception failed)
                errand.Fail(failed.Message);
            else
                errand.Hear(reply);
        }
    }

    private sealed record Moment(long Index, int Seconds);

    private sealed class Clock : Aggregate<int>
    {
        public Clock() => Command<Count>((_, _) => Reply(new Moment(Apply.Index, (int)Apply.ClusterTime.TotalSeconds)));
    }
}
