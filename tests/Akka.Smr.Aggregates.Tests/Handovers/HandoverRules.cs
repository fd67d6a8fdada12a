using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>Tests each step of handing over a slice from one shard to another, and its failures.</summary>
[Collection(nameof(OneSystem))]
public sealed class HandoverRules(OneSystem one) : TwoShardsTest(one)
{
    [Fact]
    public void Slice_is_served_by_the_source_then_by_no_shard_then_by_the_target()
    {
        One.Run("a", new Deposit(5));
        One.Run("stays", new Deposit(1));
        var protocol = RunUntilOutOfService("a");
        Assert.All([One, Two], shard => Assert.Equal(new WrongShard(0), shard.Run("a", new Deposit(1))));
        Assert.All([One, Two], shard => Assert.Equal(new WrongShard(0, IsQuery: true), shard.Ask("a", new GetBalance())));
        Assert.Equal(2, One.Run("stays", new Deposit(1)));

        Assert.Equal([Slices.Of("a")], Finish(protocol));

        Assert.Equal(new WrongShard(2), One.Run("a", new Deposit(1)));
        Assert.Equal(6, Two.Run("a", new Deposit(1)));
        Assert.Equal((1, 1), (One.Inner.Machine.Count.All, Two.Inner.Machine.Count.All));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Command_routed_before_its_slice_returned_is_redirected_once_all_replicas_are_upgraded(bool isUpgraded)
    {
        One.IsUpgraded = Two.IsUpgraded = isUpgraded;
        var session = One.OpenSession();
        Finish(StartHandover("a"));
        Two.Run("a", new Deposit(5));
        Finish(StartHandover("a", from: 2));
        One.Restart();

        Assert.Equal(6, Run(1, "a", routeIndex: One.Index));
        Assert.Equal(7, Run(2, "a", routeIndex: null));
        Assert.Equal(1, Run(3, "stays", routeIndex: 0));
        Assert.Equal(isUpgraded ? new WrongShard(1) : (object)8, Run(4, "a", routeIndex: 0));

        object? Run(long sequence, string id, long? routeIndex)
        {
            var body = One.Inner.Encode(new AggregateCommand(id, new Deposit(1)) { RouteIndex = routeIndex });
            return One.Apply(EntryKind.VettedSessionCommand, new SessionCommand(session, default, sequence, 0, body).Encode());
        }
    }

    [Fact]
    public void Decision_that_is_out_of_order_when_it_is_applied_has_no_effect()
    {
        One.Apply(EntryKind.AllUpgraded, []);
        var early = new SessionCommand(One.OpenSession(), default, 2, 0, default) { Order = new(7, 0, Number: 2, After: 1, 0, 0) };

        Assert.Equal(ReplyKind.OutOfOrder, One.Apply(One.Decide("a", new Deposit(5)) with { Trigger = new(early.Encode()) }));
        Assert.Equal(1, One.Apply(One.Decide("a", new Deposit(1))));
    }

    /// <summary>A member that would ignore a part of the batch cannot read the type that carries it, so its shard rejects that.</summary>
    [Fact]
    [Hazard(98)]
    public void Forked_slice_stays_in_service_until_all_members_of_the_target_can_read_its_fork()
    {
        One.Run("a", new Deposit(5));
        One.MarkRestored(7000);
        var protocol = StartHandover("a");
        Until(protocol, static request => request is ForkedTransfer);
        var refusal = new SmrResult<object?> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.NotYetHandled };
        Assert.True(HandoverDriver.IsPermanentFailure(protocol.Next.Request, refusal));
        protocol.Fail("n3 can't run it");
        Until(protocol, static request => request is ForkedTransfer);

        Assert.Equal("n3 can't run it", protocol.Refusal);
        Assert.Equal(6, One.Run("a", new Deposit(1)));
        Assert.Empty(Two.Parts().OfType<ForkedSlices>());

        Assert.Equal([Slices.Of("a")], Finish(protocol));
        Assert.Single(Two.Parts().OfType<ForkedSlices>());
    }

    [Fact]
    public void Slice_moves_with_its_comparers()
    {
        (One, Two) = Shards<Decisions.StoredFormatRules.Club>();
        One.Apply(Raft.Log.EntryKind.AllUpgraded, []);
        Two.Apply(Raft.Log.EntryKind.AllUpgraded, []);
        One.Apply(One.Decide("a", new Decisions.StoredFormatRules.Names(["ada"])));

        Finish(StartHandover("a"));

        Assert.Equal(true, Two.Ask("a", "ADA"));
    }

    [Fact]
    public void Slice_that_a_recovery_returns_to_its_intact_source_gets_a_fork()
    {
        One.Run("a", new Deposit(5));
        RunUntilOutOfService("a");
        var position = ((Holdings)One.Tell(new StopHandovers(LastHandover))!).Position;

        One.Tell(new AssignForkedSlices(new AssignSlices(position, [.. Enumerable.Repeat(1, Slices.Count)]), Fork: 7000));

        Assert.Equal(6, One.Run("a", new Deposit(1)));
        Assert.Equal(7000, One.StoredFork());
    }

    [Fact]
    public void Late_duplicate_of_a_redirected_command_is_not_applied_after_the_slice_returns()
    {
        var session = One.OpenSession();
        One.Run("a", new Deposit(1), session, 1);
        Finish(StartHandover("a"));
        Assert.Equal(1, One.Run("a", new Deposit(1), session, 1));
        Assert.Equal(new WrongShard(2), One.Run("a", new Deposit(5), session, 2));
        Finish(StartHandover("a", from: 2));

        One.Run("a", new Deposit(5), session, 2);

        Assert.Equal(1, One.Ask("a", new GetBalance()));
    }

