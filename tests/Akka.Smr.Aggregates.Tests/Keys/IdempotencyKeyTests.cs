using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>Idempotency keys of commands and transactions. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class IdempotencyKeyTests
{
    [Fact]
    [Hazard(107)]
    public void Command_with_a_key_runs_once_and_keeps_its_outcome_until_the_key_expires() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world, "state = disk, group.idempotency-key-retention = 10 s");
        object Send(object command, string key) => bank.Await(bank.Send(Ann, new SmrKeyedCommand(command, key)));
        Assert.Equal(SmrKeyOutcome.NotFound, LookUp(bank, Ann, "in"));
        Assert.Equal("only 0 left", Assert.IsType<SmrCommandFailedException>(Send(new Withdraw(5), "out")).Message);

        string[] nodes = ["n1", "n1", "n2", "n2", "n3"];
        var calls = Array.ConvertAll(nodes, node => bank.Send(Ann, new SmrKeyedCommand(new Deposit(10), "in"), node));

        Assert.All(calls, call => Assert.Equal(10, bank.Await(call)));
        Assert.IsType<SmrCommandFailedException>(Send(new Withdraw(5), "out"));
        Assert.IsType<SmrCommandFailedException>(Send(new Explode("event"), "bang"));
        Assert.Equal((SmrKeyState.Failed, 10), (LookUp(bank, Ann, "bang").State, LookUp(bank, Ann, "in").Reply));
        Assert.Equal(10, Assert.IsType<SmrKeyReusedException>(Send(new Deposit(500), "in")).FirstOutcome.Reply);
        Assert.Equal(SmrRejection.InvalidKey, Assert.IsType<SmrRejectedException>(Send(new Deposit(1), "")).Reason);
        Assert.Equal(7, bank.Nodes.Ask<int>(Abe, new SmrKeyedCommand(new Deposit(7), "in")));
        world.RunFor(TimeSpan.FromSeconds(11));
        Assert.Equal([20, 20], [Send(new Deposit(10), "in"), Send(new Deposit(10), "in")]);
        Assert.Equal(SmrKeyOutcome.NotFound, bank.Nodes.Ask<SmrKeyOutcome>(Ann, new SmrKeyLookup("out")));
        bank.AssertHealthy();
    });

    [Fact]
    public void Retry_across_a_switch_between_sessions_and_keys_does_not_pay_again() => SimulatedWorld.Run(9, world =>
    {
        var bank = new AccountRegions(world);
        Task<object> InSession(string name) => bank.Send(Ann, new SmrCommand(new Deposit(10), name, 1));
        Task<object> WithKey(string key) => bank.Send(Ann, new SmrKeyedCommand(new Deposit(10), key));
        Assert.Equal([10, 20], [bank.Await(InSession("a")), bank.Await(WithKey("b"))]);
        bank.Commit(bank.Transfer(Ann, Bob, 1, bank.On().Transaction("t", 1)));

        Assert.Equal(KeyText.WasSession, Assert.IsType<SmrKeyReusedException>(bank.Await(WithKey("a"))).Message);
        Assert.Equal(KeyText.WasKey, Assert.IsType<SmrCommandFailedException>(bank.Await(InSession("b"))).Message);
        var retry = bank.Await(bank.Transfer(Ann, Bob, 1, bank.On().Transaction().WithIdempotencyKey(Orders, Ann, "t")).Commit());
        Assert.Equal((SmrRejection.KeyReused, KeyText.WasSession), (retry.Rejection, retry.Detail));
        Task<object>[] concurrent = [InSession("c"), WithKey("c"), WithKey("d"), InSession("d")];
        Assert.Equal(2, concurrent.Count(call => bank.Await(call) is int));
        Assert.Equal([10, 20], [bank.Await(InSession("a")), bank.Await(WithKey("b"))]);
        Assert.Equal([39, 1], bank.Balances(Ann, Bob));
    });

    [Fact]
    public void Retry_does_not_start_an_asynchronous_handler_again() => SimulatedWorld.Run(2, world =>
    {
        var runs = new List<Deposit>();
        var bank = new AccountRegions(world, aggregate: Props.Create(() => new AsyncAccount(runs)));

        for (var call = 0; call < 2; call++)
        {
            bank.Nodes.Ask<int>(Ann, new SmrKeyedCommand(new Deposit(1), "single"));
            bank.Commit(bank.On().Transaction().WithIdempotencyKey(Orders, Ann, "steps").Execute(Orders, Ann, new Deposit(2)));
        }

        Assert.Equal([new Deposit(1), new Deposit(2)], runs);
    });

    [Fact]
    [Hazard(107)]
    public void Concurrent_transactions_with_one_key_and_different_homes_pay_once() => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world, vault: "");
        bank.Fill(100, Ann);
        (string Region, string Id)[] payees = [(Orders, Abe), (Orders, Bea), (Orders, Bob), (Vault, Bob)];
        foreach (var (round, owner) in new[] { Ann, Abe, Bob, "nobody" }.Index())
        {
            var calls =
                from node in bank.Nodes.Nodes
                from payee in payees[round..].Concat(payees[..round])
                select bank.On(node).Transaction().WithIdempotencyKey(Orders, owner, "pay")
                    .Execute(Orders, Ann, new Withdraw(10)).Execute(payee.Region, payee.Id, new Deposit(10)).Commit();

            var results = calls.ToList().ConvertAll(bank.Await).ToLookup(static result => result.IsDone);

            var found = Assert.IsType<TransactionResult>(LookUp(bank, owner, "pay").Reply);
            Assert.Equal(Enumerable.Repeat($"{found}", 3), results[true].Select(static result => $"{result}"));
            Assert.DoesNotContain("Rejection", $"{found}", StringComparison.Ordinal);
            Assert.All(results[false], static result => Assert.Equal(SmrRejection.KeyReused, result.Rejection));
            Assert.IsType<SmrKeyReusedException>(bank.Await(bank.Send(owner, new SmrKeyedCommand(new Deposit(1), "pay"))));
        }

        bank.Settle();
        Assert.Equal([60], bank.Balances(Ann));
    });

    [Fact]
    public void Conflict_leaves_the_key_unused_and_a_retry_may_expect_a_later_version() => SimulatedWorld.Run(4, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann);
        AggregateTransaction Transfer(AggregateVersion expected) =>
            bank.Transfer(Ann, Bob, 10).Expect(Orders, Ann, expected).WithIdempotencyKey(Orders, Ann, "pay");

        Assert.True(bank.Await(Transfer(AggregateVersion.None).Commit()).IsConflict);
        Assert.Equal(SmrKeyOutcome.NotFound, LookUp(bank, Ann, "pay"));
        for (var call = 0; call < 2; call++)
            Assert.Equal(20, bank.Commit(Transfer(bank.Await(bank.On().ReadVersion(Orders, Ann)).Value)).Reply<int>(0));
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Keys_survive_a_paged_split_a_merge_a_restart_and_a_restore(string state)
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-keys-");
        var file = Path.Combine(folder.FullName, "backup").Replace('\\', '/');
        var settings =
            $"state = {state}\ngroup {{ max-command-bytes = 8 KiB, raft {{ snapshot-after-entries = 100, trailing-entries = 2 }} }}";
        SimulatedWorld.Run(5, world =>
        {
            var bank = new AccountRegions(world, settings);
            SendAll(bank);
            Assert.Equal(3, Reshape(bank, static admin => admin.Split(1)).Slices[400]);
            SendAll(bank);
            Assert.Equal(1, Reshape(bank, static admin => admin.Merge(3, into: 1)).Slices[400]);
            SendAll(bank);
            bank.Nodes.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(10));
            SendAll(bank);
            bank.AssertHealthy();
            bank.Await(bank.On().Region(Orders).Backup(file));
        });

        SimulatedWorld.Run(6, world => SendAll(new AccountRegions(world, $"{settings}\nrestore-from = \"{file}\"")));
        folder.Delete(recursive: true);

        static void SendAll(AccountRegions bank)
        {
            var calls = Enumerable.Range(1, 300).Select(key => bank.Send(Abe, new SmrKeyedCommand(new Deposit(1), $"{key}"))).ToList();
            Assert.Equal(Enumerable.Range(1, 300), calls.ConvertAll(bank.Await).Cast<int>().Order());
            var other = bank.Transfer(Abe, Bea, 1).WithIdempotencyKey(Orders, Abe, "pay");
            Assert.Equal([299, 1], bank.Commit(bank.Transfer(Abe, Bob, 1).WithIdempotencyKey(Orders, Abe, "pay")).Replies);
            Assert.Equal([299, 1], bank.Await(other.Commit()).FirstOutcome!.Replies);
        }

        static RegionPlan Reshape(AccountRegions bank, Func<RegionClient, Task<SmrResult<RegionPlan>>> change)
        {
            bank.Nodes.RunAdmin(change);
            return bank.Nodes.Until(static plan => !plan.IsMoving, Long);
        }
    }

    private static SmrKeyOutcome LookUp(AccountRegions bank, string id, string key) =>
        bank.Await(bank.On("n2").LookUpKey(Orders, id, key)).Value!;

    private sealed class AsyncAccount : Aggregate<int>
    {
        public AsyncAccount(List<Deposit> runs)
            : base(0)
        {
            CommandAsync<Deposit>((_, command, _) =>
            {
                runs.Add(command);
                return Task.FromResult(Persist(new Deposited(command.Amount)).Reply(static balance => balance));
            });
            Event<Deposited>(static (balance, deposited) => balance + deposited.Amount);
        }
    }
}
