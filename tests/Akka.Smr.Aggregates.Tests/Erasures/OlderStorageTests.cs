using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Erasures.GuestRegion;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Starts a region on a copy of its storage from before a purge, as after the restore of a database or of all folders.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
[Hazard(108)]
public sealed class OlderStorageTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly BackupFolder _folder = new();

    public enum Staging
    {
        Founded,
        Restored,
        Cloned,
    }

    private string Directory => $"group.backup.directory = \"{_folder.Path}\"";

    private string Unreadable => Path.Combine(_folder.Path, "orders.erased-unreadable");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Purged_aggregates_are_erased_before_the_first_answer_and_leave_the_files() => Run(world =>
    {
        var region = new GuestRegion(world, Directory).Start().Fill(chunks: 2);
        region.Send("ended", new Note(Secret));
        region.Send("ended", new Leave());
        region.Send("reminded", new Remind(Secret));
        var restore = Copy(world, region);
        region.Erase("ended");
        region.Erase("reminded");
        region.EraseAndPurge("jane");

        restore();

        Assert.Equal("", FirstAnswer(world, region, "jane"));
        Assert.Empty(region.NotesOf("jane"));
        region.Send("jane", new Note("another Jane"));
        world.RunFor(Minute);
        Assert.Empty(region.NodesWithSecret());
        Assert.Equal(region.OfJohn, region.NotesOf("john"));
        region.Region.RestartAll();
        Assert.Equal("another Jane", FirstAnswer(world, region, "jane"));
    });

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "")]
    [InlineData(true, RecordedRegion.Hold)]
    public void Aggregate_that_a_clone_may_have_purged_is_neither_served_nor_erased_until_an_operator_decides(bool erases, string hold) =>
        Run(world =>
        {
            var region = Start(world, ofSystems: hold);
            var restore = Copy(world, region);
            region.Region.RestartAll();
            FirstAnswer(world, region, "jane");
            region.EraseAndPurge("jane");
            var records = Assert.Single(RecordFiles());

            restore();
            Assert.Equal("", FirstAnswer(world, region, "john"));
            region.Send("john", new Note("Hello"));
            world.RunFor(TimeSpan.FromSeconds(1));
            region.Region.RestartAll();
            Assert.Equal("Hello", FirstAnswer(world, region, "john"));

            var refusal = region.Await(region.Guests.Query<string>("jane", new GetLastNote()));
            Assert.Equal(SmrOutcome.Rejected, refusal.Outcome);
            Assert.Contains(Path.GetFileName(records), refusal.Detail, StringComparison.Ordinal);
            var confirmation = Assert.Single(Warning()!.Split(' '), static word => word.Contains("erase-again", StringComparison.Ordinal));
            Assert.Contains(confirmation, Assert.Single(region.Purge().Remaining), StringComparison.Ordinal);
            if (erases)
                File.WriteAllText(Path.Combine(_folder.Path, confirmation), "");
            else
                File.Delete(records);

            Assert.Equal(erases ? "" : Secret, FirstAnswer(world, region, "jane"));
            world.RunFor(Minute);
            Assert.Equal(erases ? [] : ["n1"], region.NodesWithSecret());
            Assert.Null(Warning());

            string? Warning() => region.Region.StatusOf(0, "n1").PackageWarning;
        });

    [Theory]
    [InlineData(Staging.Founded)]
    [InlineData(Staging.Restored)]
    [InlineData(Staging.Cloned)]
    public void Aggregate_stays_although_another_cluster_has_purged_its_id_in_the_same_directory(Staging staging)
    {
        List<DiskRows> early = [];
        List<DiskRows> late = [];
        Run(world =>
        {
            var production = Start(world);
            production.Await(production.Smr.Region("orders").Backup(_folder.File));
            early = RowsOf(world, production);
            world.RunFor(2 * Minute);

            // Only a clone needs this event to be told apart.
            if (staging == Staging.Cloned)
                production.Send("john", new Note("Hello"));
            late = RowsOf(world, production);
        });
        File.Delete(Path.Combine(_folder.Path, "orders.region.founded"));
        var restore = staging == Staging.Restored ? _folder.Restore("orders") : "";
        RunFrom(Minute, staging == Staging.Cloned ? early : [], restore, static (_, region) =>
        {
            region.Send("jane", new Note("a test"));
            region.EraseAndPurge("jane");
        });

        RunFrom(3 * Minute, late, "", static (world, production) =>
        {
            Assert.Equal(Secret, FirstAnswer(world, production, "jane"));
            production.EraseAndPurge("john");
            production.Region.RestartAll();
            Assert.Equal(Secret, FirstAnswer(world, production, "jane"));
        });
    }

    [Fact]
    public void Clone_keeps_an_aggregate_that_its_source_purges_later()
    {
        List<DiskRows> rows = [];
        Run(world =>
        {
            var production = Start(world);
            rows = RowsOf(world, production);
            world.RunFor(2 * Minute);
            production.EraseAndPurge("jane");
        });
        var records = Assert.Single(RecordFiles());
        File.Move(records, _folder.File);
        RunFrom(Minute, rows, "", (world, clone) => rows = RowsOf(world, clone));
        File.Move(_folder.File, records);

        RunFrom(3 * Minute, rows, "", static (world, clone) => Assert.Equal(Secret, FirstAnswer(world, clone, "jane")));
    }

    [Fact]
    public void Copy_from_between_the_erasure_and_its_purge_is_purged_again_and_keeps_the_reused_id() => Run(world =>
    {
        var region = Start(world);
        region.Erase("jane");
        region.Send("jane", new Note("another Jane"));
        var restore = Copy(world, region);
        Assert.Empty(region.Purge().Remaining);

        restore();

        world.RunFor(Minute);
        Assert.Empty(region.NodesWithSecret());
        Assert.Equal("another Jane", region.LastNoteOf("jane"));
    });

    [Fact]
    public void Unreadable_records_delay_no_start_and_later_spare_an_id_that_was_used_again() => Run(world =>
    {
        var region = Start(world);
        var restore = Copy(world, region);
        region.Send("joan", new Note(Secret));
        region.Erase("joan");
        region.EraseAndPurge("jane");
        File.WriteAllText(Unreadable, "not JSON");

        restore();

        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));
        Assert.Contains("cannot tell whether purged aggregates", Warning(), StringComparison.Ordinal);
        region.Send("joan", new Note("another Joan"));
        region.Region.RestartAll();
        FirstAnswer(world, region, "jane");
        File.Delete(Unreadable);
        world.RunFor(Minute);

        Assert.Equal("", region.LastNoteOf("jane"));
        Assert.Equal("another Joan", region.LastNoteOf("joan"));
        Assert.Empty(region.NodesWithSecret());
        Assert.Null(Warning());

        string? Warning() => region.Region.StatusOf(0, "n1").PackageWarning;
    });

    [Fact]
    public void Purge_erases_the_aggregates_whose_records_no_start_has_seen() => Run(world =>
    {
        var region = Start(world);
        var restore = Copy(world, region);
        region.EraseAndPurge("jane");
        var records = Assert.Single(RecordFiles());
        File.Move(records, _folder.File);
        restore();
        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));
        File.Move(_folder.File, records);

        region.EraseAndPurge("john");

        Assert.Equal("", region.LastNoteOf("jane"));
        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Aggregate_that_restore_purged_has_brought_back_stays_after_the_setting_is_removed() => Run(world =>
    {
        var region = Start(world);
        var restore = Copy(world, region);
        region.EraseAndPurge("jane");
        world["n1"].Reconfigure("akka.smr.regions.orders.restore-purged = on");

        restore();
        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));
        world.RunFor(TimeSpan.FromSeconds(5));
        world["n1"].Reconfigure("akka.smr.regions.orders.restore-purged = off");
        region.Region.RestartAll();

        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));
    });

    [Fact]
    public void Aggregate_that_a_restore_has_brought_back_under_the_hold_stays_at_the_next_start() => Run(world =>
    {
        var region = Start(world, ofSystems: RecordedRegion.Hold);
        region.Await(region.Smr.Region("orders").Backup(_folder.File));
        region.EraseAndPurge("jane");
        region.Region.Kill("n1");
        world["n1"].Reconfigure($"{_folder.Restore("orders")}\nakka.smr.regions.orders.restore-purged = on");
        region.Region.Start("n1", wiped: true);
        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));

        world["n1"].Reconfigure("akka.smr.regions.orders.restore-purged = off");
        region.Region.RestartAll();

        Assert.Equal(Secret, FirstAnswer(world, region, "jane"));
    });

    [Fact]
    public void Reused_id_stays_if_the_retention_has_trimmed_its_erasure_and_its_first_event() => Run(world =>
    {
        var region = Start(world, "group.feed.max-events = 1", RecordedRegion.Hold);
        region.EraseAndPurge("jane");
        region.Send("jane", new Note("another Jane"));
        for (var i = 0; i < 10; i++)
            region.Send("john", new Note(new string('y', 20_000)));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.InRange(region.Await(region.Smr.Client("orders.1").ProbeFeed()).First, 4, 13);

        region.Region.RestartAll();

        Assert.Equal("another Jane", FirstAnswer(world, region, "jane"));
    });

    [Fact]
    public void Late_repetition_spares_an_aggregate_that_was_created_after_the_search() => Run(world =>
    {
        var region = Start(world);
        var seen = new SeenLog(1, region.Await(region.Smr.Client("orders.1").Query<Holdings>(new GetHoldings())).Index);
        region.Send("joan", new Note("another Joan"));

        Assert.False(Repeat("joan", seen));
        Assert.False(Repeat("jane", seen with { Shard = 2 }));
        Assert.True(Repeat("jane", seen));
        Assert.Equal("another Joan", region.LastNoteOf("joan"));

        bool Repeat(string id, SeenLog log) =>
            region.Await(EraseCall.Send(region.Smr, "orders", id, new EraseAggregate { IsRepeated = true, Seen = log }, default));
    });

    private static void Run(Action<SimulatedWorld> test) => SimulatedWorld.Run(1, test);

    private static IEnumerable<DiskFile> FilesOf(SimulatedWorld world, GuestRegion region) =>
        region.Region.Nodes.SelectMany(node => new[] { world[node].Disk.Journal, world[node].Disk.Snapshots });

    private static List<DiskRows> RowsOf(SimulatedWorld world, GuestRegion region)
    {
        world.RunFor(TimeSpan.FromSeconds(2));
        return [.. FilesOf(world, region).Select(static file => file.Rows.Copy())];
    }

    private static void Load(SimulatedWorld world, GuestRegion region, List<DiskRows> copies)
    {
        foreach (var (file, rows) in FilesOf(world, region).Zip(copies))
        {
            file.Wipe();
            file.Rows = rows;
        }
    }

    /// <summary>Copies the disks of all nodes. The returned call restarts the nodes on those copies.</summary>
    private static Action Copy(SimulatedWorld world, GuestRegion region)
    {
        var copies = RowsOf(world, region);
        return () =>
        {
            foreach (var node in region.Region.Nodes)
                region.Region.Kill(node);
            Load(world, region, copies);
            foreach (var node in region.Region.Nodes)
                region.Region.Start(node);
        };
    }

    private static string FirstAnswer(SimulatedWorld world, GuestRegion region, string id)
    {
        for (var end = world.Now + Long; world.Now < end;)
        {
            if (region.Await(region.Guests.Query<string>(id, new GetLastNote())) is { IsDone: true } answer)
                return answer.Value!;
        }

        throw new TimeoutException("The region does not serve.");
    }

    private string[] RecordFiles() => System.IO.Directory.GetFiles(_folder.Path, "orders.erased-*");

    /// <summary>Starts a cluster in a world of its own, so that its time can overlap with that of another.</summary>
    private void RunFrom(TimeSpan time, List<DiskRows> copies, string ofSystems, Action<SimulatedWorld, GuestRegion> test) => Run(world =>
    {
        world.RunFor(time);
        var region = new GuestRegion(world, Directory, nodes: 1, ofSystems);
        Load(world, region, copies);
        test(world, region.Start());
    });

    private GuestRegion Start(SimulatedWorld world, string more = "", string ofSystems = "")
    {
        var region = new GuestRegion(world, $"{Directory}\n{more}", nodes: 1, ofSystems).Start();
        region.Send("jane", new Note(Secret));
        return region;
    }
}
