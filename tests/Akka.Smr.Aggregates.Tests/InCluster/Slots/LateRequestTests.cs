using System.Globalization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests saves and deletions of a slot's former holder that land after its successor has started.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class LateRequestTests
{
    private const string RareSnapshots = "akka.smr.group.raft.snapshot-after-entries = 1000";

    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    [Fact]
    public void Late_deletion_of_a_chunk_whose_save_has_failed_loses_no_events() => SimulatedWorld.Run(1, world =>
    {
        var cluster = NewCluster(world, size: 1, hasRegion: false, settings: RareSnapshots);
        cluster.Add("old").AwaitMembers("old").Add("new");
        var disk = world["old"].Disk;
        for (var count = 0; count < 7; count++)
            cluster.Write("old");
        world.RunFor(3 * Moment);

        // The eighth event closes a chunk, which is saved a second later. The store answers a failed save with a deletion.
        cluster.Write("old");
        world.RunFor(0.999 * Moment);
        Assert.Empty(SnapshotRows(disk, "-events"));
        disk.FailNextWrite(WriteFault.FailsButLands);
        world.RunUntil(() => SnapshotRows(disk, "-events").Any(), Moment);
        disk.Stall();
        cluster.AwaitMembers("new").Write("new");
        Assert.True(cluster.Await(cluster["new"].Client(Group).TakeSnapshot()).IsDone);
        disk.Resume();
        world.RunUntil(world["old"].Leave(), Long);
        cluster.Add("last");
        world.RunUntil(world["new"].Leave(), Long);

        // A backup reads all events.
        using var backup = new MemoryStream();
        cluster.Await(cluster.AwaitMembers("last")["last"].Client(Group).Backup(backup));
        Assert.Equal(0, cluster.ReplicaOn("last").MissingEvents);
    });

    [Fact]
    public void Purge_leaves_no_piece_of_a_snapshot_that_has_landed_late() => SimulatedWorld.Run(1, world =>
    {
        var cluster = NewCluster(world, size: 1, hasRegion: false, settings: RareSnapshots);
        cluster.Add("old").AwaitMembers("old").Write("old").Add("new");
        var disk = world["old"].Disk;
        var list = LastList();
        _ = cluster["old"].Client(Group).TakeSnapshot();
        world.RunUntil(() => LastList() > list && disk.Snapshots.Pending > 0, Moment);
        disk.Stall();
        cluster.AwaitMembers("new").Write("new");
        disk.Resume();
        world.RunFor(5 * Moment);

        // The second snapshot trims the records.
        var client = cluster["new"].Client(Group);
        var index = cluster.Await(client.Execute<int>(new Append(-1))).Index;
        for (var count = 0; count < 2; count++)
        {
            Assert.True(cluster.Await(client.TakeSnapshot()).IsDone);
            cluster.Write("new");
            world.RunFor(Moment);
        }

        var purged = cluster.Await(client.PurgeFilesOn(cluster.ReplicaOn("new").Members[0], index, CancellationToken.None));

        Assert.Equal("", Assert.IsType<FilesPurged>(purged.Value).Obstacle);
        Assert.DoesNotContain(
            SnapshotRows(disk, "-snap-"), row => long.Parse(row.Id.Split('-')[^1], CultureInfo.InvariantCulture) < index);

        long LastList() => SnapshotRows(disk, "-snaps").Select(static row => row.Number).DefaultIfEmpty().Max();
    });

    [Fact]
    public void Late_deletion_of_a_storage_id_without_a_mark_does_not_reach_the_successor() => SimulatedWorld.Run(1, world =>
    {
        var cluster = NewCluster(world, size: 1, hasRegion: false);
        var first = cluster.Define("a1").Disk;
        var second = cluster.Define("a2").Disk;

        // The first holder has written the storage id, and its first mark is held back.
        cluster.Start("a1");
        world.RunUntil(() => first.EventsOf($"smr:{Group}:{Group}-1").Count > 0 && first.Snapshots.Pending == 0, Long);
        world.RunUntil(() => first.Snapshots.Pending > 0, Long);
        first.Stall();
        Assert.Empty(SnapshotRows(first, ":mark"));

        // The second holder finds no mark, and its deletion of the storage id is held back.
        cluster.Start("a2");
        world.RunUntil(() => cluster.MemberOn("a2") is not null && second.Journal.Pending > 0, Long);
        second.Stall();
        first.Resume();
        world.RunFor(Moment);
        cluster.AwaitMembers("a1").Write("a1");
        second.Resume();
        cluster.Add("a3");

        world.RunUntil(world["a1"].Leave(), Long);

        cluster.AwaitMembers("a3").AssertHasAllWrites("a3");
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Late_request_of_an_interrupted_restore_loses_no_events(bool hasStoredChunk) => SimulatedWorld.Run(1, world =>
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "numbers.backup").Replace('\\', '/');
        var source = NewCluster(world, size: 1, hasRegion: false).Add("source").AwaitMembers("source");
        for (var count = 0; count < 20; count++)
            source.Write("source");
        using (var backup = File.Create(file))
            source.Await(source["source"].Client(Group).Backup(backup));
        world["source"].Kill();
        world["source"].Disk.Wipe();
        var restores = $"akka.smr.groups.{Group}.restore-from = \"{file}\"";
        var cluster = NewCluster(world, size: 1, hasRegion: false, settings: restores);
        if (hasStoredChunk)
        {
            var interrupted = cluster.Define("interrupted", restores);
            cluster.Start("interrupted");
            world.RunUntil(() => SnapshotRows(interrupted.Disk, "-events").Any(row => !IsList(row.Id)), Long);
            interrupted.Kill();
        }

        // A restore begins by deleting the events of earlier attempts.
        var disk = cluster.Define("old", restores).Disk;
        cluster.Start("old");
        world.RunUntil(() => disk.Snapshots.PendingWrites.Any(static write => write.Contains("-events", StringComparison.Ordinal)), Long);
        disk.Stall();
        cluster.Add("new").AwaitMembers("new");
        disk.Resume();
        world.RunFor(Moment);

        // A backup reads all events.
        cluster.Await(cluster["new"].Client(Group).Backup(Stream.Null));
        Assert.Equal(0, cluster.ReplicaOn("new").MissingEvents);

        static bool IsList(string id) => id.EndsWith("-missing", StringComparison.Ordinal);
    });

    private static IEnumerable<(string Id, long Number)> SnapshotRows(SimulatedDisk disk, string partOfId) => disk.Snapshots.Rows.Keys
        .Where(id => id.Contains(partOfId, StringComparison.Ordinal))
        .SelectMany(id => disk.Snapshots.Rows.Of(id).Select(row => (id, row.Key)));

    private static SlotWorld NewCluster(SimulatedWorld world, int size = 3, bool hasRegion = true, string settings = "") =>
        new(world, size, hasRegion) { Settings = settings };
}
