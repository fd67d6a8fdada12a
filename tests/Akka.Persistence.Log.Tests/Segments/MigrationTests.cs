using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Tests.Contracts;
using Akka.Persistence.Log.Tests.Disks;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Checks the choice of a folder's format, and the migration from SQLite to segments.</summary>
[Trait("Category", "Slow")]
public sealed class MigrationTests
{
    private readonly SimulatedDisk _crashed;
    private readonly string _state;

    /// <summary>Leaves a SQLite journal of format 2 with a write-ahead log, as a killed process does.</summary>
    public MigrationTests()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open(Formats.Sqlite);
        store.Write("gone", 10, count: 3);
        store.DeleteTo("gone", 3);
        store.Write("trimmed", 1500, count: 6);
        store.DeleteTo("trimmed", 2);
        store.Begin();
        for (var i = 0; i < 6; i++)
            store.Append([($"staged {i}", Stores.Event("", 5, 700))]);
        store.Commit();
        (_crashed, _state) = (disk.AfterPowerCut(null), store.Describe());
    }

    [Fact]
    public void Existing_journal_keeps_its_format()
    {
        Assert.Equal(_state, _crashed.Describe(JournalOptions.Default));
        Assert.Equal(JournalFormat.Sqlite, FormatOf(_crashed));

        var disk = new SimulatedDisk();
        Assert.Null(FormatOf(disk));
        using (var store = disk.Open(JournalOptions.Default))
            store.Write("p", 1);
        Assert.StartsWith("p: 1;", disk.Describe(Formats.Sqlite), StringComparison.Ordinal);
        Assert.Equal(JournalFormat.Segments, FormatOf(disk));
    }

    [Fact]
    public void Migration_keeps_events_and_highest_numbers_and_leaves_no_other_file()
    {
        Assert.Equal(_state, _crashed.Describe(Formats.Migrate));

        Assert.Equal(JournalFormat.Segments, FormatOf(_crashed));
        Assert.Equal(
            [JournalFolder.DatabaseName, Stores.Manifest, "events.manifest-copy", "events.reserve"],
            _crashed.Files(_crashed.Folder).Where(static name => Path.GetExtension(name) is not (".segment" or ".summary")).Order());
        Assert.Equal(FormatMarker.ToBytes(), _crashed.Contents().Of(JournalFolder.DatabaseName));
        Assert.Equal(_state, _crashed.AfterPowerCut(null).Describe(Formats.Migrate));
    }

    [Fact]
    public void Settings_of_an_actor_system_choose_the_format_and_migrate_with_a_log_message()
    {
        using var folder = new TemporaryFolder();
        var config = $"{Configurations.Log(folder.Path)}\nakka.loglevel = INFO\nakka.persistence.log.";
        using (var node = new Node(config + "format = sqlite"))
            WriteFirstEvent(node, isAccepted: true);
        Assert.Empty(Directory.GetFiles(folder.Path, "*.segment"));

        using (var node = new Node(config + "migrate = on"))
            node.EventFilter.Info(contains: "is migrated to segments").ExpectOne(() => WriteFirstEvent(node, isAccepted: false));
        Assert.Single(Directory.GetFiles(folder.Path, "*.segment"));

        static void WriteFirstEvent(Node node, bool isAccepted)
        {
            node.Journal.Tell(new WriteMessages([new AtomicWrite(new Persistent("event", 1, "p"))], node.TestActor, 1), node.TestActor);
            Assert.Equal(isAccepted, node.ExpectMsg<IJournalResponse>() is WriteMessagesSuccessful);
        }
    }

    [Theory]
    [InlineData(Fault.PowerCut)]
    [InlineData(Fault.Error)]
    [InlineData(Fault.Full)]
    [InlineData(Fault.ShortWrite)]
    public void Fault_at_any_step_of_a_migration_leaves_all_events_in_one_format(Fault fault)
    {
        var formats = new HashSet<JournalFormat?>();
        for (var step = 1; ; step++)
        {
            var disk = _crashed.AfterPowerCut(null, step, fault);
            var failure = Record.Exception(() => disk.Open(Formats.Migrate).Dispose());
            if (disk.Steps < step)
                break;
            Assert.True(failure is null or IOException, $"step {step}: {failure}");
            List<SimulatedDisk> outcomes =
            [
                disk.AfterPowerCut(null),
                .. Enumerable.Range(0, 4).Select(seed => disk.AfterPowerCutWithNewNames(new Random((100 * step) + seed))),
                .. disk.AfterKill is { } killed ? new[] { killed, disk } : [],
            ];
            foreach (var outcome in outcomes)
            {
                formats.Add(FormatOf(outcome));
                AssertUsable(outcome);
            }
        }

        Assert.Equal([JournalFormat.Segments, JournalFormat.Sqlite], formats.Order());
    }

    [Fact]
    public void Power_cut_at_any_step_after_a_kill_that_left_the_marker_only_in_the_cache_keeps_all_events()
    {
        var killedAt = Enumerable.Range(1, 1000).First(step => FormatOf(Kill(step)) == JournalFormat.Segments);
        Assert.Equal(JournalFormat.Sqlite, FormatOf(Kill(killedAt).AfterPowerCut(null)));
        for (var step = 1; ; step++)
        {
            var disk = Kill(killedAt);
            disk.FaultAt = step;
            if (Record.Exception(() => disk.Open().Dispose()) is null)
                break;
            for (var seed = 0; seed < 16; seed++)
                Assert.Equal(_state, disk.AfterPowerCutWithNewNames(new Random(seed)).Describe());
        }

        SimulatedDisk Kill(int step)
        {
            var disk = _crashed.AfterPowerCut(null, step, Fault.Error);
            _ = Record.Exception(() => disk.Open(Formats.Migrate).Dispose());
            return disk.AfterKill!;
        }
    }

    [Fact]
    public void Migration_on_a_full_disk_removes_its_copy_and_names_the_remedy()
    {
        _crashed.Open(Formats.Sqlite).Dispose();
        _crashed.Space = _crashed.UsedBytes + 6000;

        var failure = Assert.Throws<IOException>(() => _crashed.Open(Formats.Migrate));

        Assert.Contains("It still has all events in SQLite", failure.Message, StringComparison.Ordinal);
        Assert.Empty(_crashed.Segments());
        Assert.Equal(_state, _crashed.Describe());
    }

    [Fact]
    public void Corrupt_event_stops_the_migration()
    {
        _crashed.Open(Formats.Sqlite).Dispose();
        var database = _crashed.Find(_crashed.PathOf(JournalFolder.DatabaseName))!.Visible;
        for (int at; (at = database.AsSpan().IndexOf("writer of trimmed"u8)) >= 0;)
            database[at] ^= 1;

        Assert.Throws<InvalidDataException>(() => _crashed.Open(Formats.Migrate));

        Assert.Equal(JournalFormat.Sqlite, FormatOf(_crashed));
        Assert.Empty(_crashed.Segments());
    }

    [Fact]
    public void Database_that_replaced_the_marker_is_refused_and_the_segments_are_kept()
    {
        var segments = new SimulatedDisk();
        using (var store = segments.Open())
            store.Write("p", 1);
        _crashed.Open(Formats.Sqlite).Dispose();
        var disk = segments.Contents().With(JournalFolder.DatabaseName, _crashed.Contents().Of(JournalFolder.DatabaseName));
        var before = disk.Fingerprint();

        foreach (var options in new[] { Formats.Sqlite, Formats.Migrate })
            Assert.Contains("is not the marker", Assert.Throws<IOException>(() => disk.Open(options)).Message, StringComparison.Ordinal);
        Assert.Equal(before, disk.Fingerprint());
    }

    private static JournalFormat? FormatOf(SimulatedDisk disk) => new JournalFolder(disk.Folder, disk).FindFormat();

    /// <summary>Writes to the folder without the setting, as version 1.0.0 might. A second migration must keep that write.</summary>
    private void AssertUsable(SimulatedDisk disk)
    {
        string expected;
        using (var store = disk.Open())
        {
            Assert.Equal(_state, store.Describe());
            store.Write("later", 10);
            expected = store.Describe();
        }

        Assert.True(FormatOf(disk) == JournalFormat.Segments ? disk.IsEmpty(disk.PathOf("events.db-wal")) : disk.Segments().Count == 0);
        Assert.Equal(expected, disk.AfterPowerCut(null).Describe(Formats.Migrate));
    }
}
