using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// A table in which small events stand in the order of their coming, while many persistence ids write at once. In its place among those of its
/// id each would cost a page or three with every flush; here they share one, and are moved to their places many at a time.
/// <para>
/// A file has the format 2 exactly while it has this table, so that no version overlooks events. All changes are part of the caller's transaction.
/// </para>
/// </summary>
internal sealed class RecentEvents
{
    /// <summary>That of a file with this table.</summary>
    public const int Format = 2;

    /// <summary>Larger events fill their pages by themselves, and are not worth being written twice.</summary>
    public const int MaxEventBytes = 2048;

    // Whoever writes waits while they are moved: for some milliseconds, with these.
    private const int MaxBytes = 1 << 20;
    private const int MaxSeries = 256;
    private const int BytesOfRow = 80;

    private const string Move = $"INSERT INTO events ({JournalFile.Columns}) SELECT {JournalFile.Columns} FROM recent ORDER BY key";

    private readonly Database _database;
    private readonly Statement _add;
    private readonly HashSet<StreamMetadata> _series = [];
    private long _bytes;

    /// <summary>Makes the table.</summary>
    public RecentEvents(Database database)
    {
        _database = database;
        database.Run($"CREATE TABLE recent (key INTEGER NOT NULL, {JournalFile.ColumnsBesideKey}) STRICT");
        database.Run($"PRAGMA user_version = {Format}");
        _add = database.Prepare($"INSERT INTO recent ({JournalFile.Columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
        ReadBoth = database.Prepare($"""
            SELECT {JournalFile.Columns} FROM events WHERE key BETWEEN ?1 AND ?2 UNION ALL
            SELECT {JournalFile.Columns} FROM recent WHERE key BETWEEN ?1 AND ?2 ORDER BY key LIMIT ?3
            """);
    }

    /// <summary>Reads so many events from one key to another, wherever they stand.</summary>
    public Statement ReadBoth { get; }

    public bool IsEmpty => _series.Count == 0;

    public bool IsFull => _bytes >= MaxBytes || _series.Count >= MaxSeries;

    /// <summary>Moves all to their places, and leaves a file of format 1; in a transaction of its own.</summary>
    public static void Dissolve(Database database)
    {
        database.Run("BEGIN IMMEDIATE");
        database.Run(Move);
        database.Run("DROP TABLE recent");
        database.Run($"PRAGMA user_version = {JournalFile.Format}");
        database.Run("COMMIT");
    }

    public bool Has(StreamMetadata series) => _series.Contains(series);

    /// <summary>Counts an event, and gives the statement that adds it.</summary>
    public Statement Admit(StreamMetadata series, int bytes)
    {
        _series.Add(series);
        _bytes += BytesOfRow + bytes;
        return _add;
    }

    /// <summary>Moves all to their places.</summary>
    public void Settle()
    {
        _database.Run(Move);
        _database.Run("DELETE FROM recent");
        _series.Clear();
        _bytes = 0;
    }
}
