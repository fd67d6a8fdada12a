using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Aggregates.Tests.Sagas;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>The calls that are pending in a backup, and whose targets are purged after it.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RestoredCallTests : IDisposable
{
    private readonly BackupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Call_from_a_backup_does_not_bring_back_a_purged_target_but_a_new_call_reuses_its_id() => SimulatedWorld.Run(1, world =>
    {
        var purses = new PurseRegion(world, more: $"group.backup.directory = \"{_folder.Path}\"");
        purses.Failing.Add("1");
        purses.Pay("ann", "bob", "1");
        purses.Pay("eve", "bob", "1");
        purses.Pay("dan", "cat", "1");
        purses.Await(purses.Smr.Region("orders").Backup(_folder.File));
        purses.Failing.Clear();
        purses.Settle();
        purses.Erase("bob");
        purses.Erase("eve");
        Assert.Empty(purses.Purge());

        purses.Region.Kill("n1");
        world["n1"].Reconfigure(_folder.Restore("orders"));
        purses.Region.Start("n1", wiped: true);
        Assert.True(purses.Region.RunAdmin(static admin => admin.ResumeAfterRestore()));
        purses.Settle();

        Assert.Equal(("", "refused"), (purses.LinesOf("bob"), purses.LinesOf("ann")));
        Assert.Equal(("1", "done"), (purses.LinesOf("cat"), purses.LinesOf("dan")));
        purses.Pay("ann", "bob", "2");
        purses.Settle();
        Assert.Equal("2", purses.LinesOf("bob"));
    });
}
