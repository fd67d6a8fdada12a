using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Erasures.GuestRegion;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Tests the copies of a chunk that were stored, or are being read, when a purge changes it.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
[Hazard(108)]
public sealed class RewrittenChunkTests
{
    [Fact]
    public void Member_that_installs_a_snapshot_serves_no_erased_event_and_loses_its_copy_in_the_next_purge() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, "group.raft.trailing-entries = 0").Start().Fill(chunks: 3);
        world.RunFor(TimeSpan.FromSeconds(2));
        region.Region.Kill("n3");
        world.RunFor(TimeSpan.FromSeconds(5));
        region.Erase("jane");
        Assert.Contains("The member n3 of orders.1", Assert.Single(region.Purge().Remaining), StringComparison.Ordinal);
        region.Region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Empty(region.NotesOf("jane", "n3"));
        Assert.Equal(region.OfJohn, region.NotesOf("john", "n3"));
        Assert.Equal(0, region.Region.StatusOf(1, "n3").MissingEvents);
        Assert.Equal(["n3"], region.NodesWithSecret());
        Assert.Empty(region.Purge().Remaining);
        Assert.Empty(region.NodesWithSecret());
    });

    [Theory]
    [InlineData(0x0010)]
    [InlineData(0xfff0)]
    public void Purge_removes_an_old_copy_that_has_landed_late_below_or_above_the_new_one(long attempt) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, nodes: 1).Start().Fill(chunks: 3);
        world.RunFor(TimeSpan.FromSeconds(2));
        var rows = world["n1"].Disk.Snapshots.Rows;
        var id = rows.Keys.Single(static key => key.EndsWith("-events", StringComparison.Ordinal));
        var old = rows.Of(id).ToList();
        region.EraseAndPurge("jane");
        foreach (var (number, row) in old)
            rows.Set(id, (number & ~0xffff) | attempt, row);
        region.Region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Empty(region.NotesOf("jane"));
        Assert.Equal(["n1"], region.NodesWithSecret());
        Assert.Empty(region.Purge().Remaining);
        Assert.Empty(region.NodesWithSecret());
        Assert.Equal(region.OfJohn, region.NotesOf("john"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Purge_removes_a_corrupt_bundle_whose_chunks_a_reader_has_replaced(bool isFirstReplaced) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world).Start();
        Pad(world, region, notes: 14, thenWaits: false);
        region.Fill(chunks: 2);
        Pad(world, region, notes: 7);
        Pad(world, region, notes: 70);
        CorruptFirstBundle(world["n3"]);
        var shard = Smr.Get(world["n3"].System).Client("orders.1");
        for (var after = isFirstReplaced ? 0L : 7; after < 30; after = region.Await(shard.ReadEvents(after))[^1].Sequence)
            world.RunFor(TimeSpan.FromSeconds(1));
        world.RunFor(TimeSpan.FromSeconds(1));

        region.EraseAndPurge("jane");

        Assert.Empty(region.NodesWithSecret());
        Assert.Equal(region.OfJohn, region.NotesOf("john", "n3"));
    });

    [Fact]
    public void Purge_of_an_intact_bundle_completes_if_the_previous_bundle_is_corrupt() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world).Start();
        Pad(world, region, notes: 15);
        Pad(world, region, notes: 14, thenWaits: false);
        region.Fill(chunks: 2);
        Pad(world, region, notes: 7);
        CorruptFirstBundle(world["n3"]);

        region.EraseAndPurge("jane");

        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Sole_member_that_crashes_at_any_write_of_a_purge_loses_no_other_event() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, nodes: 1).Start().Fill(chunks: 4);
        var disk = world["n1"].Disk;
        region.Erase("jane");
        for (var writes = 1; ; writes++)
        {
            var purge = region.Guests.Purge();
            for (var i = 0; i < writes; i++)
            {
                world.RunUntil(() => purge.IsCompleted || disk.Snapshots.Pending > 0, Long);
                world.RunUntil(() => disk.Snapshots.Pending == 0, Long);
            }

            if (purge.IsCompleted)
                break;
            region.Region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(3));
            Assert.Equal(region.OfJohn, region.NotesOf("john"));
        }

        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Backup_that_is_running_during_a_purge_has_all_events_of_its_cut()
    {
        using var folder = new BackupFolder();
        List<string> ofJohn = [];
        SimulatedWorld.Run(1, world =>
        {
            var region = new GuestRegion(world, "group.backup.pin-timeout = 5 min", nodes: 1).Start().Fill(chunks: 4);
            ofJohn = region.OfJohn;
            using var bytes = new HeldStream();
            var backup = region.Smr.Region("orders").Backup(bytes);
            world.RunUntil(() => bytes.IsWaiting, Long);

            region.Erase("jane");
            Assert.Contains("A running backup", Assert.Single(region.Purge().Remaining), StringComparison.Ordinal);

            bytes.Continue();
            region.Await(backup);
            File.WriteAllBytes(folder.File, bytes.ToArray());
            Assert.Empty(region.Purge().Remaining);
        });

        SimulatedWorld.Run(2, world =>
        {
            var region = new GuestRegion(world, nodes: 1, ofSystems: folder.Restore("orders")).Start();
            Assert.Equal(ofJohn, region.NotesOf("john"));
            Assert.Equal(ofJohn.Count, region.NotesOf("jane").Count);
        });
    }

    [Fact]
    public void Backup_between_the_change_of_a_chunk_and_the_next_snapshot_has_all_other_events()
    {
        using var folder = new BackupFolder();
        List<string> ofJohn = [];
        SimulatedWorld.Run(1, world =>
        {
            var region = new GuestRegion(world, nodes: 1).Start().Fill(chunks: 4);
            ofJohn = region.OfJohn;
            region.Await(region.Smr.Client("orders.1").TakeSnapshot());
            region.Erase("jane");
            var scope = new Aggregates.Regions.Purging.PurgeScope(region.Smr, "orders", CancellationToken.None);
            var lists = region.Await(Aggregates.Regions.Purging.ShardErasures.Read(scope));
            world.RunUntil(new Aggregates.Regions.Purging.FeedPurge(scope, new()).Run(lists), Long);
            region.Await(region.Smr.Region("orders").Backup(folder.File));
        });

        SimulatedWorld.Run(2, world =>
        {
            var region = new GuestRegion(world, ofSystems: folder.Restore("orders")).Start();
            Assert.Empty(region.NotesOf("jane"));
            Assert.Empty(region.Purge().Remaining);
            Assert.Empty(region.NodesWithSecret());
            Assert.All(region.Region.Nodes, node => Assert.Equal(ofJohn, region.NotesOf("john", node)));
        });
    }

    /// <summary>Writes notes of another guest, about seven to a chunk. A wait ends the bundle.</summary>
    private static void Pad(SimulatedWorld world, GuestRegion region, int notes, bool thenWaits = true)
    {
        for (var i = 0; i < notes; i++)
            region.Send("jim", new Note(new string('z', 10_000)));
        if (thenWaits)
            world.RunFor(TimeSpan.FromSeconds(2));
    }

    private static void CorruptFirstBundle(SimulatedNode node)
    {
        var rows = node.Disk.Snapshots.Rows;
        var id = rows.Keys.Single(static key => key.EndsWith("-events", StringComparison.Ordinal));
        var (number, row) = rows.Of(id).First();
        Assert.True(row.Length > 100_000, $"The record has only {row.Length} bytes.");
        rows.Set(id, number, [.. row[..^1], (byte)~row[^1]]);
    }

    /// <summary>Completes no write until the test lets it.</summary>
    private sealed class HeldStream : MemoryStream
    {
        private readonly TaskCompletionSource _mayWrite = new();

        public bool IsWaiting { get; private set; }

        public void Continue() => _mayWrite.SetResult();

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            IsWaiting = true;
            await _mayWrite.Task.ConfigureAwait(false);
            Write(buffer.Span);
        }
    }
}
