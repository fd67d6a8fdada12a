using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>
/// Events of many persistence ids in one flush are temporarily stored in a separate table. Checks that readers cannot observe this.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RecentEventsTests
{
    private static readonly string[] Ids = [.. Enumerable.Range(0, 6).Select(static number => $"actor {number}")];

    [Fact]
    public void Events_are_read_in_order_across_both_tables()
    {
        using var file = Open(new SimulatedDisk());
        for (var number = 1; number <= 9; number++)
            Write(file, Ids, number, bytes: number % 3 == 0 ? RecentEvents.MaxEventBytes + 1 : 10);

        Assert.All(Ids, id => Assert.Equal([2, 3, 4, 5, 6], NumbersOf(file.Read(id, 2, 8, maxCount: 5))));
        Assert.All(Ids, id => Assert.Equal([7, 8], NumbersOf(file.Read(id, 7, 8, maxCount: 5))));
        Assert.Throws<RefusedException>(() => Write(file, Ids, 8));
    }

    [Fact]
    public void Deleted_events_are_removed_from_both_tables()
    {
        var disk = new SimulatedDisk();
        using (var file = Open(disk))
        {
            Write(file, Ids, 1);
            foreach (var id in Ids)
                Delete(file, id, 1);
        }

        Assert.Equal("0", Query(disk, "SELECT (SELECT count(*) FROM events) + (SELECT count(*) FROM recent)"));
    }

    [Theory]
    [InlineData(300, 1)]
    [InlineData(200, 3)]
    public void Recent_events_move_to_the_main_table_above_the_id_or_byte_limit(int ids, int flushes)
    {
        var disk = new SimulatedDisk();
        using (var file = Open(disk))
        {
            for (var number = 1; number <= flushes; number++)
                Write(file, Enumerable.Range(0, ids).Select(static id => $"{id}"), number, bytes: 2000);
        }

        Assert.Equal(("0", $"{ids * flushes}"), (Query(disk, "SELECT count(*) FROM recent"), Query(disk, "SELECT count(*) FROM events")));
    }

    [Theory]
    [InlineData(3, "1")]
    [InlineData(6, "2")]
    public void Crash_leaves_format_2_only_after_a_flush_of_many_ids_and_reopening_reverts_it(int ids, string format)
    {
        var disk = new SimulatedDisk();
        using (var file = Open(disk))
        {
            Write(file, Ids[..ids], 1);
            Write(file, Ids[..ids], 2);
        }

        Assert.Equal(format, Query(disk, "PRAGMA user_version"));
        Open(disk).Dispose();
        Assert.Equal("1", Query(disk, "PRAGMA user_version"));
    }

    [Fact]
    public async Task Clean_shutdown_leaves_format_1()
    {
        var disk = new SimulatedDisk();
        var file = Open(disk);
        Write(file, Ids, 1);
        var log = new EventLog(() => file);
        Assert.Single(await log.Read(Ids[^1], 1, 1, 1));

        Assert.True(log.Stop(TimeSpan.FromSeconds(30)));

        Assert.Equal(("1", "6"), (Query(disk, "PRAGMA user_version"), Query(disk, "SELECT count(*) FROM events")));
    }

    [Theory]
    [InlineData(Fault.PowerCut)]
    [InlineData(Fault.Error)]
    [InlineData(Fault.Full)]
    public void Flushed_events_survive_a_fault_at_any_step(Fault fault)
    {
        for (var step = 1; ; step++)
        {
            var disk = new SimulatedDisk { FaultAt = step, Fault = fault };
            var flushed = WriteUntilItFails(disk);
            if (disk.Steps < step)
                break;

            using var file = Open(disk.AfterPowerCut(step % 2 == 0 ? null : new Random(step)));
            var highest = (int)file.HighestOf(Ids[^1]);
            Assert.InRange(highest, flushed, flushed + 1);
            Assert.All(Ids[..^1], id => Assert.Equal(Enumerable.Range(1, highest), NumbersOf(file.Read(id, 1, 9, 9))));
        }
    }

    /// <summary>Covers all three triggers that move events to the main table: deleting, opening and closing.</summary>
    private static int WriteUntilItFails(SimulatedDisk disk)
    {
        var flushed = 0;
        try
        {
            using (var crashing = Open(disk))
            {
                Write(crashing, Ids, 1);
                flushed++;
                Delete(crashing, Ids[^1], 1);
                Write(crashing, Ids, 2);
                flushed++;
            }

            using var ending = Open(disk);
            Write(ending, Ids, 3);
            flushed++;
            ending.PrepareForClose();
        }
        catch (Exception failure) when (failure is IOException || disk.IsDead)
        {
            // The outcome of the pending write is unknown.
        }

        return flushed;
    }

    private static JournalFile Open(SimulatedDisk disk)
    {
        SqliteFiles.Mount(disk);
        return JournalFile.Open(disk.PathOf("events.db"), isChecked: true, disk, SqliteFiles.Name);
    }

    private static string? Query(SimulatedDisk disk, string sql)
    {
        using var database = Database.Open(disk.PathOf("events.db"), SqliteFiles.Name);
        database.Run("PRAGMA locking_mode = EXCLUSIVE");
        return database.Run(sql);
    }

    private static void Write(JournalFile file, IEnumerable<string> ids, long number, int bytes = 500)
    {
        file.Begin();
        foreach (var id in ids)
            file.Append([(id, new StoredEvent(number, 1, "writer", "", new StoredPayload(4, "", new byte[bytes])))]);
        file.Commit();
    }

    private static void Delete(JournalFile file, string id, long to)
    {
        file.Begin();
        file.Delete(id, to);
        file.Sweep(id);
        file.Commit();
    }

    private static IEnumerable<int> NumbersOf(List<StoredEvent> events) => events.Select(static read => (int)read.SequenceNr);
}
