using Akka.Smr.Cli.Http;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>A killed node whose journal is a SQLite database.</summary>
public sealed class CrashedSqliteNode() : CrashedNode("sqlite");

/// <summary>Tests the commands on a folder in the SQLite format, including its migration.</summary>
public sealed class SqliteFolderTests(CrashedSqliteNode node) : DataFolderTests(node), IClassFixture<CrashedSqliteNode>
{
    private readonly Tool _smr = new();

    [Fact]
    public async Task Verify_finds_a_corrupt_write_ahead_log()
    {
        var copy = Copy("write-ahead log bit");
        Flip(Path.Combine(copy, "events.db-wal"), static _ => 100);
        await ExpectFinding(copy, "write-ahead log is invalid");
    }

    [Fact]
    public async Task Corrupt_event_is_found_and_is_not_migrated()
    {
        var copy = Copy("journal bit");

        // A checkpoint moves the write-ahead log into the database, whose pages have no checksums of their own.
        Checkpoint(Path.Combine(copy, "events.db"));
        var journal = await File.ReadAllBytesAsync(Path.Combine(copy, "events.db"));
        for (int at; (at = journal.AsSpan().IndexOf("123456"u8)) >= 0;)
            journal[at] ^= 1;
        await File.WriteAllBytesAsync(Path.Combine(copy, "events.db"), journal);

        await ExpectFinding(copy, "has a wrong checksum");
        (await _smr.Run("migrate-journal --yes", copy)).Expect(ExitCode.Unhealthy, "has a wrong checksum");
        Assert.Empty(Directory.GetFiles(copy, "*.segment"));
    }

    [Fact]
    public async Task Migration_needs_a_stopped_node_a_journal_and_a_confirmation()
    {
        var copy = Copy("unconfirmed");
        var before = Fingerprint(copy);

        Node.MigrationWhileRunning.Expect(ExitCode.Refused, "is in use");
        (await _smr.Run("migrate-journal", copy)).Expect(ExitCode.NotConfirmed, "cannot be undone");
        (await _smr.Run("migrate-journal --yes", Path.Combine(copy, "snapshots"))).Expect(ExitCode.Refused, "has no file events.db");
        (await _smr.Run("migrate-journal --yes", Path.Combine(copy, "nothing"))).Expect(ExitCode.Refused, "is not a folder");
        Assert.Equal(before, Fingerprint(copy));
    }

    [Fact]
    public async Task Interrupted_migration_leaves_the_journal_in_SQLite()
    {
        var copy = Copy("interrupted");
        var outcome = await _smr.Run(["migrate-journal", "--yes", copy], new StringWriter(), new CancellationToken(canceled: true));

        outcome.Expect(ExitCode.Interrupted, "still has all events in SQLite");
        Assert.Equal("sqlite", (await _smr.Json("inspect", copy)).Text("journal_format"));
    }

    [Fact]
    public async Task Migrated_folder_has_the_same_content()
    {
        var copy = Copy("migrated");
        var before = await Content(copy);

        (await _smr.Run("migrate-journal --yes", copy)).Expect(ExitCode.Success, "is migrated");

        Assert.Equal("segments", (await _smr.Json("inspect", copy)).Text("journal_format"));
        Assert.Equal(before, await Content(copy));
        (await _smr.Run("migrate-journal", copy)).Expect(ExitCode.Success, "uses segments already");
    }

    private static void Checkpoint(string file)
    {
        SQLitePCL.Batteries_V2.Init();
        Assert.Equal(0, SQLitePCL.raw.sqlite3_open(file, out var connection));
        using (connection)
            Assert.Equal(0, SQLitePCL.raw.sqlite3_exec(connection, "PRAGMA wal_checkpoint(TRUNCATE)"));
    }

    private async Task<string> Content(string folder) =>
        $"{(await _smr.Json("inspect", folder))["replicas"]} {await _smr.Json("entries --group accounts", folder)} "
        + $"{await _smr.Json("verify", folder)}";
}
