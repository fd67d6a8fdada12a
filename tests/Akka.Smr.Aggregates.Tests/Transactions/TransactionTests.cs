using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Decisions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>Transactions as their callers see them. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class TransactionTests
{
    [Fact]
    public void Transfer_across_shards_changes_both_accounts_and_its_events_carry_its_id_and_stamp() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann, Bob);

        var result = bank.Commit(bank.Transfer(Bob, Ann, 10, bank.On().Transaction("transfer-17", 5)));

        Assert.Equal(("transfer-17/5", 20, 40), (result.Id, result.Reply<int>(0), result.Reply<int>(1)));
        Assert.Equal([40, 20], bank.Balances(Ann, Bob));
        Assert.Equal(result.Versions[0], bank.Await(bank.On().ReadVersion(Orders, Bob)).Value);
        Assert.InRange(result.Stamp, SimulatedWorld.Epoch.UtcTicks, world["n1"].Clock.UtcNow.UtcTicks);
        var events = bank.Nodes.Events().ToLookup(static one => one.Sequence, static one => (one.TransactionId, one.Stamp, one.Tags[0]));
        Assert.Equal([(null, 0, "money"), (null, 0, "money")], events[1]);
        Assert.Equal([(result.Id, result.Stamp, "money"), (result.Id, result.Stamp, "money")], events[2]);

        // The caller's node removes the record, long before the home's timer would.
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Empty(bank.Report().Open);
    });

    [Fact]
    public void Refused_step_is_named_and_no_step_has_an_effect() => SimulatedWorld.Run(2, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(5, Ann, Abe, Bob);
        foreach (var (poor, other) in new[] { (Ann, Bob), (Bob, Ann), (Ann, Abe), (Abe, Ann) })
        {
            var hold = bank.On().Transaction().Execute(Orders, other, new Hold("fee", 1, Seconds: 1));
            var refused = bank.Await(hold.Execute(Orders, poor, new Withdraw(9)).Commit());
            var thrown = bank.Await(hold.Execute(Orders, poor, new Explode("event")).Commit());

            Assert.Equal((SmrOutcome.Failed, 1, "only 5 left"), (refused.Outcome, refused.FailedStep, refused.Detail));
            Assert.Equal((SmrOutcome.Failed, 1, "bang"), (thrown.Outcome, thrown.FailedStep, thrown.Detail));
            Assert.Throws<InvalidOperationException>(() => refused.Reply<int>(0));
        }

        var none = bank.On().Transaction();
        Assert.Contains("is a query", bank.Await(none.Execute(Orders, Bob, new GetBalance()).Commit()).Detail, StringComparison.Ordinal);
        Assert.Contains("is a command", bank.Await(none.Query(Orders, Bob, new Deposit(1)).Commit()).Detail, StringComparison.Ordinal);
        Assert.Contains("no handler", bank.Await(none.Execute(Orders, Bob, new Add(1)).Commit()).Detail, StringComparison.Ordinal);
        Assert.Equal([5, 5, 5], bank.Balances(Ann, Abe, Bob));
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal((3, 0, 0), (bank.Nodes.Events().Count, bank.Nodes.Calls.Count, bank.Report().Locks));
    });

    [Fact]
    public void Steps_in_one_shard_take_one_write_and_see_commands_that_are_not_applied_yet() => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world, "group.max-inflight-batches = 16");
        bank.Commit(bank.Transfer(Ann, Abe, 0));
        world.RunFor(TimeSpan.FromSeconds(1));
        var before = bank.Nodes.StatusOf(1, "n1").LastLogIndex;

        world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        _ = bank.Send(Ann, new Deposit(7));
        world.RunFor(TimeSpan.FromMilliseconds(2));
        var transfer = bank.Transfer(Ann, Abe, 7).Commit();
        world.RunFor(TimeSpan.FromMilliseconds(2));
        var last = bank.Send(Ann, new Deposit(1));

        Assert.Equal([0, 7], bank.Await(transfer).Replies);
        Assert.Equal(1, bank.Await(last));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(before + 3, bank.Nodes.StatusOf(1, "n1").LastLogIndex);
        bank.AssertHealthy();
    });

    [Fact]
    public void Expectation_fails_once_the_aggregate_has_changed_or_was_created_again() => SimulatedWorld.Run(4, world =>
    {
        var bank = new AccountRegions(world);
        TransactionResult Deposit(AggregateVersion ofAnn) =>
            bank.Await(bank.On().Transaction().Execute(Orders, Bob, new Deposit(1)).Expect(Orders, Ann, ofAnn).Commit());

        Assert.True(Deposit(AggregateVersion.None).IsDone);
        bank.Fill(5, Ann);
        var read = bank.Await(bank.On().ReadTogether((Orders, Ann, new GetBalance()), (Orders, Bob, new GetBalance())));
        Assert.Equal([5, 1], read.Replies);
        Assert.True(Deposit(read.Versions[0]).IsDone);
        Assert.True(Deposit(AggregateVersion.None).IsConflict);

        bank.Nodes.Ask<int>(Ann, new Close());
        bank.Fill(6, Ann);
        var stale = Deposit(read.Versions[0]);
        Assert.Equal((SmrOutcome.Failed, true, 1), (stale.Outcome, stale.IsConflict, stale.FailedStep));
        Assert.Equal([2], bank.Balances(Bob));
    });

    [Fact]
    public void Consistent_read_of_quiet_aggregates_writes_nothing() => SimulatedWorld.Run(5, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(5, Ann, Bob);
        world.RunFor(TimeSpan.FromSeconds(1));
        var before = bank.Nodes.StatusOf(1, "n1").LastLogIndex;

        Assert.Equal([5, 5], bank.Await(bank.On().ReadTogether((Orders, Bob, new GetBalance()), (Orders, Ann, new GetBalance()))).Replies);
        Assert.Equal(before, bank.Nodes.StatusOf(1, "n1").LastLogIndex);
        Assert.Equal([5, 0], bank.Await(bank.On().ReadTogether((Orders, Bob, new GetBalance()), (Orders, Abe, new GetBalance()))).Replies);
        bank.Settle();
        Assert.Equal(
            1, bank.Await(bank.On().Client("orders.1").Query<Protocol.ShardStats>(new Protocol.GetShardStats())).Value!.Aggregates);
    });

    [Fact]
    public void Steps_of_one_aggregate_run_in_order_and_replicas_draw_the_same_distinct_guids() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world, "awake-aggregates = 1", aggregate: new WalletRelease().Props);
        var transaction = bank.On().Transaction();
        foreach (var id in new[] { Ann, Bea, Bob })
        {
            transaction = transaction.Execute(Orders, id, new Pay(9)).Execute(Orders, id, new CloseWallet()).Execute(Orders, id, new Draw())
                .Execute(Orders, id, new GetIndex()).Execute(Orders, id, new Draw()).Query(Orders, id, new GetGuids());
        }

        var result = bank.Commit(transaction);

        Assert.Equal(18, new[] { 5, 11, 17 }.SelectMany(result.Reply<Guid[]>).Distinct().Count());
        world.RunFor(TimeSpan.FromSeconds(5));
        foreach (var node in bank.Nodes.Nodes)
        {
            Assert.Equal(result.Reply<Guid[]>(5), bank.Nodes.Ask<Guid[]>(Ann, new SmrQuery(new GetGuids(), ReadConsistency.Local), node));
            Assert.Equal([1, 2], bank.Nodes.Ask<int[]>(Bob, new SmrQuery(new GetPayments(), ReadConsistency.Local), node));
        }

        bank.AssertHealthy();
    });

    [Fact]
    public void Asynchronous_handler_runs_as_a_step_if_it_is_the_only_command_of_its_aggregate() => SimulatedWorld.Run(7, world =>
    {
        var release = new WalletRelease();
        var bank = new AccountRegions(world, aggregate: release.Props);
        var approved = bank.On().Transaction().Execute(Orders, Ann, new PayIfApproved("a")).Execute(Orders, Abe, new PayIfApproved("b"));

        var commit = approved.Commit();
        foreach (var count in new[] { 1, 2 })
        {
            world.RunUntil(() => release.Approvals.Count == count, Long);
            release.Approvals[^1].Amount.SetResult(count);
        }

        Assert.Equal([$"{Ann} has 1", $"{Abe} has 2"], bank.Await(commit).Replies);
        var refused = bank.Await(approved.Execute(Orders, Ann, new Pay(1)).Commit());
        Assert.Equal((SmrOutcome.Failed, 0), (refused.Outcome, refused.FailedStep));
        Assert.Contains("must be the only command", refused.Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Exceeding_a_limit_is_rejected_with_its_cause_and_leaves_no_lock() => SimulatedWorld.Run(8, world =>
    {
        var bank = new AccountRegions(world, "group.max-command-bytes = 8000\ntransactions.lock-timeout = 500 ms");
        var deposit = bank.On().Transaction().Execute(Orders, Ann, new Deposit(1));
        void AssertRejected(AggregateTransaction transaction, SmrRejection reason, string cause)
        {
            var result = bank.Await(transaction.Commit());
            Assert.Equal((SmrOutcome.Rejected, reason), (result.Outcome, result.Rejection));
            Assert.Contains(cause, result.Detail, StringComparison.Ordinal);
            Assert.DoesNotContain("Aggregates.Protocol", result.Detail, StringComparison.Ordinal);
        }

        var many = Enumerable.Range(0, 63).Aggregate(deposit, static (all, i) => all.Execute(Orders, $"{i}", new Deposit(1)));
        bank.Commit(many);
        AssertRejected(many.Execute(Orders, Bob, new Deposit(1)), SmrRejection.TooLarge, "65 steps");
        AssertRejected(deposit.Execute(Orders, Bob, new Remind(new string('x', 9000))), SmrRejection.TooLarge, "max-command-bytes");
        AssertRejected(bank.Transfer(Ann, Bob, 1, bank.On().Transaction("s", 0)), SmrRejection.InvalidSession, "at least 1");
        AssertRejected(bank.Transfer(Ann, Bob, 1, bank.On().Transaction(new string('s', 513), 1)), SmrRejection.InvalidSession, "is 512");
        Assert.Throws<InvalidOperationException>(() => { _ = deposit.Execute("unknown", Bob, new Deposit(1)).Commit(); });
        Assert.Throws<InvalidOperationException>(() => { _ = bank.On().Transaction().Commit(); });
        Assert.Throws<ArgumentException>(() => deposit.Execute(Orders, "x\ud800", new Deposit(1)));
        bank.Commit(bank.On().Transaction().Execute(Orders, "x\ud83d\ude00", new Deposit(1)));

        var held = bank.Lock(Bea, new Deposit(1), home: Bob);
        var blocked = deposit.Execute(Orders, Bea, new Deposit(1));
        AssertRejected(blocked, SmrRejection.Overloaded, "within 0.5 s");
        AssertRejected(blocked.WithLockTimeout(TimeSpan.Zero), SmrRejection.Overloaded, "locked by the transaction manual");

        // This wait is longer than request-timeout.
        var patient = blocked.WithLockTimeout(TimeSpan.FromSeconds(20)).Commit();
        world.RunFor(TimeSpan.FromSeconds(10));
        held.Finish();
        Assert.Equal([2, 1], bank.Await(patient).Replies);
    });

    [Theory]
    [InlineData("0 s", false, false, false)]
    [InlineData("5 s", false, false, true)]
    [InlineData("0 s", true, false, false)]
    [InlineData("5 s", true, false, true)]
    [InlineData("0 s", true, true, true)]
    public void Commit_wait_or_a_common_caller_orders_the_stamps_of_unrelated_writes_despite_skew(
        string wait, bool isCommand, bool hasOneCaller, bool isOrdered) =>
        SimulatedWorld.Run(9, world =>
        {
            // A common replica would pass the first stamp on.
            var bank = new AccountRegions(world, $"replicas = 1\ntransactions.commit-wait = {wait}");
            var plan = RegionExtension.Find(world["n1"].System, Orders)!.Plan;
            var (ahead, behind) = (plan.Find(1)!.Members[0], plan.Find(2)!.Members[0]);
            var third = bank.Nodes.Nodes.Single(node => node != ahead && node != behind);
            var (firstCaller, secondCaller) = hasOneCaller ? (third, third) : (ahead, behind);
            world[ahead].Clock.Jump(TimeSpan.FromSeconds(4));

            if (isCommand)
                bank.Await(bank.Send(Ann, new Deposit(1), firstCaller));
            else
                bank.Commit(bank.Transfer(Ann, Abe, 0, bank.On(firstCaller).Transaction()));
            var first = Runtime.SeenStamp.Of(world[ahead].System).Value;
            var second = bank.Commit(bank.Transfer(Bea, Bob, 0, bank.On(secondCaller).Transaction()));

            Assert.Equal(isOrdered, first < second.Stamp);
            Assert.True(bank.Commit(bank.Transfer(Ann, Bob, 0, bank.On(third).Transaction())).Stamp > Math.Max(first, second.Stamp));
        });

    [Fact]
    public void Transaction_is_rejected_if_a_leader_could_not_resolve_it() => SimulatedWorld.Run(10, world =>
    {
        var bank = new AccountRegions(world);
        var client = bank.Nodes.Nodes.First(node => bank.Nodes.StatusOf(1, node).Role != "Leader");
        var settings = RegionSettings.Create(Vault, world[client].System.Settings.Config);
        bank.On(client).StartAggregatesProxy(settings);

        var result =
            bank.Await(bank.On(client).Transaction().Execute(Orders, Ann, new Deposit(1)).Execute(Vault, Bob, new Deposit(1)).Commit());

        Assert.Equal(SmrOutcome.Rejected, result.Outcome);
        Assert.Contains("has not started the region \"vault\"", result.Detail, StringComparison.Ordinal);
    });
}
