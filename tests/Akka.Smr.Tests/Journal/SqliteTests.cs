using System.Runtime.Serialization;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sqlite;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests recovery from a real database, including data loss that the database itself does not report.</summary>
[Trait("Category", "Slow")]
public sealed class SqliteTests : JournalTest
{
    private const string Records = "persistence_id LIKE 'smr:bank:n1:%'";

    private readonly DirectoryInfo _folder;

    public SqliteTests()
        : this(Directory.CreateTempSubdirectory("smr-journal-"))
    {
    }

    private SqliteTests(DirectoryInfo folder)
        : base($$"""
            akka.persistence {
              journal.plugin = akka.persistence.journal.sql
              journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder.FullName}}/journal.db", replay-filter.mode = fail }
              snapshot-store.plugin = akka.persistence.snapshot-store.sql
              snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder.FullName}}/snapshots.db" }
            }
            """)
    {
        _folder = folder;
        Akka.Persistence.Sql.SqlPersistence.Get(Sys);
    }

    [Fact]
    public void Written_records_are_recovered()
    {
        WriteFive();
        var recovered = StartAndRecover().Recovered;
        Assert.Equal(5, recovered.Records);
        Assert.Equal([1, 2, 3, 4], recovered.State!.Entries.Select(e => e.Index.Value));
        Assert.All(recovered.State.Entries, entry => Assert.True(entry.IsSound));
    }

    [Theory]
    [InlineData("DELETE FROM journal WHERE {0} AND sequence_number = 3", "records in between are missing")]
    [InlineData("DELETE FROM journal WHERE {0} AND sequence_number = 1", "the first ones are missing")]
    [InlineData("DELETE FROM journal WHERE {0} AND sequence_number < 3", "the first ones are missing")]
    [InlineData("DELETE FROM journal WHERE {0} AND sequence_number = 5", "record 5 had been acknowledged")]
    [InlineData("DELETE FROM journal WHERE {0}", "record 5 had been acknowledged")]
    [InlineData(
        "UPDATE journal SET message = substr(message, 1, length(message) - 1) WHERE {0} AND sequence_number = 4",
        "after record 3 can't be read")]
    [InlineData("UPDATE journal SET message = zeroblob(100) WHERE {0} AND sequence_number = 4", "after record 3 can't be read")]
    [InlineData(
        "UPDATE journal SET message = (SELECT message FROM journal WHERE {0} AND sequence_number = 3) WHERE {0} AND sequence_number = 4",
        "two writers")]
    [InlineData(
        "DELETE FROM journal WHERE NOT ({0}); INSERT INTO journal (deleted, persistence_id, sequence_number, created, message, identifier, "
        + "manifest, writer_uuid) " +
        "SELECT 0, 'smr:bank:n1', 1, 0, message, identifier, manifest, writer_uuid FROM journal WHERE {0} AND sequence_number = 1",
            "not a storage id")]
    [Hazard(44)]
    [Hazard("44a")]
    public void Corruption_is_detected_and_reported(string damage, string expectedText)
    {
        WriteFive();
        Execute("journal.db", string.Format(System.Globalization.CultureInfo.InvariantCulture, damage, Records));

        var journal = StartJournal();

        var detail = ExpectMsg<JournalCorrupt>().Detail;
        Assert.Contains(expectedText, detail, StringComparison.Ordinal);
        Assert.Contains("add it again", detail, StringComparison.Ordinal);
        ExpectStopped(journal);
    }

    [Theory]
    [InlineData("UPDATE journal SET identifier = 4242 WHERE {0} AND sequence_number = 4", "4242")]
    [InlineData("UPDATE journal SET identifier = 4100, manifest = 'J9' WHERE {0} AND sequence_number = 4", "J9")]
    [InlineData("UPDATE journal SET manifest = 'No.Such, Assembly' WHERE {0} AND sequence_number = 4", "No.Such")]
    [InlineData(
        "UPDATE journal SET message = CAST(x'736D7203' || substr(message, 5) AS BLOB) WHERE {0} AND sequence_number = 4", "newer version")]
    [Hazard(62)]
    public void Record_readable_by_another_configuration_or_version_is_not_reported_as_corrupt(string change, string expectedText)
    {
        WriteFive();
        Execute("journal.db", string.Format(System.Globalization.CultureInfo.InvariantCulture, change, Records));

        var journal = StartJournal();

        var detail = ExpectMsg<JournalFailed>().Detail;
        Assert.Contains(expectedText, detail, StringComparison.Ordinal);
        Assert.Contains("Keep it", detail, StringComparison.Ordinal);
        ExpectStopped(journal);
    }

