using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>Checks that a corrupt journal either returns exactly what was written or reports the corruption.</summary>
[Trait("Category", "Slow")]
public class JournalCorruptionTests
{
    private const string Database = "events.db";
    private const string Log = "events.db-wal";
    private const int Groups = 12;

    // Testing every byte would take minutes. This stride spreads the tested offsets across each page.
    private const int Stride = 23;

    [Fact]
    public void Last_commit_truncated_at_any_byte_is_discarded()
    {
        var (database, log) = Write(isClosed: false);
        var before = Write(isClosed: false, Groups - 1).Log!.Length;
        for (var length = before; length < log!.Length; length++)
            Assert.Equal(Expected(Groups - 1), Read((Database, database), (Log, log[..length])));
        Assert.Equal(Expected(Groups), Read((Database, database), (Log, log)));
    }

    [Fact]
    public void Flipped_byte_in_the_database_is_detected_or_harmless()
    {
        var (database, _) = Write(isClosed: true);
        var wrong = new List<string>();
        for (var at = 0; at < database!.Length; at += Stride)
        {
            var read = Read((Database, Flip(database, at)));
            if (read != Expected(Groups) && !read.Contains("corrupt", StringComparison.Ordinal)
                && !read.Contains("format", StringComparison.Ordinal))
                wrong.Add($"byte {at}: {read}");
        }

        Assert.Equal([], wrong);
    }

    /// <summary>
    /// Corruption of the last commit is indistinguishable from a commit torn by a power cut, which was never acknowledged.
    /// </summary>
    [Fact]
    public void Flipped_byte_in_the_write_ahead_log_is_detected_unless_it_is_in_the_last_commit()
    {
        var (database, log) = Write(isClosed: false);
        var before = Write(isClosed: false, Groups - 1).Log!.Length;
        for (var at = 0; at < log!.Length; at += Stride)
        {
            var read = Read((Database, database), (Log, Flip(log, at)));
            if (at < before)
                Assert.True(read.Contains("corrupt", StringComparison.Ordinal), $"byte {at}: {read}");
            else
                Assert.Equal(Expected(Groups - 1), read);
        }
    }

    [Fact]
    public void Write_ahead_log_without_its_database_is_detected()
    {
        var (_, log) = Write(isClosed: false);
        Assert.Contains("missing", Read((Log, log)), StringComparison.Ordinal);
        Assert.Contains("missing", Read((Database, []), (Log, log)), StringComparison.Ordinal);
    }

    private static byte[] Flip(byte[] file, int at)
    {
        byte[] flipped = [.. file];
        flipped[at] ^= 0xff;
        return flipped;
    }

    private static string Expected(int groups) =>
        string.Join(' ', Enumerable.Range(1, groups).Select(static number => $"{number}({number * 40})"));

    /// <summary>Writes and flushes events one at a time, and returns the resulting files.</summary>
    private static (byte[]? Database, byte[]? Log) Write(bool isClosed, int groups = Groups)
    {
        var disk = new SimulatedDisk();
        SqliteFiles.Mount(disk);
        using var file = JournalFile.Open(disk.PathOf(Database), true, disk, SqliteFiles.Name);
        for (var number = 1; number <= groups; number++)
        {
            file.Begin();
            file.Append([("p", new StoredEvent(number, 1, "writer", "", new StoredPayload(4, "manifest", new byte[number * 40])))]);
            file.Commit();
        }

        if (isClosed)
            file.Dispose();
        return (disk.Read(disk.PathOf(Database)), disk.Read(disk.PathOf(Log)));
    }

    /// <summary>Returns the events, or the error message if they cannot be read.</summary>
    private static string Read(params (string, byte[]?)[] files)
    {
        var disk = SimulatedDisk.With(files);
        SqliteFiles.Mount(disk);
        try
        {
            using var file = JournalFile.Open(disk.PathOf(Database), true, disk, SqliteFiles.Name);
            return string.Join(
                ' ',
                file.Read("p", 1, long.MaxValue, long.MaxValue).Select(static read => $"{read.SequenceNr}({read.Payload.Bytes.Length})"));
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or RefusedException)
        {
            // Unlike a refused event, this affects the whole file. Without the key, a replica would wait forever for its repair.
            if (failure is InvalidDataException)
                Assert.True(failure.Data.Contains("Akka.Persistence.Log.Malformed"), failure.Message);
            return failure.Message;
        }
    }
}
