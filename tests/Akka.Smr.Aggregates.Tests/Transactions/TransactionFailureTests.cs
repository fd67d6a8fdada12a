using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>
/// Transactions under repeated messages, dead callers, unreachable homes, handovers and deployments. Runs on simulated nodes.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class TransactionFailureTests
{
    [Fact]
    public void Repeated_messages_of_a_finished_transaction_have_no_effect() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann);
        var attempt = bank.Lock(Ann, new Withdraw(10), home: Bob, resolveAfterSeconds: 1);
        Assert.Equal(attempt.Locked.Stamp, bank.Step(attempt.Prepare).Stamp);
        attempt.Commit(new Deposit(10));
        attempt.Finish();

        // The first late duplicate finds the record of the commit, and the second does not.
        foreach (var _ in Enumerable.Range(0, 2))
        {
            Assert.NotEqual(attempt.Locked.Stamp, bank.Step(attempt.Prepare).Stamp);
            attempt.Finish();
            bank.Settle();
            Assert.Equal([20, 10], bank.Balances(Ann, Bob));
        }
    });

    [Fact]
    public void Lock_of_a_dead_caller_is_released_and_its_late_commit_is_refused_even_after_a_merge() => SimulatedWorld.Run(2, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann);
        var attempt = bank.Lock(Ann, new Withdraw(10), home: Bob, resolveAfterSeconds: 1);

        Assert.Equal(31, bank.Nodes.Ask<int>(Ann, new Deposit(1), "n2"));
        Assert.Equal(ReplyStatus.Aborted, attempt.Commit(new Deposit(10)).Status);
        Reshape(bank, static admin => admin.Merge(2, into: 1));
        Assert.Equal(ReplyStatus.Aborted, attempt.Commit(new Deposit(10)).Status);

        // The clock of this caller is behind the aborted attempt, so its first attempt is aborted too.
        world["n2"].Clock.Jump(TimeSpan.FromHours(-1));
        bank.Commit(bank.Transfer(Ann, Bob, 1, bank.On("n2").Transaction()));
        Assert.Equal([30, 1], bank.Balances(Ann, Bob));
    });

    [Fact]
    public void Node_that_shuts_down_finishes_its_transactions_and_leaves_no_lock() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world, "transactions.lock-timeout = 60 s");
        bank.Fill(30, Ann);
        var caller = bank.On("n3");
        var running = Enumerable.Range(0, 5).Select(_ => bank.Transfer(Ann, Bob, 1, caller.Transaction()).Commit()).ToList();
        world.RunUntil(running[0], Long);

        var leaving = world["n3"].Leave();
        world.RunUntil(running[1], Long);
        var late = bank.Await(bank.Transfer(Ann, Bob, 1, caller.Transaction()).Commit());
        world.RunUntil(leaving, Long);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NodeLeaving), (late.Outcome, late.Rejection));
        Assert.All(running, result => Assert.True(bank.Await(result).IsDone));
        Assert.Equal(0, bank.Report().Locks);
        Assert.Equal([25, 5], bank.Balances(Ann, Bob));
    });

    /// <summary>The outage outlasts the sessions, which expire after an hour by default.</summary>
    [Theory]
    [InlineData(10)]
    [SoakData(60)]
    [Trait("Category", "Long")]
    public void Participant_keeps_its_lock_through_a_long_outage_of_the_home_and_then_commits(int minutes) => SimulatedWorld.Run(3, world =>
    {
        var expiry = $"group.sessions.expire-after = {minutes} m";
        var bank = new AccountRegions(
            world, $"beacon-interval = 30 s\naway-after = 2 m\ngroup.raft.heartbeat-interval = 200 ms\n{expiry}", vault: expiry);
        bank.Fill(30, Ann);
        var attempt = bank.Lock(Ann, new Withdraw(10), new AggregateAddress(Vault, Bob), resolveAfterSeconds: 20);
        Assert.Equal(ReplyStatus.Done, attempt.Commit(new Deposit(10)).Status);
        bank.Nodes.Kill("n3");

        world.RunFor(TimeSpan.FromMinutes(minutes + 1));
        var held = Assert.Single(bank.Report().Open);
        Assert.Equal((Ann, Vault, true), (held.AggregateId, held.HomeRegion, held.Age > TimeSpan.FromMinutes(minutes)));
        Assert.IsType<SmrUnknownOutcomeException>(bank.Await(bank.Send(Ann, new Withdraw(30))));
        Assert.Equal([1], bank.Report(Vault).UnreachableShards);

        bank.Nodes.Start("n3");
        bank.Settle();
        bank.Settle(Vault);
        Assert.Equal([20, 10], bank.Await(bank.On().ReadTogether((Orders, Ann, new GetBalance()), (Vault, Bob, new GetBalance()))).Replies);
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    [Trait("Category", "Long")]
    public void Splits_merges_restarts_and_new_versions_between_the_steps_leave_one_outcome_and_no_lock(string state) =>
        SimulatedWorld.Run(4, world =>
        {
            var settings = $"state = {state}\nawake-aggregates = 1\ngroup.raft {{ snapshot-after-entries = 10, trailing-entries = 2 }}";
            var bank = new AccountRegions(world, settings, aggregate: Props.Create<CounterV1>());
            void Deploy<TAggregate>()
                where TAggregate : AggregateBase
            {
                bank.Nodes.Aggregate = Props.Create<TAggregate>();
                bank.Nodes.RestartAll();
                world.RunFor(TimeSpan.FromSeconds(15));
            }

            var first = new SmrKeyedCommand(new Count(5), "first");
            Assert.All([Ann, Abe], id => bank.Nodes.Ask<int>(id, first));
            var (aborted, attempt) = (bank.Lock(Ann, new Count(-1), home: Bea, 60), bank.Lock(Abe, new Count(-1), home: Bob, 60));
            Reshape(bank, static admin => admin.Split(1));
            Assert.Equal([(Ann, 1), (Abe, 3)], bank.Report().Open.Select(static open => (open.AggregateId, open.Shard)));
            Deploy<CounterV2>();
            var committed = attempt.Commit(new Count(1));
            Assert.Equal(ReplyStatus.Done, committed.Status);
            Reshape(bank, static admin => admin.Merge(2, into: 1));
            Deploy<Counter>();
            bank.Settle();

            Assert.All([Ann, Abe], id => bank.Nodes.Ask<int>(id, first));
            Assert.Equal(new CountV3(4, 100, "2"), bank.Nodes.Ask<CountV3>(Abe, new GetCount()));
            Assert.Equal(new CountV3(1, 1, "2"), bank.Nodes.Ask<CountV3>(Bob, new GetCount()));
            Assert.Equal(new CountV3(5, 100, "2"), bank.Nodes.Ask<CountV3>(aborted.Prepare.Id, new GetCount()));
            var events = bank.Nodes.Events().Where(static one => one.AggregateId == Abe).ToList();
            Assert.Equal([(1, 0), (2, committed.Stamp)], events.Select(static one => (one.Sequence, one.Stamp)));
            Assert.Equal(1, Assert.Single(events[1].Follows).Shard);
            bank.AssertHealthy();
        });

    [Fact]
    public void Retry_in_a_session_through_other_nodes_commits_once_and_repeats_the_result() => SimulatedWorld.Run(5, world =>
    {
        var bank = new AccountRegions(world, "transactions.lock-timeout = 300 ms");
        bank.Fill(10, Ann);
        Task<TransactionResult> Transfer(string node, long sequence) =>
            bank.Transfer(Ann, Bob, 10, bank.On(node).Transaction("transfer", sequence)).Commit();

        foreach (var locked in new[] { Ann, Bob })
        {
            var held = bank.Lock(locked, new Deposit(1), home: "nowhere");
            Assert.Equal(SmrRejection.Overloaded, bank.Await(Transfer("n1", 7)).Rejection);
            held.Finish();
        }

        // The calls after the first find the account empty.
        var results = bank.Nodes.Nodes.Select(node => Transfer(node, 7)).ToList().ConvertAll(bank.Await);
        results.Add(bank.Await(Transfer("n2", 7)));
        Assert.All(results, result => Assert.Equal(
            (true, results[0].Stamp, 0, 10), (result.IsDone, result.Stamp, result.Reply<int>(0), result.Reply<int>(1))));

        Assert.Equal("only 0 left", bank.Await(Transfer("n1", 9)).Detail);
        bank.Fill(10, Ann);
        Assert.Equal("only 0 left", bank.Await(Transfer("n3", 9)).Detail);
        Assert.True(bank.Await(Transfer("n3", 7)).IsDone);
        Assert.Equal([10, 10], bank.Balances(Ann, Bob));
    });

    [Fact]
    public void Retry_after_an_unknown_outcome_finds_the_commit_whose_answer_was_lost() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world, vault: "");
        bank.Fill(30, Ann);
        AggregateTransaction Transfer(string node) =>
            bank.On(node).Transaction("transfer", 1).Execute(Orders, Ann, new Withdraw(10)).Execute(Vault, Bob, new Deposit(10));
        bank.Commit(bank.On().Transaction().Execute(Vault, Bob, new Deposit(1)));
        bank.Await(bank.On().Client("orders.1").TransferLeadership("n1"));

        world.Network.OneWay("n3", "n1").Partition();
        Assert.Equal(SmrOutcome.Unknown, bank.Await(Transfer("n1").Commit()).Outcome);
        bank.Nodes.Kill("n1");
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal([20, 11], bank.Commit(Transfer("n2")).Replies);
        Assert.Equal(
            [20, 11], bank.Await(bank.On("n2").ReadTogether((Orders, Ann, new GetBalance()), (Vault, Bob, new GetBalance()))).Replies);
    });

    private static void Reshape(AccountRegions bank, Func<RegionClient, Task<SmrResult<RegionPlan>>> change)
    {
        bank.Nodes.RunAdmin(change);
        bank.Nodes.Until(static plan => !plan.IsMoving, Long);
    }
}
