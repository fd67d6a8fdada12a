using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// A staging table that stores small events in arrival order while many persistence ids write concurrently. In the main table, each event
/// would cost one to three pages per flush. Here they share a page, and are moved to the main table in bulk.
/// <para>A file has format 2 exactly while it has this table, so that no version overlooks events. All changes are part of the caller's
/// transaction.</para>
/// </summary>
internal sealed class RecentEvents
{
    /// <summary>The format of a file that has this table.</summary>
    public const int Format = 2;

    /// <summary>Larger events fill their pages anyway, and are not worth writing twice.</summary>
    public const int MaxEventBytes = 2048;

    // Writers wait while events are moved. With these limits that takes a few milliseconds.
    private const int MaxBytes = 1 << 20;
    private const int MaxStreams = 256;
    private const int RowOverheadBytes = 80;

    private const string Move = $"INSERT INTO events ({JournalFile.Columns}) SELECT {JournalFile.Columns} FROM recent ORDER BY key";

    private readonly Database _database;
    private readonly Statement _add;
    private readonly HashSet<StreamMetadata> _streams = [];
    private long _bytes;

    /// <summary>Creates the table.</summary>
    public RecentEvents(Database database)
    {
        _database = database;
        database.Run($"CREATE TABLE recent (key INTEGER NOT NULL, {JournalFile.NonKeyColumnDefinitions}) STRICT");
        database.Run($"PRAGMA user_version = {Format}");
        _add = database.Prepare($"INSERT INTO recent ({JournalFile.Columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
        ReadBoth = database.Prepare($"""
            SELECT {JournalFile.Columns} FROM events WHERE key BETWEEN ?1 AND ?2 UNION ALL
            SELECT {JournalFile.Columns} FROM recent WHERE key BETWEEN ?1 AND ?2 ORDER BY key LIMIT ?3
            """);
    }

    /// <summary>The statement that reads a limited number of events in a key range from both tables.</summary>
    public Statement ReadBoth { get; }

    public bool IsEmpty => _streams.Count == 0;

    public bool IsFull => _bytes >= MaxBytes || _streams.Count >= MaxStreams;

    /// <summary>Moves all events to the main table and drops this one, leaving a file of format 1. Runs in its own transaction.</summary>
    public static void MergeAndDrop(Database database)
    {
        database.Run("BEGIN IMMEDIATE");
        database.Run(Move);
        database.Run("DROP TABLE recent");
        database.Run($"PRAGMA user_version = {JournalFile.Format}");
        database.Run("COMMIT");
    }

    public bool Has(StreamMetadata stream) => _streams.Contains(stream);

    /// <summary>Accounts for an event and returns the statement that inserts it.</summary>
    public Statement PrepareInsert(StreamMetadata stream, int bytes)
    {
        _streams.Add(stream);
        _bytes += RowOverheadBytes + bytes;
        return _add;
    }

    /// <summary>Moves all events to the main table.</summary>
    public void Merge()
    {
        _database.Run(Move);
        _database.Run("DELETE FROM recent");
        _streams.Clear();
        _bytes = 0;
    }
}
