using System.Diagnostics.Metrics;
using Akka.Smr.Model.Health;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Tests the backup schedule of a group whose nodes share a directory, in virtual time.</summary>
public sealed class ScheduledBackupTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    private string Schedule => $"backup {{ directory = \"{_folder.FullName.Replace('\\', '/')}\", interval = 10 s, keep = 2 }}";

    private List<string> Backups => [.. _folder.GetFiles("paper-2026*.backup").Select(file => file.FullName).Order(StringComparer.Ordinal)];

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Nodes_take_each_backup_once_and_delete_only_their_own_oldest_files() => SimulatedWorld.Run(1, world =>
    {
        string[] others = ["paper-manual.backup", "paper-x-20200101T000000Z.backup"];
        foreach (var name in others.Append("paper-20200101T000000Z.backup.part"))
            File.WriteAllText(Path.Combine(_folder.FullName, name), "");
        var paper = new BackupWorld(world, Schedule);
        paper.Print(20);

        world.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal(
            ["paper-20260101T000030Z.backup", "paper-20260101T000040Z.backup", .. others, "paper.founded", "paper.lock"],
            _folder.GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal));
        Assert.All(Backups, file => Assert.Equal(20, SmrBackups.Verify(file).Groups[0].LastEvent));
    });

    [Fact]
    public void Group_without_a_leader_keeps_its_backups_and_their_age_grows_also_after_a_restart() => SimulatedWorld.Run(2, world =>
    {
        const string Longer = "interval = 11 s";
        var paper = new BackupWorld(world, Schedule.Replace("interval = 10 s", Longer, StringComparison.Ordinal));
        world.RunFor(TimeSpan.FromSeconds(20));
        var good = Backups;
        Assert.Equal(2, good.Count);
        Assert.InRange(Ages().Min(), 2, 4);

        Array.ForEach(["n1", "n2", "n3"], node => world[node].Kill());
        paper.Group.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal(good, Backups);
        Assert.InRange(Ages().Min(), 42, 44);
    });

    [Fact]
    public void Failing_store_degrades_the_group_until_a_backup_succeeds() => SimulatedWorld.Run(4, world =>
    {
        var blocked = _folder.CreateSubdirectory("paper.lock");
        var paper = new BackupWorld(world, Schedule);
        world.RunFor(TimeSpan.FromSeconds(6));

        var members = paper.Await(paper["n1"].Status()).Members;
        Assert.Equal((HealthLevel.Degraded, 1), (Verdict().Level, Verdict().MayFail));
        Assert.Equal(3, Verdict().Problems.Count(static problem => problem.Detail!.Contains("paper.lock", StringComparison.Ordinal)));
        Assert.Contains("paper n2 group 1", Disks.BadDiskTests.Measure("smr.backup.failing"));

        blocked.Delete();
        world.RunFor(TimeSpan.FromSeconds(12));
        Assert.Empty(Verdict().Problems);

        GroupVerdict Verdict() =>
            HealthRules.Judge(new GroupObservation(members, [.. members.Select(member => paper.Await(paper["n1"].StatusOf(member)))]));
    });

    [Fact]
    public void Unusable_directory_shows_as_failing_from_the_start_of_a_node() => SimulatedWorld.Run(6, world =>
    {
        var mount = Path.Combine(_folder.FullName, "mount").Replace('\\', '/');
        File.WriteAllText(mount, "");
        var paper = new BackupWorld(world, $"backup {{ directory = \"{mount}/backups\", interval = 1 h }}");

        Assert.Contains("is not a folder", paper.Await(paper["n1"].Status()).BackupWarning, StringComparison.Ordinal);

        File.Delete(mount);
        world.RunFor(TimeSpan.FromSeconds(65));
        Assert.Null(paper.Await(paper["n1"].Status()).BackupWarning);
    });

    [Fact]
    public void Overdue_backup_is_a_warning_from_the_start_of_a_node_until_the_next_backup() => SimulatedWorld.Run(5, world =>
    {
        var paper = new BackupWorld(world, Schedule);
        world.RunFor(TimeSpan.FromSeconds(10));
        Array.ForEach(["n1", "n2", "n3"], node => world[node].Kill());
        world.RunFor(TimeSpan.FromSeconds(100));
        paper.Group.Start();
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Contains("has none from the last 110 s", paper.Await(paper["n1"].Status()).BackupWarning, StringComparison.Ordinal);
        world.RunFor(TimeSpan.FromSeconds(8));
        Assert.Null(paper.Await(paper["n1"].Status()).BackupWarning);
    });

    [Fact]
    public void Empty_group_that_starts_after_a_loss_of_all_storage_keeps_the_backups_of_the_old_one() => SimulatedWorld.Run(3, world =>
    {
        var paper = new BackupWorld(world, Schedule);
        paper.Print(20);
        world.RunFor(TimeSpan.FromSeconds(30));
        var old = Backups;

        foreach (var node in world.Nodes)
        {
            node.Crash();
            node.Disk.Wipe();
        }

        File.Delete(Path.Combine(_folder.FullName, "paper.founded"));
        paper.Group.Start();
        world.RunFor(TimeSpan.FromSeconds(50));

        Assert.Equal([20, 20, 0, 0], Backups.Select(file => SmrBackups.Verify(file).Groups[0].LastEvent));
        Assert.Equal(old, Backups.Take(2));
    });

    [Fact]
    public void Backups_of_another_cluster_in_the_directory_do_not_satisfy_the_schedule()
    {
        // Both worlds start at the same time, so the second finds a recent file whenever it checks.
        foreach (var events in (int[])[20, 5])
        {
            File.Delete(Path.Combine(_folder.FullName, "paper.founded"));
            SimulatedWorld.Run((ulong)events, world =>
            {
                new BackupWorld(world, Schedule).Print(events);
                world.RunFor(TimeSpan.FromSeconds(25) - world.Now);
            });
        }

        Assert.Equal([20, 5, 20, 5], Backups.Select(file => SmrBackups.Verify(file).Groups[0].LastEvent));
    }

    /// <summary>Returns the gauges of this test's schedules, which it recognizes by their interval.</summary>
    private static List<double> Ages()
    {
        var values = new Dictionary<string, List<double>> { ["smr.backup.age"] = [], ["smr.backup.interval"] = [] };
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (values.ContainsKey(instrument.Name))
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((instrument, value, _, _) => values[instrument.Name].Add(value));
        listener.Start();
        listener.RecordObservableInstruments();
        List<double> ages = [.. values["smr.backup.age"].Zip(values["smr.backup.interval"]).Where(pair => pair.Second == 11).Select(
            pair => pair.First)];
        Assert.NotEmpty(ages);
        return ages;
    }
}
