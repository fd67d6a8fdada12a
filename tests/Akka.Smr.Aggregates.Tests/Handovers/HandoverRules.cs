using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>Tests each step of handing over a slice, with all of its state, from one shard to another.</summary>
[Collection(nameof(OneSystem))]
public sealed class HandoverRules
{
    private readonly ActorSystem _system;
    private readonly List<(int Shard, object Request)> _sent = [];
    private LoggedShard _one;
    private LoggedShard _two;
    private long _handovers;

    public HandoverRules(OneSystem one)
    {
        _system = one.System;
        (_one, _two) = Shards<Account>();
    }

    [Fact]
    public void Slice_is_served_by_the_source_then_by_no_shard_then_by_the_target()
    {
        _one.Run("a", new Deposit(5));
        _one.Run("stays", new Deposit(1));
        var protocol = RunUntilOutOfService("a");
        Assert.All([_one, _two], shard => Assert.Equal(new WrongShard(0), shard.Run("a", new Deposit(1))));
        Assert.All([_one, _two], shard => Assert.Equal(new WrongShard(0, IsQuery: true), shard.Ask("a", new GetBalance())));
        Assert.Equal(2, _one.Run("stays", new Deposit(1)));

        Assert.Equal([Slices.Of("a")], Finish(protocol));

        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(1)));
        Assert.Equal(6, _two.Run("a", new Deposit(1)));
        Assert.Equal((1, 1), (_one.Inner.Machine.Count.All, _two.Inner.Machine.Count.All));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Command_routed_before_its_slice_returned_is_redirected_once_all_replicas_are_upgraded(bool isUpgraded)
    {
        _one.IsUpgraded = _two.IsUpgraded = isUpgraded;
        var session = _one.OpenSession();
        Finish(StartHandover("a"));
        _two.Run("a", new Deposit(5));
        Finish(StartHandover("a", from: 2));
        _one.Restart();

        Assert.Equal(6, Run(1, "a", routeIndex: _one.Index));
        Assert.Equal(7, Run(2, "a", routeIndex: null));
        Assert.Equal(1, Run(3, "stays", routeIndex: 0));
        Assert.Equal(isUpgraded ? new WrongShard(1) : (object)8, Run(4, "a", routeIndex: 0));

        object? Run(long sequence, string id, long? routeIndex)
        {
            var body = _one.Inner.Encode(new AggregateCommand(id, new Deposit(1)) { RouteIndex = routeIndex });
            return _one.Apply(EntryKind.VettedSessionCommand, new SessionCommand(session, default, sequence, 0, body).Encode());
        }
    }

    [Fact]
    public void Decision_that_is_out_of_order_when_it_is_applied_has_no_effect()
    {
        _one.Apply(EntryKind.AllUpgraded, []);
        var early = new SessionCommand(_one.OpenSession(), default, 2, 0, default) { Order = new(7, 0, Number: 2, After: 1, 0, 0) };

        Assert.Equal(ReplyKind.OutOfOrder, _one.Apply(_one.Decide("a", new Deposit(5)) with { Origin = new(early.Encode()) }));
        Assert.Equal(1, _one.Apply(_one.Decide("a", new Deposit(1))));
    }

    [Fact]
    public void Slice_that_is_in_transit_at_a_fork_takes_the_fork_to_a_shard_that_has_none()
    {
        _one.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        _one.MarkRestored(7000);
        Finish(protocol);
        Assert.Equal(0, _two.StoredFork());

        _two.Run("a", new Deposit(1));
        _two.Restart();

        Assert.Equal(7000, _two.StoredFork());
    }

    /// <summary>Version 1.1.0 would ignore the fork. It cannot read the types that carry one, so its shard rejects them.</summary>
    [Fact]
    [Hazard(98)]
    public void Forked_slice_stays_in_service_until_all_members_of_the_target_can_read_its_fork()
    {
        _one.Run("a", new Deposit(5));
        _one.MarkRestored(7000);
        var protocol = StartHandover("a");
        Until(protocol, static request => request is ForkedTransfer);
        var refusal = new SmrResult<object?> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.NotYetHandled };
        Assert.True(HandoverDriver.IsPermanentFailure(protocol.Next.Request, refusal));
        protocol.Fail("n3 can't run it");
        Until(protocol, static request => request is ForkedTransfer);

        Assert.Equal("n3 can't run it", protocol.Refusal);
        Assert.Equal(6, _one.Run("a", new Deposit(1)));
        Assert.Empty(_two.Parts().OfType<ForkedSlices>());

        Assert.Equal([Slices.Of("a")], Finish(protocol));
        Assert.Single(_two.Parts().OfType<ForkedSlices>());
        Finish(StartHandover("a", from: 2));
        Assert.DoesNotContain(_sent, static sent => sent.Request is TransferChunk);
    }

    [Fact]
    public void Slice_with_a_comparer_moves_in_a_form_that_earlier_versions_refuse()
    {
        (_one, _two) = Shards<Decisions.StoredFormatRules.Club>();
        _one.Apply(Raft.Log.EntryKind.AllUpgraded, []);
        _one.Apply(_one.Decide("a", new Decisions.StoredFormatRules.Names(["ada"])));

        Finish(StartHandover("a"));

        Assert.Contains(_sent, static sent => sent.Request is ForkedTransfer);
        Assert.Equal(true, _two.Ask("a", "ADA"));
    }

    [Fact]
    public void Slice_that_a_recovery_returns_to_its_intact_source_gets_a_fork()
    {
        _one.Run("a", new Deposit(5));
        RunUntilOutOfService("a");
        var position = ((Holdings)_one.Tell(new StopHandovers(_handovers))!).Position;

        _one.Tell(new AssignForkedSlices(new AssignSlices(position, [.. Enumerable.Repeat(1, Slices.Count)]), Fork: 7000));

        Assert.Equal(6, _one.Run("a", new Deposit(1)));
        Assert.Equal(7000, _one.StoredFork());
    }

    [Fact]
    public void The_tombstone_of_an_ended_import_survives_snapshots_and_handovers()
    {
        _one.Run(
            "a",
            new ImportEvents(0, [new ImportedEvent(new Deposited(5), 1), new ImportedEvent(new Deposited(1), 1)]) { IsComplete = true });
        _one.Run("native", new Deposit(1));
        _one.Restart();
        Assert.Equal(0L, _one.Ask("a", GetEndedImport.Instance));

        _one.Run("a", new Close());
        _one.Run("native", new Close());
        _one.Restart();
        Assert.Equal((2L, 0L), (_one.Ask("a", GetEndedImport.Instance), _one.Ask("native", GetEndedImport.Instance)));

        Finish(StartHandover("a"));
        Assert.Equal(2L, _two.Ask("a", GetEndedImport.Instance));
    }

    [Theory]
    [InlineData("a", "s")]
    [InlineData("a\nb", "s")]
    [InlineData("a", "s\nt")]
    public void Named_session_moves_with_its_slice_in_both_directions(string id, string session)
    {
        _one.Run(id, new Deposit(5), session, 1);
        var protocol = RunUntilOutOfService(id);
        Assert.Equal(new WrongShard(0), _one.Run(id, new Deposit(1), session, 2));
        Finish(protocol);

        Assert.Equal(new WrongShard(2), _one.Run(id, new Deposit(1), session, 2));
        Assert.Equal(new WrongShard(2), _one.Recall(id, new Deposit(5), session, 1));
        Assert.Equal((5, 6), (_two.Run(id, new Deposit(5), session, 1), _two.Run(id, new Deposit(1), session, 2)));
        Finish(StartHandover(id, from: 2));
        Assert.Equal(6, _one.Run(id, new Deposit(1), session, 2));
        Assert.Equal(0, _two.Sessions.Count);
    }

    [Fact]
    public void Expired_session_does_not_reopen_on_the_target_shard()
    {
        _one.Run("a", new Deposit(5), "early", 1);
        _one.AdvanceTime(3000);
        _one.Run("a", new Deposit(5), "on the way", 1);
        _one.AdvanceTime(3000);
        var protocol = RunUntilOutOfService("a");
        _one.AdvanceTime(3000);
        Finish(protocol);

        Assert.All(["early", "on the way"], session => Assert.Equal(ReplyKind.SessionExpired, _two.Run("a", new Deposit(5), session, 1)));
    }

    [Fact]
    public void Late_duplicate_of_a_redirected_command_is_not_applied_after_the_slice_returns()
    {
        var session = _one.OpenSession();
        _one.Run("a", new Deposit(1), session, 1);
        Finish(StartHandover("a"));
        Assert.Equal(1, _one.Run("a", new Deposit(1), session, 1));
        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(5), session, 2));
        Finish(StartHandover("a", from: 2));

        _one.Run("a", new Deposit(5), session, 2);

        Assert.Equal(1, _one.Ask("a", new GetBalance()));
    }

    [Fact]
    public void Moved_timer_fires_once_after_its_remaining_time()
    {
        _two.AdvanceTime(1000);
        _one.Run("a", new Hold("x", 7, Seconds: 10));
        _one.AdvanceTime(4);
        var protocol = RunUntilOutOfService("a");
        Assert.Null(_one.AdvanceTime(60));
        Finish(protocol);

        Assert.Equal([null, 0, null, null], [_two.AdvanceTime(5.9), _two.AdvanceTime(0.1), _two.AdvanceTime(60), _one.AdvanceTime(60)]);
    }

    [Fact]
    public void Moved_effect_keeps_its_idempotency_key_and_is_answered_once()
    {
        _one.Run("a", new Remind("pay"));
        var first = _one.Calls.Single();
        var protocol = RunUntilOutOfService("a");
        _one.Answer(first, new Deposit(100));
        Finish(protocol);
        Assert.Equal(first.Key, _two.Calls.Single().Key);
        Finish(StartHandover("a", from: 2));
        Assert.Equal(first.Key, _one.Calls.Single().Key);

        _one.Answer(first, new Deposit(100));
        _one.Answer(_one.Calls.Single(), new Deposit(1));

        Assert.Equal(1, _one.Ask("a", new GetBalance()));
        Assert.Empty(_one.Calls.Concat(_two.Calls));
    }

    [Fact]
    public void Index_and_cluster_time_of_an_aggregate_continue_across_handovers()
    {
        (_one, _two) = Shards<Clock>();
        for (var i = 0; i < 100; i++)
            _one.AdvanceTime(1);
        var before = (Moment)_one.Run("a", new Count(0))!;
        Finish(StartHandover("a"));
        _two.AdvanceTime(2);
        var there = (Moment)_two.Run("a", new Count(0))!;
        _one.AdvanceTime(500);
        Finish(StartHandover("a", from: 2));
        var back = (Moment)_one.Run("a", new Count(0))!;

        Assert.Equal(
            [100, 102, 102, 600], [before.Seconds, there.Seconds, back.Seconds, ((Moment)_one.Run("stays", new Count(0))!).Seconds]);
        Assert.InRange(there.Index, before.Index + 1, back.Index - 1);
    }

    [Fact]
    [Hazard(75)]
    public void Merge_retried_after_a_failure_loses_nothing()
    {
        _one.Run("a", new Hold("x", 5, Seconds: 10));
        var failing = RunUntilOutOfService("a");
        Until(failing, question => question is TransferChunk piece && piece.Offset + piece.Bytes.Length == piece.Length);
        _sent.Add(failing.Next);
        failing.Fail("It was cut off.");
        Assert.Empty(Finish(failing));
        Assert.Equal(95, _one.Run("a", new Deposit(100)));

        // Every request of the first handover, including the chunk that was lost, is redelivered before every step of the second.
        var late = _sent.ToList();
        var protocol = StartHandover("a");
        Until(protocol, _ =>
        {
            late.ForEach(said => Shard(said.Shard).Tell(said.Request));
            return false;
        });

        Assert.Equal([95, 100, null], [_two.Ask("a", new GetBalance()), _two.AdvanceTime(10), _one.AdvanceTime(10)]);
        Assert.Equal(0, _one.Inner.Machine.Count.All);
    }

    [Fact]
    public void Accepted_batch_stays_accepted_when_its_acknowledgement_is_lost()
    {
        _one.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        Until(protocol, question => question is TransferChunk piece && piece.Offset + piece.Bytes.Length == piece.Length);
        _two.Tell(protocol.Next.Request);

        protocol.Fail("Its answer was lost.");

        Assert.Single(Finish(protocol));
        Assert.Equal(new WrongShard(2), _one.Run("a", new Deposit(1)));
    }

    [Fact]
    public void Batch_with_a_corrupt_chunk_is_rejected()
    {
        _one.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        Until(protocol, question => question is TransferChunk);
        var piece = (TransferChunk)protocol.Next.Request;

        protocol.OnReply(_two.Tell(piece with { Bytes = new byte[piece.Bytes.Length] }));

        Assert.Empty(Finish(protocol));
        Assert.Equal(("The aggregates were damaged on their way.", 5), (protocol.Refusal, _one.Ask("a", new GetBalance())));
    }

    [Fact]
    public void Target_must_run_the_same_version_and_an_upgrade_keeps_the_open_batch()
    {
        (_one, _two) = Shards<CounterV2>();
        _one.Inner.Restore(1);
        _two.Inner.Restore(1);
        _one.Run("a", new Count(5));
        var protocol = RunUntilOutOfService("a");
        _one.Inner.SwitchTo(2);
        Assert.Equal(new WrongShard(0), _one.Run("a", new Count(1)));
        Assert.Empty(Finish(protocol));
        Assert.Contains("of version 2, and shard 2 runs version 1", protocol.Refusal, StringComparison.Ordinal);

        protocol = StartHandover("a");
        Until(protocol, _ => protocol.Refusal is not null);
        _two.Inner.SwitchTo(2);
        Finish(protocol);

        Assert.Equal(new CountV2(5, 100), _two.Ask("a", new GetCount()));
    }

    [Fact]
    public void Slice_that_cannot_be_serialized_stays_on_the_source_shard()
    {
        (_one, _two) = Shards<Counter>();
        _one.Inner.Restore(2);
        _one.Run("a", new Count(-5));
        _one.Inner.SwitchTo(3);
        var protocol = StartHandover("a");

        Assert.Empty(Finish(protocol));
        Assert.Contains("It never was negative.", protocol.Refusal, StringComparison.Ordinal);
        Assert.Equal(new WrongShard(1), _one.Tell(new GetSliceOwner(Slices.Of("a"))));
    }

    [Fact]
    public void Large_shard_moves_in_batches_of_about_one_chunk_and_its_size_statistics_follow()
    {
        for (var i = 0; i < 3000; i++)
            _one.Run($"{i}", new Deposit(i));
        var before = (ShardStats)_one.Tell(new GetShardStats())!;

        Finish(new HandoverProtocol(new RegionHandover(1, 1, 2, [.. Enumerable.Range(0, Slices.Count)]), chunkBytes: 16_000));

        var batches = _sent.Select(said => said.Request).OfType<TransferChunk>().Where(piece => piece.Offset == 0).ToList();
        Assert.InRange(batches.Max(piece => piece.Length), 8_000, 48_000);
        Assert.InRange(before.Bytes / (double)batches.Sum(piece => piece.Length), 0.8, 2);
        Assert.Equal(new ShardStats(0, 0, 0, 3000, default), _one.Tell(new GetShardStats()));
        Assert.Equal(before with { Commands = 0 }, _two.Tell(new GetShardStats()));
    }

    [Fact]
    public void Sessions_count_toward_shard_size_so_that_it_splits_before_the_session_limit()
    {
        for (var i = 0; i < 100; i++)
            _one.Run("a", new Deposit(1), $"{i}", 1);

        var whenFull = ((ShardStats)_one.Tell(new GetShardStats())!).Bytes / 100 * new SessionOptions().MaxSessions;

        Assert.InRange(whenFull, new GrowthSettings().SplitAboveBytes, long.MaxValue);
    }

    private (LoggedShard, LoggedShard) Shards<T>()
        where T : AggregateBase => (new LoggedShard(_system, Props.Create<T>(), 1), new LoggedShard(_system, Props.Create<T>(), 2));

    private LoggedShard Shard(int number) => number == 1 ? _one : _two;

    private HandoverProtocol StartHandover(string id, int from = 1) =>
        new(new RegionHandover(++_handovers, from, 3 - from, [Slices.Of(id)]), chunkBytes: 150);

    /// <summary>Starts a handover and runs it until the slice is out of service.</summary>
    private HandoverProtocol RunUntilOutOfService(string id)
    {
        var protocol = StartHandover(id);
        Until(protocol, _ => _one.Tell(new GetSliceOwner(Slices.Of(id))) is WrongShard(0, _));
        return protocol;
    }

    private IReadOnlyList<int> Finish(HandoverProtocol protocol)
    {
        Until(protocol, _ => false);
        return protocol.Outcome!.Slices;
    }

    private void Until(HandoverProtocol protocol, Predicate<object> isNext)
    {
        while (!isNext(protocol.Next.Request) && protocol.Outcome is null)
        {
            Assert.InRange(_sent.Count, 0, 2000);
            _sent.Add(protocol.Next);
            var reply = Shard(protocol.Next.Shard).Tell(protocol.Next.Request);
            if (reply is Exception failed)
                protocol.Fail(failed.Message);
            else
                protocol.OnReply(reply);
        }
    }

    private sealed record Moment(long Index, int Seconds);

    private sealed class Clock : Aggregate<int>
    {
        public Clock() => Command<Count>((_, _) => Reply(new Moment(Apply.Index, (int)Apply.ClusterTime.TotalSeconds)));
    }
}
