using System.Data.Common;
using Akka.Smr;
using Akka.Smr.Projections;
using Microsoft.Data.Sqlite;

namespace Statements;

/// <summary>
/// Account statements in SQLite, for queries that the till cannot answer. The runner stores its position in the same transaction as the
/// statement lines, so each event is counted exactly once, even if this process is killed.
/// </summary>
public sealed class ReadModel() : ActorSqlProjection("statements", version: 1)
{
    /// <summary>Opens or creates the database file.</summary>
    public static DbDataSource Open(string file)
    {
        var database = SqliteFactory.Instance.CreateDataSource($"Data Source={file}");
        using var command = database.CreateCommand(
            "PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS lines (account TEXT, cents INTEGER, at TEXT)");
        command.ExecuteNonQuery();
        return database;
    }

    /// <summary>Returns the number of statement lines and their total for each account.</summary>
    public static IEnumerable<(string Account, long Lines, long Cents)> Sums(DbDataSource database)
    {
        ArgumentNullException.ThrowIfNull(database);
        using var command = database.CreateCommand("SELECT account, COUNT(*), SUM(cents) FROM lines GROUP BY account ORDER BY account");
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return (rows.GetString(0), rows.GetInt64(1), rows.GetInt64(2));
    }

    /// <inheritdoc />
    public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => Execute(transaction, "DELETE FROM lines");

    /// <inheritdoc />
    public override async Task Apply(IReadOnlyList<PublishedEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(events);
        foreach (var (_, at, happened) in events)
        {
            if (happened is MoneyMoved moved)
                await Execute(transaction, "INSERT INTO lines VALUES ($1, -$3, $4), ($2, $3, $4)", moved.From, moved.To, moved.Cents, at);
        }
    }

    private static async Task Execute(DbTransaction transaction, string sql, params object[] values)
    {
        await using var command = (SqliteCommand)transaction.Connection!.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < values.Length; i++)
            command.Parameters.AddWithValue($"${i + 1}", values[i]);
        await command.ExecuteNonQueryAsync();
    }
}
