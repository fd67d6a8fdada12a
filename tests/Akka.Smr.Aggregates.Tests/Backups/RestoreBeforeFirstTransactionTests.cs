using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>A region that is restored from before its first transaction with another region. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RestoreBeforeFirstTransactionTests : IDisposable
{
    private const string Loss = "lacks its part of transactions of vault.1";

    private readonly BackupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("n1")]
    [InlineData("n3")]
    public void Resume_on_any_node_finds_the_loss_also_after_a_transaction_within_the_region(string node) => SimulatedWorld.Run(1, world =>
    {
        var application = Restored(world);
        Assert.True(application.Fill(Orders, "ann", 1).IsDone);

        var refused = application.Await(application.On(node).Region(Orders).ResumeAfterRestore());

        Assert.Contains(Loss, refused.Detail, StringComparison.Ordinal);
        Assert.True(application.Await(application.On(node).Region(Orders).ResumeWithPartialTransactions()).IsDone);
        Assert.True(application.Transfer(1).IsDone);
    });

    [Fact]
    public void Transaction_before_the_resume_is_refused_and_does_not_hide_the_loss() => SimulatedWorld.Run(2, world =>
    {
        var application = Restored(world);

        var refused = application.Transfer(1, "n2");

        Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
        Assert.Contains(Loss, refused.Detail, StringComparison.Ordinal);
        Assert.Contains(Loss, application.Await(application.On().Region(Orders).ResumeAfterRestore()).Detail, StringComparison.Ordinal);
        Assert.Equal((100, 10), (application.Balance(Orders, "ann"), application.Balance(Vault, "bob")));
    });

    [Fact]
    public void First_transaction_finds_the_loss_if_the_other_region_was_away_at_the_resume() => SimulatedWorld.Run(3, world =>
    {
        var application = Restored(world, hasVault: false);
        Assert.True(application.Await(application.On().Region(Orders).ResumeAfterRestore()).IsDone);
        application.Fill(Orders, "ann", 1);

        // A further restore keeps the limit of the first.
        application.Await(application.On().Region(Orders).Backup(_folder.File));
        application.Restart(_folder.Restore(Orders), "n1");
        Assert.True(application.Await(application.On().Region(Orders).ResumeAfterRestore()).IsDone);
        application.HasVault = true;
        application.Restart();

        Assert.Contains(Loss, application.Transfer(1).Detail, StringComparison.Ordinal);
        Assert.True(application.Await(application.On().Region(Orders).ResumeWithPartialTransactions()).IsDone);
        Assert.True(application.Transfer(1).IsDone);
    });

    [Fact]
    public void First_transaction_finds_the_loss_also_in_a_shard_that_a_split_has_created() => SimulatedWorld.Run(5, world =>
    {
        var application = Restored(world, hasVault: false);
        var region = application.On().Region(Orders);
        Assert.True(application.Await(region.ResumeAfterRestore()).IsDone);
        world.RunFor(TimeSpan.FromSeconds(5));
        var split = application.Await(region.Split(1));
        Assert.True(split.IsDone, split.Detail);
        world.RunFor(TimeSpan.FromSeconds(60));
        var plan = application.Await(region.Plan()).Value!;
        var moved = Enumerable.Range(0, 100).Select(static number => $"id-{number}").First(id => plan.Slices[Slices.Of(id)] > 2);
        application.HasVault = true;
        application.Restart();

        Assert.Contains(Loss, Pay().Detail, StringComparison.Ordinal);
        Assert.True(application.Await(application.On().Region(Orders).ResumeWithPartialTransactions()).IsDone);
        Assert.True(Pay().IsDone);

        TransactionResult Pay() => application.Await(
            application.On().Transaction().Execute(Orders, moved, new Deposit(1)).Execute(Vault, "bob", new Withdraw(1)).Commit());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void First_transaction_commits_once_if_nothing_was_lost(bool restoresHome) => SimulatedWorld.Run(4, world =>
    {
        var application = new Application(world);
        application.Fill(Orders, "ann", 100);
        var region = restoresHome ? Vault : Orders;
        application.Await(application.On().Region(region).Backup(_folder.File));
        application.Restart(_folder.Restore(region), restoresHome ? "n2" : "n1");
        var transfer = application.On().Transaction("payer", 1)
            .Execute(Orders, "ann", new Withdraw(10)).Execute(Vault, "bob", new Deposit(10));

        Assert.True(application.Await(transfer.Commit()).IsDone);
        Assert.True(application.Await(transfer.Commit()).IsDone);

        application.Settle();
        Assert.True(application.Await(application.On().Region(region).ResumeAfterRestore()).IsDone);
        Assert.Equal((90, 10), (application.Balance(Orders, "ann"), application.Balance(Vault, "bob")));
    });

    private Application Restored(SimulatedWorld world, bool hasVault = true)
    {
        var application = new Application(world);
        application.Fill(Orders, "ann", 100);
        application.Await(application.On().Region(Orders).Backup(_folder.File));
        Assert.True(application.Transfer(10).IsDone);
        application.Settle();
        application.HasVault = hasVault;
        application.Restart(_folder.Restore(Orders), "n1");
        return application;
    }
}
