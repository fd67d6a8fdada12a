using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>Transactions across backups, restores and recoveries. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class TransactionBackupTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-transactions-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Backup_during_transfers_with_skewed_clocks_conserves_the_money_and_its_locks_end_before_the_resume()
    {
        string[] ids = [.. Enumerable.Range(0, 12).Select(static number => $"{number}")];
        SimulatedWorld.Run(1, world =>
        {
            var (bank, random) = (new AccountRegions(world), world.RandomOf("transfers"));
            bank.Fill(100, ids);
            world["n1"].Clock.Jump(TimeSpan.FromMinutes(-10));
            world["n2"].Clock.Jump(TimeSpan.FromMinutes(10));
            world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(3), TimeSpan.FromMilliseconds(3)));
            Task<BackupInfo>? backup = null;
            for (var i = 0; i < 100; i++)
            {
                _ = bank.Transfer(random.Pick(ids), random.Pick(ids), 1, bank.On(random.Pick(bank.Nodes.Nodes)).Transaction()).Commit();
                world.RunFor(TimeSpan.FromMilliseconds(5));
                backup ??= i == 40 ? bank.On().Region(Orders).Backup(PathOf("busy")) : null;
            }

            bank.Await(backup!);
        });

        SimulatedWorld.Run(2, world =>
        {
            var bank = new AccountRegions(world, $"{From("busy")}\ntransactions.lock-timeout = 10 s");
            Assert.True(bank.Report() is { Locks: > 0, Commits: > 0 }, $"{bank.Report()}");

            bank.Settle();
            Assert.True(bank.Nodes.RunAdmin(static admin => admin.Plan()).IsSuspended);
            Assert.Equal(1200, bank.Balances(ids).Sum());
            Assert.True(bank.Nodes.RunAdmin(static admin => admin.ResumeAfterRestore()));
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Region_with_gaps_in_its_shard_numbers_commits_and_resolves_a_lock_through_another_member()
    {
        SimulatedWorld.Run(1, world =>
        {
            var bank = new AccountRegions(world);
            bank.Fill(30, Ann, Abe);
            bank.Await(bank.On().Region(Orders).Backup(PathOf("gaps")));
        });

        SimulatedWorld.Run(2, world =>
        {
            // A node that is cut off from a quiesced leader can wake a follower, which then replaces that leader and reaches the home.
            var bank = new AccountRegions(world, $"{From("gaps")}\ngroup.raft.sleep-after = 0 s", vault: "");
            bank.Nodes.RunAdmin(static admin => admin.ResumeAfterRestore());
            bank.Nodes.RunAdmin(static admin => admin.Split(1));
            var plan = bank.Nodes.Until(static plan => !plan.IsMoving, Long);
            var shard = plan.Slices[Model.Slices.Of(Abe)];
            Assert.True(shard > plan.Groups.Count);
            bank.Commit(bank.Transfer(Ann, Abe, 5));
            bank.Commit(bank.On().Transaction().Execute(Orders, Abe, new Withdraw(1)).Execute(Vault, Bob, new Deposit(1)));

            // The shard's leader cannot reach the home, which is on n3.
            bank.Nodes.RunAdmin(static admin => admin.PauseRebalancing());
            bank.Nodes.RunAdmin(_ => bank.On().Client($"{Orders}.{shard}").TransferLeadership("n1"));
            bank.Lock(Abe, new Withdraw(10), new Protocol.Transactions.AggregateAddress(Vault, Bob), 3).Commit(new Deposit(10));
            world.Network.Between("n1", "n3").Partition();
            world.RunFor(TimeSpan.FromSeconds(20));

            Assert.Equal("n1", bank.Nodes.StatusOf(shard, "n1").Leader);
            Assert.Equal(25, bank.Nodes.Ask<int>(Abe, new Deposit(1)));
        });
    }

    [Fact]
    public void Regions_that_share_transactions_are_saved_together_and_resume_only_from_the_same_moment()
    {
        static AggregateTransaction Transfer(AccountRegions bank) =>
            bank.On().Transaction().Execute(Orders, Ann, new Withdraw(10)).Execute(Vault, Bob, new Deposit(10));
        static IReadOnlyList<object?> Read(AccountRegions bank) =>
            bank.Await(bank.On().ReadTogether((Orders, Ann, new GetBalance()), (Vault, Bob, new GetBalance()))).Replies;

        SimulatedWorld.Run(3, world =>
        {
            var bank = new AccountRegions(world, vault: "");
            bank.Fill(100, Ann);
            Assert.Equal(2, bank.Await(bank.On().Region(Orders).Backup(PathOf("alone"))).Groups.Count);
            bank.Lock(Ann, new Withdraw(10), new Protocol.Transactions.AggregateAddress(Vault, Bob), 3).Commit(new Deposit(10));
            var early = bank.Await(bank.On().Region(Orders).Backup(PathOf("early")));
            Assert.Equal(["orders.1", "orders.2", "vault.1"], early.Groups.Select(static group => group.Group));
            bank.Settle();
            bank.Commit(Transfer(bank));
            bank.Settle(Vault);
            bank.Await(bank.On().Region(Vault).Backup(PathOf("late")));
        });

        SimulatedWorld.Run(4, world =>
        {
            var bank = new AccountRegions(world, From("early"), From("early"));
            Assert.Contains("ResumeAfterRestore", bank.Await(Transfer(bank).Commit()).Detail, StringComparison.Ordinal);
            Assert.All([Orders, Vault], region => Assert.True(bank.Nodes.RunAdmin(_ => bank.On().Region(region).ResumeAfterRestore())));
            bank.Settle();
            Assert.Equal([90, 10], Read(bank));
        });

        foreach (var older in new[] { "early", "alone" })
        {
            SimulatedWorld.Run(5, world =>
            {
                var bank = new AccountRegions(world, From(older), From("late"));
                foreach (var region in new[] { Orders, Vault })
                {
                    var stopped = bank.Await(bank.On().Region(region).ResumeAfterRestore());
                    Assert.Equal(SmrOutcome.Rejected, stopped.Outcome);
                    Assert.Contains("orders.1 lacks its part", stopped.Detail, StringComparison.Ordinal);
                }

                bank.Nodes.RunAdmin(_ => bank.On().Region(Orders).ResumeWithPartialTransactions());
                bank.Nodes.RunAdmin(_ => bank.On().Region(Vault).ResumeAfterRestore());
                bank.Settle();
                Assert.Equal([100, 20], Read(bank));
            });
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Recovery_stops_only_if_a_shard_has_lost_its_part_of_a_transaction(int lagging) => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(30, Ann, Bob);
        bank.Commit(bank.Transfer(Ann, Bob, 1));
        world.RunFor(TimeSpan.FromSeconds(2));
        if (lagging > 0)
            RecoverySteps.StopReplica(world, "n3", lagging);
        world.RunFor(TimeSpan.FromSeconds(5));
        bank.Commit(bank.Transfer(Ann, Bob, 10));
        bank.Lock(Abe, new Deposit(1), home: Bea);
        world.RunFor(TimeSpan.FromSeconds(2));
        RecoverySteps.LoseAllButN3(bank.Nodes);

        if (lagging > 0)
        {
            var stopped = Assert.Throws<SmrRejectedException>(() => RecoverySteps.Recover(world, bank.Nodes, "n3"));
            Assert.Contains($"orders.{lagging} lacks its part", stopped.Message, StringComparison.Ordinal);
            Assert.IsType<SmrRejectedException>(bank.Await(bank.Send(Ann, new GetBalance(), "n3")));
        }

        RecoverySteps.Recover(world, bank.Nodes, "n3", lagging > 0 ? [lagging] : []);
        bank.Settle();
        Assert.Equal([lagging == 1 ? 29 : 19, lagging == 2 ? 31 : 41, 0], bank.Balances(Ann, Bob, Abe));
        Assert.True(bank.Nodes.RunAdmin(static admin => admin.ResumeAfterRestore()));
    });

    private string PathOf(string name) => Path.Combine(_folder.FullName, $"{name}.backup").Replace('\\', '/');

    private string From(string name) => $"restore-from = \"{PathOf(name)}\"";
}
