using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>A cluster on copied volumes has the group ids and the backup directory of its source, but does not reach its nodes.</summary>
public sealed class SharedBackupTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akka-smr-backup-").FullName.Replace('\\', '/');

    private List<string> Backups => [.. Directory.GetFiles(_directory, "*.backup").Order(StringComparer.Ordinal)];

    private ArchiveFolder Archive => ArchiveFolder.At($"{_directory}/notes.archive")!;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Older_volumes_keep_the_backups_of_their_source_and_rotate_their_own(bool isRecovered) => RunShared(clones =>
    {
        clones.Write("p1", 4);
        Wait(clones, 10);
        clones.Kill(Production);
        var before = Backups;

        clones.Start(Staging, isRecovered ? ["s1"] : Staging);
        Wait(clones, 8);
        if (isRecovered)
            clones.Await(clones["s1"].Recover(clones.Await(clones["s1"].InspectSurvivors()), RecoveryWorld.Confirmed));
        clones.Write("s1", 100, 101, 102, 103);
        Wait(clones, 50);

        Assert.Equal(before, Backups[..^2]);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Running_source_and_its_clone_both_have_recent_backups(bool isSourceIdle) => RunShared(clones =>
    {
        clones.Write("p1", isSourceIdle ? [] : [4]);
        clones.Start(Staging, Staging);
        clones.Write("s1", 100, 101, 102, 103);

        Wait(clones, 70);

        var recent = Backups.Select(static file => SmrBackups.Verify(file))
            .Where(backup => backup.TakenAt > SimulatedWorld.Epoch + clones.World.Now - TimeSpan.FromSeconds(23));
        var events = isSourceIdle ? 3 : 4;
        Assert.Equal([events, events, 7, 7], recent.Select(static backup => backup.Groups[0].LastEvent).Order());
        Assert.InRange(Backups.Count, 4, 6);
    });

    [Fact]
    public void Cluster_that_has_moved_rotates_its_earlier_backups() => RunShared(clones =>
    {
        clones.Kill(Production);
        var before = Backups;
        clones.Start(Staging, Staging);
        Wait(clones, 40);

        Assert.Equal(2, Backups.Count);
        Assert.Empty(Backups.Intersect(before));
    });

    [Fact]
    public void Clone_that_has_trimmed_its_log_neither_continues_nor_spoils_the_archive() => RunShared(
        clones =>
        {
            Array.ForEach(Staging, machine => clones.World[machine].Reconfigure("akka.smr.group.backup.archive-interval = 0 s"));
            clones.Write("p1", 4);
            clones.Start(Staging, Staging);
            clones.Write("s1", 100, 101, 102, 103);
            Wait(clones, 25);
            clones.Write("p1", [.. Enumerable.Range(5, 20)]);
            Wait(clones, 2.5);
            clones.Kill(Production);
            var segments = Archive.Segments();
            Assert.NotEmpty(RestorePoint.Find(Archive.LocationOf(segments[^1]), time: null).Read("notes").Entries().ToList());

            Wait(clones, 40);
            clones.Write("s1", [.. Enumerable.Range(104, 60)]);
            clones.Kill(Staging);
            Array.ForEach(Staging, machine => clones.World[machine].Reconfigure("akka.smr.group.backup.archive-interval = 2 s"));
            clones.Start(Staging, Staging);
            Wait(clones, 30);

            Assert.Equal(segments, Archive.Segments());
        },
        "backup.archive-interval = 2 s, raft { snapshot-after-entries = 10, trailing-entries = 0 }");

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 4)]
    [InlineData(false, 40)]
    [InlineData(true, 40)]
    public void Time_after_the_end_of_a_source_is_not_restored_from_its_clone(bool isRecovered, int secondsAlone) => RunShared(
        clones =>
        {
            var source = Archive.Segments()[0].History;
            if (isRecovered)
            {
                RecoverClone(clones);
            }
            else
            {
                clones.World["t3"].Reconfigure($"akka.smr.group.restore-from = \"{Backups[^1].Replace('\\', '/')}\"");
                clones.Start(["t3"], "t3");
            }

            for (var left = 30; left > 0 && Archive.Segments().Count(segment => segment.History != source) < 3; left--)
                Wait(clones, 1);
            clones.Kill(Production);
            Wait(clones, secondsAlone);

            var refused = Assert.Throws<InvalidDataException>(() => FindRecent(clones));
            Assert.Contains($"move the files {source:x8}-* out", refused.Message, StringComparison.Ordinal);
            Array.ForEach(Directory.GetFiles($"{_directory}/notes.archive", $"{source:x8}-*"), File.Delete);
            Assert.NotNull(FindRecent(clones));
        },
        "backup.archive-interval = 1 s");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Source_that_outlives_its_clone_and_successor_of_a_stopped_group_are_restored(bool isSuccessor) => RunShared(
        clones =>
        {
            clones.Kill(isSuccessor ? Production : []);
            RecoverClone(clones);
            Wait(clones, 10);
            clones.Kill(isSuccessor ? [] : ["s1"]);
            Wait(clones, 4);

            Assert.Equal(2, ArchiveHistory.AllIn(Archive).Count);
            Assert.NotNull(FindRecent(clones));
        },
        "backup.archive-interval = 1 s");

    private static void RecoverClone(CloneWorld clones)
    {
        clones.Start(Staging, "s1");
        Wait(clones, 8);
        clones.Await(clones["s1"].Recover(clones.Await(clones["s1"].InspectSurvivors()), RecoveryWorld.Confirmed));
    }

    private static void Wait(CloneWorld clones, double seconds) => clones.World.RunFor(TimeSpan.FromSeconds(seconds));

    private RestorePoint FindRecent(CloneWorld clones) =>
        RestorePoint.Find($"{_directory}/notes.archive", SimulatedWorld.Epoch + clones.World.Now - TimeSpan.FromSeconds(2));

    private void RunShared(Action<CloneWorld> script, string more = "") => Run(
        1,
        clones =>
        {
            clones.World.Network.Across(Production, Staging).Partition();
            clones.World.RunFor(TimeSpan.FromSeconds(22) - clones.World.Now);
            clones.Clone(Staging);
            script(clones);
        },
        $"akka.smr.group {{ backup {{ directory = \"{_directory}\", interval = 10 s, keep = 2 }}\n{more} }}");
}
