using Akka.Smr.Aggregates;
using Microsoft.Data.Sqlite;

namespace Orders;

/// <summary>
/// The accounting records: a projection of the orders' events into SQLite. The offset of each shard is stored in the same transaction as
/// the totals, so each event is counted exactly once, even if this process is killed.
/// </summary>
internal sealed class Books : IDisposable
{
    private readonly SqliteConnection _database;

    public Books(string file)
    {
        _database = new SqliteConnection($"Data Source={file}");
        _database.Open();
        Execute(null, "PRAGMA journal_mode = WAL");
        Execute(null, "CREATE TABLE IF NOT EXISTS sums (one INTEGER PRIMARY KEY CHECK (one = 1), orders INTEGER, cents INTEGER)");
        Execute(null, "INSERT OR IGNORE INTO sums VALUES (1, 0, 0)");
        Execute(null, "CREATE TABLE IF NOT EXISTS places (shard INTEGER PRIMARY KEY, place INTEGER)");
    }

    /// <summary>The offset of the last processed event of each shard.</summary>
    public IReadOnlyDictionary<int, long> Offsets
    {
        get
        {
            using var command = _database.CreateCommand();
            command.CommandText = "SELECT shard, place FROM places";
            using var rows = command.ExecuteReader();
            var offsets = new Dictionary<int, long>();
            while (rows.Read())
                offsets.Add(rows.GetInt32(0), rows.GetInt64(1));
            return offsets;
        }
    }

    /// <summary>The number of orders that are not cancelled, and their total amount.</summary>
    public (long Orders, long Cents) Totals
    {
        get
        {
            using var command = _database.CreateCommand();
            command.CommandText = "SELECT orders, cents FROM sums";
            using var rows = command.ExecuteReader();
            rows.Read();
            return (rows.GetInt64(0), rows.GetInt64(1));
        }
    }

    /// <summary>Applies a batch of events in one transaction.</summary>
    public void Apply(IEnumerable<RegionEvent> events)
    {
        var (orders, cents) = (0L, 0L);
        var offsets = new Dictionary<int, long>();
        foreach (var read in events)
        {
            (orders, cents) = read.Happened.Event switch
            {
                Placed placed => (orders + 1, cents + placed.Cents),
                Cancelled cancelled => (orders - 1, cents - cancelled.Cents),
                _ => (orders, cents),
            };
            offsets[read.Shard] = read.Offset;
        }

        using var transaction = _database.BeginTransaction();
        Execute(transaction, "UPDATE sums SET orders = orders + $1, cents = cents + $2", orders, cents);
        foreach (var (shard, offset) in offsets)
            Execute(transaction, "INSERT INTO places VALUES ($1, $2) ON CONFLICT (shard) DO UPDATE SET place = $2", shard, offset);
        transaction.Commit();
    }

    public void Dispose() => _database.Dispose();

    private void Execute(SqliteTransaction? transaction, string sql, params object[] values)
    {
        using var command = _database.CreateCommand();
        (command.Transaction, command.CommandText) = (transaction, sql);
        for (var i = 0; i < values.Length; i++)
            command.Parameters.AddWithValue($"${i + 1}", values[i]);
        command.ExecuteNonQuery();
    }
}
