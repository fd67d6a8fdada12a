using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Stamps.StampSteps;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Stamps;

/// <summary>The stamps that cannot be read, and their errors. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class StampErrorTests
{
    [Fact]
    public void State_is_gone_after_its_time_or_above_the_memory_limit() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world, "past-states = 10 s\nmax-past-state-bytes = 16 KiB");
        bank.Fill(30, Ann);
        var stamp = bank.Stamp();
        bank.Fill(1, Ann);
        world.RunFor(TimeSpan.FromSeconds(9));
        Assert.Equal([30], bank.BalancesAt(stamp, "n1", Ann));
        world.RunFor(TimeSpan.FromSeconds(2));
        bank.AssertRejected(stamp, Ann, SmrRejection.StateGone, "longer ago than the region's past-states");

        stamp = bank.Commit(bank.Transfer(Ann, Abe, 1)).Stamp;
        bank.Fill(1, [.. Enumerable.Repeat(Ann, 5)]);
        Assert.Equal([30], bank.BalancesAt(stamp, "n1", Ann));
        bank.Fill(1, [.. Enumerable.Repeat(Ann, 30)]);
        bank.AssertRejected(stamp, Ann, SmrRejection.StateGone, "max-past-state-bytes");

        Assert.Equal([65], bank.BalancesAt(stamp = bank.Stamp(), "n1", Ann));
        bank.Fill(1, [.. Enumerable.Range(0, 150).Select(static number => $"new{number}")]);
        bank.AssertRejected(stamp, Ann, SmrRejection.StateGone, "max-past-state-bytes");
        Assert.Equal(151 + 65, bank.Scan(bank.Stamp()).Values.Sum());
    });

    [Fact]
    public void Stamp_in_the_future_is_rejected_and_moves_no_clock() => SimulatedWorld.Run(2, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann);
        var now = world["n1"].Clock.UtcNow;

        bank.AssertRejected(now.AddSeconds(3).UtcTicks, Ann, SmrRejection.StateTooOld, "is in the future");
        Assert.InRange(bank.Commit(bank.Transfer(Ann, Bob, 1)).Stamp, now.UtcTicks, world["n1"].Clock.UtcNow.UtcTicks);
        Assert.Equal([29], bank.BalancesAt(world["n1"].Clock.UtcNow.AddMilliseconds(300).UtcTicks, "n1", Ann));
    });

    [Fact]
    public void Erasure_removes_the_past_of_its_aggregate_only() => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann);
        var earlier = bank.Stamp();
        bank.Fill(30, Abe);
        var stamp = bank.Stamp();
        bank.Nodes.Ask<int>(Abe, new Close());
        bank.Nodes.Ask<bool>(Abe, new EraseAggregate());

        Assert.All(bank.Nodes.Nodes, node => bank.AssertRejected(stamp, Abe, SmrRejection.StateGone, "was erased", node));
        Assert.Equal([30], bank.BalancesAt(stamp, "n2", Ann));
        Assert.Equal([Ann], bank.Scan(earlier).Keys);
        Assert.Equal([Ann], bank.Scan(bank.Stamp()).Keys);
    });

    [Fact]
    public void Merge_and_restart_from_a_snapshot_lose_earlier_stamps_but_not_a_current_one() => SimulatedWorld.Run(4, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Bob);
        var stamp = bank.Stamp();
        bank.Commit(bank.Transfer(Ann, Bob, 10));
        bank.Nodes.RunAdmin(static region => region.Merge(2, into: 1));
        bank.Nodes.Until(static plan => plan.Handovers.Count == 0, Long);

        bank.AssertRejected(stamp, Bob, SmrRejection.StateGone, "a split or merge");
        Assert.Equal([30], bank.BalancesAt(stamp, "n1", Ann));
        Assert.Equal(new Dictionary<string, int> { [Ann] = 20, [Bob] = 40 }, bank.Scan(stamp = bank.Stamp()));

        bank.Fill(1, Ann);
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(bank.Await(bank.On().Client("orders.1").TakeSnapshot()).IsDone);
        var leader = bank.Nodes.StatusOf(1, "n1").Leader!;
        bank.Nodes.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Contains(bank.Nodes.Nodes, node => bank.Await(bank.StartRead(stamp, node, Ann)).Rejection == SmrRejection.StateGone);
        Assert.Equal([21, 40], bank.BalancesAt(bank.Stamp(), leader, Ann, Bob));
        bank.AssertHealthy();
    });

    [Fact]
    public void Stamp_from_before_a_recovery_is_gone() => SimulatedWorld.Run(5, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Bob);
        world.RunFor(TimeSpan.FromSeconds(1));
        world.Network.Around("n3").Partition();
        world.RunFor(TimeSpan.FromSeconds(5));
        var lost = bank.Commit(bank.Transfer(Ann, Bob, 10)).Stamp;
        RecoverySteps.LoseAllButN3(bank.Nodes);
        world.Network.All.Heal();
        RecoverySteps.Recover(world, bank.Nodes, "n3");

        bank.AssertRejected(lost, Ann, SmrRejection.StateGone, "restored, recovered or promoted", "n3");
        Assert.Equal([30, 30], bank.BalancesAt(bank.Stamp("n3"), "n3", Ann, Bob));
    });

    [Fact]
    public void Region_without_the_setting_rejects_reads_and_closes_no_stamp() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann);
        var stamp = bank.Commit(bank.Transfer(Ann, Bob, 10)).Stamp;

        bank.AssertRejected(stamp, Ann, SmrRejection.NotHandled, "Set akka.smr.regions.orders.past-states");
        Assert.Equal(SmrRejection.NotHandled, bank.Await(bank.On().CurrentStamp(Orders)).Rejection);
        var closed = bank.Await(bank.On().Client("orders.1").Execute<ShardStamp>(new CloseStamp(0, stamp, IsIssued: true)));
        Assert.Equal(StampStatus.NotHandled, closed.Value!.Status);
    });

    [Fact]
    public void Refusal_wrong_query_and_wrong_arguments_name_their_cause() => SimulatedWorld.Run(8, world =>
    {
        var bank = new AccountRegions(world, Kept, aggregate: Props.Create<Discreet>());
        bank.Fill(30, Ann);
        bank.Fill(1000, Bob);
        var (smr, stamp) = (bank.On(), bank.Stamp());

        var read = bank.Await(bank.StartRead(stamp, "n1", Ann, Bob));
        Assert.Equal((SmrOutcome.Failed, 1, "too rich"), (read.Outcome, read.FailedStep, read.Detail));
        var all = bank.Await(Collect<int>(new GetBalance()));
        Assert.Equal((30, "too rich"), (all[0].Value, all[1].Refusal));
        Assert.Contains(Bob, Assert.Throws<InvalidOperationException>(() => all[1].Value).Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => bank.Await(Collect<string>(new GetBalance())));
        Assert.Equal(SmrRejection.NotHandled, Assert.Throws<SmrRejectedException>(() => bank.Await(Collect<int>(new Deposit(1)))).Reason);
        Assert.Throws<ArgumentOutOfRangeException>(() => smr.ReadAllAt<int>(0, Orders, new GetBalance()));
        Assert.Throws<InvalidOperationException>(() => smr.ReadAllAt<int>(stamp, "other", new GetBalance()));
        Assert.Throws<ArgumentException>(() => bank.Await(smr.CurrentStamp()));
        Assert.Equal(UnknownReason.Canceled, bank.Await(smr.CurrentStamp([Orders], new CancellationToken(canceled: true))).Unknown);

        async Task<List<AggregateReply<T>>> Collect<T>(object query)
        {
            List<AggregateReply<T>> replies = [];
            await foreach (var reply in smr.ReadAllAt<T>(stamp, Orders, query).ConfigureAwait(false))
                replies.Add(reply);
            return replies;
        }
    });

    [Fact]
    public void Scan_returns_a_reply_that_exceeds_a_frame_and_goes_on() => SimulatedWorld.Run(9, world =>
    {
        var bank = new AccountRegions(world, Kept, aggregate: Props.Create<Discreet>());
        bank.Fill(200_000, Ann);
        bank.Fill(100_000, Abe);
        bank.Fill(1, Bob);
        var stamp = bank.Stamp();

        var all = bank.Await(Collect());

        Assert.Equal([Ann, Abe, Bob], all.Select(static reply => reply.Id));
        Assert.Equal([200_000, 100_000, 1], all.Select(static reply => reply.Value.Length));

        async Task<List<AggregateReply<string>>> Collect()
        {
            List<AggregateReply<string>> replies = [];
            await foreach (var reply in bank.On().ReadAllAt<string>(stamp, Orders, new GetCoins()).ConfigureAwait(false))
                replies.Add(reply);
            return replies;
        }
    });

    private sealed record GetCoins;

    private sealed record Savings(int Balance);

    private sealed class Discreet : Aggregate<Savings>
    {
        public Discreet()
            : base(new Savings(0))
        {
            Command<Deposit>((_, deposit) => Persist(new Deposited(deposit.Amount)).Reply(static after => after.Balance));
            Event<Deposited>(static (state, deposited) => new Savings(state.Balance + deposited.Amount));
            Query<GetBalance>(state => state.Balance < 100 ? state.Balance : Refuse("too rich"));
            Query<GetCoins>(static state => new string('o', state.Balance));
        }
    }
}