    [Fact]
    [Hazard(75)]
    public void Merge_retried_after_a_failure_loses_nothing()
    {
        One.Run("a", new Hold("x", 5, Seconds: 10));
        var failing = RunUntilOutOfService("a");
        Until(failing, question => question is LinkedTransfer { Chunk: var piece } && piece.Offset + piece.Bytes.Length == piece.Length);
        Sent.Add(failing.Next);
        failing.Fail("It was cut off.");
        Assert.Empty(Finish(failing));
        Assert.Equal(95, One.Run("a", new Deposit(100)));

        // Every request of the first handover, including the chunk that was lost, is redelivered before every step of the second.
        var late = Sent.ToList();
        var protocol = StartHandover("a");
        Until(protocol, _ =>
        {
            late.ForEach(said => Shard(said.Shard).Tell(said.Request));
            return false;
        });

        Assert.Equal([95, 100, null], [Two.Ask("a", new GetBalance()), Two.AdvanceTime(10), One.AdvanceTime(10)]);
        Assert.Equal(0, One.Inner.Machine.Count.All);
    }

    [Fact]
    public void Accepted_batch_stays_accepted_when_its_acknowledgement_is_lost()
    {
        One.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        Until(protocol, question => question is LinkedTransfer { Chunk: var piece } && piece.Offset + piece.Bytes.Length == piece.Length);
        Two.Tell(protocol.Next.Request);

        protocol.Fail("Its answer was lost.");

        Assert.Single(Finish(protocol));
        Assert.Equal(new WrongShard(2), One.Run("a", new Deposit(1)));
    }

    [Fact]
    public void Batch_with_a_corrupt_chunk_is_rejected()
    {
        One.Run("a", new Deposit(5));
        var protocol = RunUntilOutOfService("a");
        Until(protocol, question => question is LinkedTransfer);
        var piece = ((LinkedTransfer)protocol.Next.Request).Chunk;

        protocol.OnReply(Two.Tell(piece with { Bytes = new byte[piece.Bytes.Length] }));

        Assert.Empty(Finish(protocol));
        Assert.Equal(("The aggregates were damaged on their way.", 5), (protocol.Refusal, One.Ask("a", new GetBalance())));
    }

    [Fact]
    public void Target_must_run_the_same_version_and_an_upgrade_keeps_the_open_batch()
    {
        (One, Two) = Shards<CounterV2>();
        One.Inner.Restore(1);
        Two.Inner.Restore(1);
        One.Run("a", new Count(5));
        var protocol = RunUntilOutOfService("a");
        One.Inner.SwitchTo(2);
        Assert.Equal(new WrongShard(0), One.Run("a", new Count(1)));
        Assert.Empty(Finish(protocol));
        Assert.Contains("of version 2, and shard 2 runs version 1", protocol.Refusal, StringComparison.Ordinal);

        protocol = StartHandover("a");
        Until(protocol, _ => protocol.Refusal is not null);
        Two.Inner.SwitchTo(2);
        Finish(protocol);

        Assert.Equal(new CountV2(5, 100), Two.Ask("a", new GetCount()));
    }

    [Fact]
    public void Slice_that_cannot_be_serialized_stays_on_the_source_shard()
    {
        (One, Two) = Shards<Counter>();
        One.Inner.Restore(2);
        One.Run("a", new Count(-5));
        One.Inner.SwitchTo(3);
        var protocol = StartHandover("a");

        Assert.Empty(Finish(protocol));
        Assert.Contains("It never was negative.", protocol.Refusal, StringComparison.Ordinal);
        Assert.Equal(new WrongShard(1), One.Tell(new GetSliceOwner(Slices.Of("a"))));
    }

    [Fact]
    public void Large_shard_moves_in_batches_of_aboutOne_chunk_and_its_size_statistics_follow()
    {
        for (var i = 0; i < 3000; i++)
            One.Run($"{i}", new Deposit(i));
        var before = (ShardStats)One.Tell(new GetShardStats())!;

        Finish(new HandoverProtocol(new RegionHandover(1, 1, 2, [.. Enumerable.Range(0, Slices.Count)]), chunkBytes: 16_000));

        var batches = Sent.Select(said => said.Request).OfType<LinkedTransfer>().Select(transfer => transfer.Chunk)
            .Where(piece => piece.Offset == 0).ToList();
        Assert.InRange(batches.Max(piece => piece.Length), 8_000, 48_000);
        Assert.InRange(before.Bytes / (double)batches.Sum(piece => piece.Length), 0.8, 2);
        Assert.Equal(new ShardStats(0, 0, 0, 3000, default), One.Tell(new GetShardStats()));
        Assert.Equal(before with { Commands = 0 }, Two.Tell(new GetShardStats()));
    }

    [Fact]
    public void Sessions_count_toward_shard_size_so_that_it_splits_before_the_session_limit()
    {
        for (var i = 0; i < 100; i++)
            One.Run("a", new Deposit(1), $"{i}", 1);

        var whenFull = ((ShardStats)One.Tell(new GetShardStats())!).Bytes / 100 * new SessionOptions().MaxSessions;

        Assert.InRange(whenFull, new GrowthSettings().SplitAboveBytes, long.MaxValue);
    }
}
