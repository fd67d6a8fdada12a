using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>One backup of all groups and regions. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterBackupTests : IDisposable
{
    private readonly BackupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Groups_and_regions_restore_from_one_file_to_one_cut()
    {
        SimulatedWorld.Run(1, world =>
        {
            var application = new Application(world);
            world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(3), TimeSpan.FromMilliseconds(3)));
            Task<BackupInfo>? backup = null;

            // Each command is sent after the one before it was acknowledged.
            for (var round = 0; round < 10 || !backup!.IsCompleted; round++)
            {
                backup ??= round == 5 ? application.On("n2").Backup(_folder.File) : null;
                Assert.True(application.Await(application.On().Client(Total).Execute<int>(new Deposit(1))).IsDone);
                Assert.True(application.Fill(Orders, "ann", 1).IsDone);
                Assert.True(application.Fill(Vault, "bob", 1).IsDone);
            }

            application.Await(backup);
            application.Restart($"{_folder.Restore(Orders, Vault)}\nakka.smr.groups.total.restore-from = \"{_folder.File}\"", "n1", "n2");

            var total = application.Await(application.On().Client(Total).Execute<int>(new Deposit(0))).Value;
            var (ann, bob) = (application.Balance(Orders, "ann"), application.Balance(Vault, "bob"));
            Assert.True(bob >= 5 && bob <= ann && ann <= total && total <= bob + 1, $"{total}, {ann}, {bob}");
        });

        var info = SmrBackups.Verify(_folder.File);
        Assert.True(info is { IsOfCluster: true, Region: null, Regions: [Orders, Vault], Omitted: [] });
        Assert.Equal(["orders.1", "orders.2", "vault.1", Total], info.Groups.Select(static group => group.Group));
        Assert.False(BackupFile.Open(_folder.File, Total).IsOfRegion);
        Assert.Contains(
            "no group \"other\". It holds the region \"orders\", the region \"vault\", the group \"total\".",
            Assert.Throws<InvalidDataException>(() => BackupFile.Open(_folder.File, "other")).Message,
            StringComparison.Ordinal);
        Assert.NotEqual(0, ShardReplayCheck.OfRegionIn<Account>(_folder.File, Vault).ComparedEntries);
        Assert.NotEqual(0, ReplayCheck.OfGroupIn(Props.Create<Sum>(), _folder.File, Total).ComparedEntries);
    }

    [Fact]
    public void Node_that_has_not_started_a_configured_group_or_region_omits_it_only_on_request() => SimulatedWorld.Run(2, world =>
    {
        var application = new Application(world);

        var refused = Assert.Throws<SmrRejectedException>(() => application.Await(application.On("n3").Backup(_folder.File)));
        application.Await(application.On("n3").Backup(_folder.File, new BackupOptions { Except = [Vault, Total, "unknown"] }));

        Assert.Contains("has not started total, vault", refused.Message, StringComparison.Ordinal);
        Assert.True(SmrBackups.Describe(_folder.File) is { Regions: [Orders], Omitted: [Total, Vault], Groups.Count: 2 });
    });

    [Fact]
    public void Group_that_only_another_node_knows_is_omitted_only_on_request() => SimulatedWorld.Run(4, world =>
    {
        var application = new Application(world);
        var total = GroupSettings.Create(Total, world["n1"].System.Settings.Config);
        application.On().Start(total with { Name = "hidden" }, Props.Create<Sum>());

        var refused = Assert.Throws<SmrRejectedException>(() => application.Await(application.On("n2").Backup(_folder.File)));
        var partial = application.Await(application.On("n2").Backup(_folder.File, new BackupOptions { Except = ["hidden"] }));

        Assert.Contains("has not started hidden", refused.Message, StringComparison.Ordinal);
        Assert.Equal(["hidden"], partial.Omitted);

        // A node that is down must not prevent a backup.
        world["n3"].Crash();
        string[] nodes = ["akka.tcp://sim@n1:2552", "akka.tcp://sim@n3:2552"];
        var replies = application.Await(ClusterInventory.Survey(application.On("n2"), nodes, CancellationToken.None));
        Assert.Single(replies.Values, static reply => reply is not null);
    });

    [Fact]
    public void Schedule_keeps_the_backups_of_a_region_that_has_lost_its_storage_while_others_go_on() => SimulatedWorld.Run(3, world =>
    {
        List<string> Files() => [.. Directory.GetFiles(_folder.Path, "_cluster-*.backup").Order(StringComparer.Ordinal)];
        var application = new Application(
            world, $"akka.smr.backup {{ directory = \"{_folder.Path}\", interval = 10 s, keep = 2, except = [total] }}");
        world.RunFor(TimeSpan.FromSeconds(40));
        var old = Files();
        Assert.Equal(2, old.Count);
        Assert.True(SmrBackups.Describe(old[0]) is { Regions: [Orders, Vault], Omitted: [Total] });

        application.Restart("", "n2");
        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal(4, Files().Count);
        Assert.Equal(old, Files().Take(2));
    });
}
