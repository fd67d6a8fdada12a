using Microsoft.Data.Sqlite;

namespace Bank.Vault;

/// <summary>A storage that records the highest fencing token that it has seen, and rejects writes with a lower one.</summary>
internal sealed class Storage
{
    private readonly string _database;

    public Storage(string folder)
    {
        _database = $"Data Source={Path.Combine(folder, "storage.db")};Pooling=False;Default Timeout=30";
        Run("CREATE TABLE IF NOT EXISTS safe (id INTEGER PRIMARY KEY, token INTEGER NOT NULL, value INTEGER); INSERT OR IGNORE INTO safe "
            + "VALUES (1, 0, NULL)");
    }

    /// <summary>Returns true if the write was accepted.</summary>
    public bool Put(long token, long value) =>
        Run("UPDATE safe SET value = @value, token = @token WHERE id = 1 AND token <= @token", ("@value", value), ("@token", token)) == 1;

    private int Run(string sql, params (string Name, long Value)[] parameters)
    {
        using var connection = new SqliteConnection(_database);
        connection.Open();
        using var command = connection.CreateCommand();
#pragma warning disable CA2100 // Both SQL statements are constants in this class.
        command.CommandText = sql;
#pragma warning restore CA2100
        foreach (var (name, value) in parameters)
            command.Parameters.AddWithValue(name, value);
        return command.ExecuteNonQuery();
    }
}
