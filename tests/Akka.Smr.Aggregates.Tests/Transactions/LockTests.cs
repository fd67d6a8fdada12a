using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>Other requests for an aggregate that is locked, and transactions that compete. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class LockTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 8)]
    public void Opposite_transfers_and_write_skew_run_without_deadlock_in_the_order_of_their_stamps(ulong seed, int shards) =>
        SimulatedWorld.Run(seed, world =>
        {
            var bank = new AccountRegions(world, $"shards = {shards}\ntransactions.lock-timeout = 30 s");
            var (ids, random) = (new[] { Ann, Abe, Bea, Bob }, world.RandomOf("transfers"));
            bank.Fill(100, ids);
            world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(2)));
            var transfers = new List<(string From, string To, Task<TransactionResult> Result)>();
            var reads = new List<Task<TransactionResult>>();
            for (var i = 0; i < 90; i++)
            {
                var (smr, from) = (bank.On(random.Pick(bank.Nodes.Nodes)), random.Pick(ids));
                var to = random.Pick(ids.Except([from]).ToList());
                transfers.Add((from, to, bank.Transfer(from, to, 1, smr.Transaction()).Commit()));
                if (i % 5 == 0)
                    reads.Add(smr.ReadTogether(ids.Select(static id => (Orders, id, (object)new GetBalance()))));
                world.RunFor(TimeSpan.FromMilliseconds(random.Next(12)));
            }

            var balances = ids.ToDictionary(static id => id, static _ => 100);
            foreach (var (from, to, result) in transfers.OrderBy(transfer => bank.Await(transfer.Result).Stamp).ToList())
                Assert.Equal([--balances[from], ++balances[to]], bank.Await(result).Replies);
            Assert.All(reads, read => Assert.Equal(400, bank.Await(read).Replies.Cast<int>().Sum()));

            // Each withdraws from one account, provided that the other is unchanged.
            var seen = bank.Await(bank.On().ReadTogether((Orders, Ann, new GetBalance()), (Orders, Bob, new GetBalance()))).Versions;
            var one = bank.On("n1").Transaction().Execute(Orders, Ann, new Withdraw(1)).Expect(Orders, Bob, seen[1]).Commit();
            var other = bank.On("n2").Transaction().Execute(Orders, Bob, new Withdraw(1)).Expect(Orders, Ann, seen[0]).Commit();
            var outcomes = new[] { one, other }.Select(bank.Await).Select(static result => (result.IsDone, result.IsConflict));
            Assert.Equal([(false, true), (true, false)], outcomes.Order());
            bank.Settle();
            bank.AssertHealthy();
        });

    [Fact]
    public void Read_after_the_answer_waits_until_the_participant_has_applied_the_commit() => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann, Bob);
        var attempt = bank.Lock(Ann, new Withdraw(10), home: Bob);
        attempt.Commit(new Deposit(10));

        var read = bank.Send(Ann, new GetBalance(), "n2");
        var both = bank.On("n3").ReadTogether((Orders, Ann, new GetBalance()), (Orders, Bob, new GetBalance()));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(read.IsCompleted || both.IsCompleted);
        Assert.Equal(30, bank.Nodes.Ask<int>(Ann, new SmrQuery(new GetBalance(), ReadConsistency.Local)));
        Assert.Equal(1, bank.Await(bank.On().Client("orders.1").Query<ShardStats>(new GetShardStats())).Value!.Locks);
        Assert.Equal(
            [("manual", TransactionPhase.Locked, Ann, 1, Bob), ("manual", TransactionPhase.Committed, Bob, 2, Bob)],
            bank.Report().Open.Select(static open => (open.Id, open.Phase, open.AggregateId, open.Shard, open.HomeId)));

        attempt.Finish();
        Assert.Equal(20, bank.Await(read));
        Assert.Equal([20, 40], bank.Await(both).Replies);
    });

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Timer_that_is_due_under_a_lock_fires_once_afterwards_unless_the_commit_cancels_it(bool cancels, bool commits) =>
        SimulatedWorld.Run(4, world =>
        {
            var bank = new AccountRegions(world);
            bank.Fill(30, Ann);
            bank.Nodes.Ask<int>(Ann, new Hold("seat", 10, Seconds: 1));
            var attempt = bank.Lock(Ann, cancels ? new ReleaseAll() : new Deposit(0), home: Bob);

            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(3, bank.Nodes.Events().Count);
            if (commits)
                attempt.Commit(new Deposit(1));
            attempt.Finish();
            world.RunFor(TimeSpan.FromSeconds(2));

            Assert.Equal([30], bank.Balances(Ann));
            Assert.Equal(
                cancels && commits ? "manual" : null, bank.Nodes.Events().Single(static one => one.Event is Released).TransactionId);
        });

    [Fact]
    public void Commands_wait_for_a_lock_in_their_order_and_a_retry_after_unknown_runs_once() => SimulatedWorld.Run(5, world =>
    {
        var bank = new AccountRegions(world);
        var attempt = bank.Lock(Ann, new Deposit(100), home: Bob);
        Assert.IsType<SmrUnknownOutcomeException>(bank.Await(bank.Send(Ann, new SmrCommand(new Deposit(1), "customer", 1))));
        Assert.IsType<SmrRejectedException>(bank.Await(bank.Send(Ann, new GetBalance())));
        attempt.Commit(new Deposit(1));

        var waiting = Enumerable.Range(1, 20).Select(n => bank.Send(Ann, new SmrCommand(new Deposit(1), "customer", n), "n2")).ToList();
        var repeated = bank.Send(Ann, new SmrCommand(new Deposit(1), "customer", 1), "n3");
        Assert.Equal(1, bank.Nodes.Ask<int>(Abe, new Deposit(1), "n2"));
        var follower = bank.Nodes.Nodes.First(node => bank.Nodes.StatusOf(1, node).Role != "Leader");
        bank.Await(bank.On().Client("orders.1").TransferLeadership(follower));
        world.RunFor(TimeSpan.FromMilliseconds(500));
        attempt.Finish();

        Assert.Equal(Enumerable.Range(101, 20).Cast<object>(), waiting.Select(bank.Await));
        Assert.Equal(101, bank.Await(repeated));
        Assert.Equal([120], bank.Balances(Ann));
    });

    [Fact]
    public void Commands_that_fill_the_session_window_do_not_block_the_commit_for_which_they_wait() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world, "group.sessions.window-commands = 8");
        var attempt = bank.Lock(Ann, new Deposit(100), home: Abe);
        var waiting = Enumerable.Range(1, 8).Select(_ => bank.Send(Ann, new Deposit(1))).ToList();
        world.RunFor(TimeSpan.FromMilliseconds(50));

        attempt.Commit(new Deposit(1));
        attempt.Finish();

        Assert.Equal(Enumerable.Range(101, 8).Cast<object>(), waiting.Select(bank.Await));
    });

    [Fact]
    public void Erasure_waits_for_a_lock_and_a_home_that_ends_keeps_its_record() => SimulatedWorld.Run(7, world =>
    {
        var bank = new AccountRegions(world, "awake-aggregates = 1");
        bank.Fill(30, Ann, Bob);
        var attempt = bank.Lock(Ann, new Withdraw(10), home: Bob, resolveAfterSeconds: 2);
        attempt.Commit(new Deposit(10));

        var erased = bank.Send(Ann, new EraseAggregate());
        Assert.Equal(40, bank.Nodes.Ask<int>(Bob, new Close()));
        bank.Fill(1, Bea);
        Assert.Equal([0], bank.Balances(Bob));

        Assert.Equal(true, bank.Await(erased));
        Assert.Equal(
            [typeof(Deposited), typeof(Withdrawn), typeof(AggregateErased)],
            bank.Nodes.Events().Where(static one => one.AggregateId == Ann).Select(static one => one.Event.GetType()));
        bank.Settle();
        bank.AssertHealthy();
    });
}
