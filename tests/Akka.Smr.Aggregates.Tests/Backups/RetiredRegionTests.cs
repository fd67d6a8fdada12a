using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>Retiring a region that has shared transactions. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RetiredRegionTests : IDisposable
{
    private readonly BackupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Backup_names_the_remedy_for_a_removed_region_and_works_after_it_is_retired() => SimulatedWorld.Run(1, world =>
    {
        var application = AfterTransfer(world);
        application.HasVault = false;
        application.Restart();

        var refused = Assert.Throws<SmrRejectedException>(() => BackUp(application));
        Assert.Contains("RetireRegion", refused.Message, StringComparison.Ordinal);
        Assert.Equal([Orders], Retire(application).Value);
        Assert.Empty(Retire(application).Value!);
        Assert.Equal([Orders], BackUp(application).Regions);

        application.Restart(_folder.Restore(Orders), "n1");
        Assert.True(application.Await(application.On().Region(Orders).ResumeAfterRestore()).IsDone);
        Assert.Equal(90, application.Balance(Orders, "ann"));
    });

    [Fact]
    public void Region_restored_from_before_the_retirement_resumes_after_it_is_repeated() => SimulatedWorld.Run(2, world =>
    {
        var application = AfterTransfer(world);
        BackUp(application);
        application.HasVault = false;
        application.Restart(_folder.Restore(Orders), "n1");

        var refused = application.Await(application.On().Region(Orders).ResumeAfterRestore());
        Assert.Contains("RetireRegion", refused.Detail, StringComparison.Ordinal);
        Assert.True(Retire(application).IsDone);
        Assert.True(application.Await(application.On().Region(Orders).ResumeAfterRestore()).IsDone);
    });

    [Fact]
    public void Transaction_after_the_retirement_puts_the_region_into_the_backup_again() => SimulatedWorld.Run(3, world =>
    {
        var application = AfterTransfer(world);
        Assert.True(Retire(application).IsDone);
        Assert.Equal([Orders], BackUp(application).Regions);

        Assert.True(application.Transfer(1).IsDone);

        Assert.Equal([Orders, Vault], BackUp(application).Regions);
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void Open_transaction_prevents_the_retirement_unless_it_is_accepted(bool isLockedInOrders, bool isCommitted) =>
        SimulatedWorld.Run(4, world =>
        {
            var application = AfterTransfer(world);
            var (ann, bob) = (new AggregateAddress(Orders, "ann"), new AggregateAddress(Vault, "bob"));
            var (locked, home) = isLockedInOrders ? (ann, bob) : (bob, ann);
            var attempt = new AttemptId(world["n1"].Clock.UtcNow.UtcTicks, Nonce: 1);
            var ticket = application.Step(locked.Region, new PrepareSteps([StepOf(locked)], home, TimeSpan.FromMinutes(10))
            {
                Attempt = attempt,
                Dependencies = [Dependency.OnRegion(home.Region)],
            }).Stamp;
            if (isCommitted)
            {
                application.Step(Orders, new CommitSteps([StepOf(home)])
                {
                    Attempt = attempt,
                    Tickets = [new Ticket(locked, ticket)],
                    Dependencies = [new Dependency($"{Vault}.1", ticket)],
                });
            }

            // A lock in the retired region alone can be seen only while that region runs.
            if (isLockedInOrders || isCommitted)
            {
                application.HasVault = false;
                application.Restart();
            }

            var refused = Retire(application);
            Assert.Equal((SmrOutcome.Rejected, SmrRejection.InvalidChange), (refused.Outcome, refused.Rejection));
            Assert.Contains("acceptOpenTransactions", refused.Detail, StringComparison.Ordinal);
            Assert.True(application.Await(application.On().RetireRegion(Vault, acceptOpenTransactions: true)).IsDone);

            application.Settle();
            Assert.Equal([Orders], BackUp(application).Regions);
            Assert.Equal(isCommitted ? 91 : 90, application.Balance(Orders, "ann"));
        });

    private static Participant StepOf(AggregateAddress aggregate) => new(aggregate.Id, [new Step(0, StepKind.Command, new Deposit(1))]);

    private static Application AfterTransfer(SimulatedWorld world)
    {
        var application = new Application(world);
        application.Fill(Orders, "ann", 100);
        Assert.True(application.Transfer(10).IsDone);
        application.Settle();
        return application;
    }

    private static SmrResult<IReadOnlyList<string>> Retire(Application application) =>
        application.Await(application.On().RetireRegion(Vault));

    private BackupInfo BackUp(Application application) => application.Await(application.On().Region(Orders).Backup(_folder.File));
}