    [Fact]
    [Hazard("44a")]
    public void Corrupt_high_water_mark_is_reported_as_corruption()
    {
        WriteFive();
        Execute("snapshots.db", "UPDATE snapshot SET snapshot = zeroblob(30)");
        StartJournal();
        ExpectMsg<JournalCorrupt>();
    }

    [Fact]
    [Hazard(32)]
    public void Wiped_journal_gets_a_new_storage_id()
    {
        var storage = WriteFive();
        Execute("journal.db", "DELETE FROM journal");

        var recovered = StartAndRecover().Recovered;

        Assert.NotEqual(storage, recovered.Storage);
        Assert.Null(recovered.State);
    }

    [Fact]
    [Hazard(50)]
    public void Journal_copied_from_another_member_is_refused()
    {
        WriteFive();
        Execute("journal.db", "UPDATE journal SET persistence_id = replace(persistence_id, ':n1', ':n2')");
        Settings = Settings with { NodeName = "n2" };

        StartJournal();

        Assert.Contains("belongs to member", ExpectMsg<JournalCorrupt>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(50)]
    public void One_of_two_concurrent_writers_fails()
    {
        WriteFive();
        var (first, _) = StartAndRecover();
        var (second, _) = StartAndRecover();
        Write(second, Record(6, EntryAt(5)));

        Tell(first, new WriteRecord(Group, Record(6, EntryAt(5, term: 2))));

        ExpectMsg<JournalFailed>();
        Write(second, Record(7, EntryAt(6)));
    }

    [UnixFact]
    public void Write_without_a_write_ahead_log_fails_if_the_folder_cannot_be_flushed()
    {
        var (journal, _) = StartAndRecover();
        DurablePlugins.Of(Sys).FlushFolder = static folder => throw new IOException(folder);

        Tell(journal, new WriteRecord(Group, First()));
        Assert.Contains(_folder.Name, ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);

        DurablePlugins.Of(Sys).SnapshotStore("").Tell(new SaveSnapshot(new SnapshotMetadata("id", 1, DateTime.UnixEpoch), "a"), TestActor);
        Assert.IsType<IOException>(ExpectMsg<SaveSnapshotFailure>().Cause);

        // The record is in the database, but a recovery must not rely on it yet.
        StartJournal();
        Assert.Contains(_folder.Name, ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
    }

    // The database plugin's own actors may also log why an event could not be read.
    protected override bool IsExpected(Error error) =>
        error.LogSource.Contains("/akka.persistence.journal.sql", StringComparison.Ordinal)
            && error.Cause?.GetBaseException() is SerializationException;

    protected override void AfterAll()
    {
        base.AfterAll();
        _folder.Delete(recursive: true);
    }

    private Raft.Membership.StorageId WriteFive()
    {
        var (journal, recovered) = StartAndRecover();
        Write(journal, First());
        for (var number = 2; number <= 5; number++)
            Write(journal, Record(number, EntryAt(number - 1)));
        StopJournal(journal);

        // A stopping journal saves a mark without waiting. The next incarnation waits for a mark that covers all records.
        var (again, _) = StartAndRecover();
        StopJournal(again);
        return recovered.Storage;
    }

    private void Execute(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(_folder.FullName, file)};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        Assert.NotEqual(0, command.ExecuteNonQuery());
    }

    private sealed class UnixFactAttribute : FactAttribute
    {
        public UnixFactAttribute() => Skip = OperatingSystem.IsWindows() ? "Windows does not flush folders." : null;
    }
}
