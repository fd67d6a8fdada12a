using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Backups;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Tests which nodes continue an archive. A clone reaches the directory of its source, but not its nodes.</summary>
public sealed class SharedArchiveTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akka-smr-archive-").FullName.Replace('\\', '/');

    private ArchiveFolder Folder => ArchiveFolder.At($"{_directory}/_cluster.archive")!;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Clone_of_an_idle_cluster_is_degraded_and_does_not_take_over_when_its_source_stops() => RunArchived(1, clones =>
    {
        clones.Clone(Staging);
        clones.Start(Staging, Staging);
        clones.Write("s1", 100);
        AssertRefused(clones);
        Assert.All(Production, machine => Assert.Null(clones.Status(machine).ArchiveWarning));

        clones.Kill(Production);
        var files = Directory.GetFiles(_directory, "*", SearchOption.AllDirectories).Order().ToList();
        clones.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.Equal(files, Directory.GetFiles(_directory, "*", SearchOption.AllDirectories).Order());
    });

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Older_volumes_do_not_continue_the_archive_until_it_is_moved_away(int commands) => RunArchived(2, clones =>
    {
        clones.Clone(Staging);
        clones.Write("p1", 4, 5, 6, 7, 8, 9);
        clones.World.RunFor(TimeSpan.FromSeconds(3));
        clones.Kill(Production);
        var segments = Folder.Segments();
        clones.Start(Staging, Staging);
        clones.Write("s1", [.. Enumerable.Range(100, commands)]);
        AssertRefused(clones);
        Assert.Equal(segments, Folder.Segments());

        Directory.Move($"{_directory}/_cluster.archive", $"{_directory}/earlier");
        AssertArchiving(clones, Staging);
    });

    [Fact]
    public void Cluster_that_has_moved_continues_its_archive() => RunArchived(3, clones =>
    {
        clones.Kill(Production);
        clones.Clone(Staging);
        clones.Start(Staging, Staging);
        AssertArchiving(clones, Staging);
        Assert.Single(Folder.Segments().DistinctBy(static segment => segment.History));
    });

    [Fact]
    public void Another_node_continues_within_one_interval_of_a_clean_stop() => RunArchived(4, clones =>
    {
        foreach (var machine in Production.Concat(Production))
        {
            clones.World.RunUntil(clones.World[machine].Leave(), Settling);
            var stoppedAt = SimulatedWorld.Epoch + clones.World.Now;
            clones.World.RunFor(TimeSpan.FromSeconds(2.2));
            Assert.Contains(Folder.Segments(), segment => !segment.IsFinal && segment.Time > stoppedAt);
            clones.Start(Production, machine);
            clones.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.DoesNotContain(Folder.Segments(), static segment => segment.FollowsGap);
        }

        AssertArchiving(clones, Production);
    });

    private static void AssertRefused(CloneWorld clones) => Array.ForEach(Staging, machine => clones.AwaitStatus(
        machine, static status => status.Warning()?.Contains("new backup.directory", StringComparison.Ordinal) == true));

    private void AssertArchiving(CloneWorld clones, string[] machines)
    {
        clones.World.RunFor(Settling);
        Assert.All(machines, machine => Assert.Null(clones.Status(machine).ArchiveWarning));
        Assert.InRange((SimulatedWorld.Epoch + clones.World.Now - Folder.Segments()[^1].Time).TotalSeconds, -0.1, 2.1);
    }

    private void RunArchived(ulong seed, Action<CloneWorld> script) => Run(
        seed,
        clones =>
        {
            clones.World.Network.Across(Production, Staging).Partition();
            clones.World.RunFor(TimeSpan.FromSeconds(6));
            script(clones);
        },
        $"akka.smr.backup {{ directory = \"{_directory}\", interval = 30 s, keep = 2, archive-interval = 2 s }}");
}
