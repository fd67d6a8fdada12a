using Akka.Configuration;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.Application;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>Restoring regions to a time. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RegionArchiveTests : IDisposable
{
    private readonly BackupFolder _folder = new();

    private string Archive => $"{_folder.Path}/orders.region-archive";

    private string Schedule => $"akka.smr.regions.orders.group.backup {{ directory = \"{_folder.Path}\", archive-interval = 1 s }}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Regions_are_restored_with_whole_transactions_across_a_split_and_a_merge() => SimulatedWorld.Run(1, world =>
    {
        var application = new Application(world, Schedule);
        world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(3)));
        application.Fill(Orders, "ann", 1000);
        var transfers = new List<DateTimeOffset>();
        TransferFor(3);
        Assert.True(application.Await(application.On().Region(Orders).Split(1)).IsDone);
        TransferFor(6);
        var folder = ArchiveFolder.At(Archive)!;
        var split = folder.Segments().Find(cut => folder.Open(cut).Manifest.Groups.Any(static group => group.Name == "orders.3"))!.Time;
        Assert.True(application.Await(application.On().Region(Orders).Merge(2, into: 1)).IsDone);
        var merged = TransferFor(6);
        TransferFor(2);

        foreach (var time in new[] { split, merged })
        {
            application.Restart($"akka.smr.region {{ restore-from = \"{Archive}\", restore-at = \"{time:O}\" }}", "n1", "n2");
            Assert.Null(application.Await(application.On().Status("orders.0")).RestoreWarning);
            Assert.All([Orders, Vault], name => Assert.True(application.Await(application.On().Region(name).ResumeAfterRestore()).IsDone));
            application.Settle();

            var bob = application.Balance(Vault, "bob");
            Assert.Equal(1000, application.Balance(Orders, "ann") + bob);
            Assert.InRange(bob, transfers.Count(at => at < time.AddSeconds(-2)), transfers.Count(at => at <= time) + 1);
        }

        DateTimeOffset TransferFor(int seconds)
        {
            for (var end = world.Now + TimeSpan.FromSeconds(seconds); world.Now < end;)
            {
                Assert.True(application.Transfer(1).IsDone);
                transfers.Add(SimulatedWorld.Epoch + world.Now);
            }

            return transfers[^1];
        }
    });

    [Fact]
    public void Clean_stop_archives_the_last_transaction() => SimulatedWorld.Run(3, world =>
    {
        var application = new Application(world, Schedule);
        application.Fill(Orders, "ann", 10);
        Assert.True(application.Transfer(3).IsDone);
        world.RunUntil(world["n1"].Leave(), TimeSpan.FromMinutes(1));

        var end = ArchiveFolder.At(Archive)!.Segments()[^1].Time;
        application.Restart($"akka.smr.region {{ restore-from = \"{Archive}\", restore-at = \"{end:O}\" }}", "n1", "n2");
        Assert.All([Orders, Vault], name => Assert.True(application.Await(application.On().Region(name).ResumeAfterRestore()).IsDone));
        Assert.Equal((7, 3), (application.Balance(Orders, "ann"), application.Balance(Vault, "bob")));
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Time_long_after_the_last_cut_before_it_is_refused() => SimulatedWorld.Run(2, world =>
    {
        var application = new Application(world, Schedule);
        world["n1"].Kill();
        world.RunFor(TimeSpan.FromSeconds(5));
        var time = SimulatedWorld.Epoch + world.Now;
        application.Restart();
        Assert.Contains("in a gap", Assert.Throws<InvalidDataException>(() => RestorePoint.Find(Archive, time)).Message);

        application.Restart($"akka.smr.regions.orders {{ restore-from = \"{Archive}\", restore-at = \"{time:O}\" }}", "n1");
        Assert.Contains("in a gap", application.Await(application.On().Status("orders.0")).RestoreWarning);
        application.Restart("akka.smr.regions.orders.restore-from = \"\"", "n1");
        Assert.Contains("It is not started empty", application.Await(application.On().Status("orders.0")).Fault);

        File.Delete(Path.Combine(_folder.Path, "orders.region.founded"));
        application.Restart("", "n1");
        Assert.Contains("no effect without restore-from", application.Await(application.On().Status("orders.0")).RestoreWarning);
    });

    [Fact]
    public void Region_inherits_the_time_of_the_groups_and_refuses_an_index()
    {
        const string Default = "akka.smr.group.restore-at = \"2026-01-01T00:00:00Z\"\n";
        Assert.Equal(SimulatedWorld.Epoch, RegionSettings.Create(Orders, Default).RestoreAtTime);
        Assert.Null(RegionSettings.Create(Orders, $"{Default}akka.smr.regions.orders.restore-at = 0").RestoreAtTime);
        Assert.Throws<ConfigurationException>(() => RegionSettings.Create(Orders, "akka.smr.regions.orders.restore-at = 4"));
    }
}
