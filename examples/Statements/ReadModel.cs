using Akka.Persistence.Query;
using Microsoft.Data.Sqlite;

namespace Statements;

/// <summary>
/// Account statements in SQLite, for queries that the till cannot answer. The feed offset is stored in the same transaction as the
/// statement lines, so each event is counted exactly once, even if this process is killed.
/// </summary>
public sealed class ReadModel : IDisposable
{
    private readonly SqliteConnection _database;

    /// <summary>Opens or creates the database file.</summary>
    public ReadModel(string file)
    {
        _database = new SqliteConnection($"Data Source={file}");
        _database.Open();
        Execute(null, "PRAGMA journal_mode = WAL");
        Execute(null, "CREATE TABLE IF NOT EXISTS lines (account TEXT, cents INTEGER, at TEXT)");
        Execute(null, "CREATE TABLE IF NOT EXISTS place (one INTEGER PRIMARY KEY CHECK (one = 1), sequence INTEGER)");
        Execute(null, "INSERT OR IGNORE INTO place VALUES (1, 0)");
    }

    /// <summary>The offset of the last processed event.</summary>
    public Offset Place => Offset.Sequence((long)Execute(null, "SELECT sequence FROM place")!);

    /// <summary>Applies an event.</summary>
    public void Take(EventEnvelope happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        var at = new DateTime(happened.Timestamp, DateTimeKind.Utc);
        using var transaction = _database.BeginTransaction();
        if (happened.Event is MoneyMoved moved)
        {
            Execute(transaction, "INSERT INTO lines VALUES ($1, $2, $3)", moved.From, -moved.Cents, at);
            Execute(transaction, "INSERT INTO lines VALUES ($1, $2, $3)", moved.To, moved.Cents, at);
        }

        Execute(transaction, "UPDATE place SET sequence = $1", happened.SequenceNr);
        transaction.Commit();
    }

    /// <summary>Returns the number of statement lines and their total for each account.</summary>
    public IEnumerable<(string Account, long Lines, long Cents)> Sums()
    {
        using var command = _database.CreateCommand();
        command.CommandText = "SELECT account, COUNT(*), SUM(cents) FROM lines GROUP BY account ORDER BY account";
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return (rows.GetString(0), rows.GetInt64(1), rows.GetInt64(2));
    }

    /// <inheritdoc />
    public void Dispose() => _database.Dispose();

    private object? Execute(SqliteTransaction? transaction, string sql, params object[] values)
    {
        using var command = _database.CreateCommand();
        (command.Transaction, command.CommandText) = (transaction, sql);
        for (var i = 0; i < values.Length; i++)
            command.Parameters.AddWithValue($"${i + 1}", values[i]);
        return command.ExecuteScalar();
    }
}
