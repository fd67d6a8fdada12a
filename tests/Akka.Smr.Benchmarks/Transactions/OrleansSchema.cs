using Npgsql;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>
/// A temporary PostgreSQL schema for Orleans' ADO.NET grain storage. The provider reads its statements from the table OrleansQuery, and its
/// package does not contain them. These statements find an account by its primary key, and write it with one statement.
/// </summary>
internal sealed class OrleansSchema(string server) : IAsyncDisposable
{
    private const string Tables = """
        CREATE TABLE Accounts (Id bigint PRIMARY KEY, Version integer NOT NULL, PayloadBinary bytea);
        CREATE TABLE OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);
        INSERT INTO OrleansQuery VALUES
          ('ReadFromStorageKey', 'SELECT PayloadBinary, Version FROM Accounts WHERE Id = @GrainIdN1'),
          ('WriteToStorageKey', 'INSERT INTO Accounts VALUES (@GrainIdN1, 1, @PayloadBinary) ON CONFLICT (Id)
             DO UPDATE SET Version = Accounts.Version + 1, PayloadBinary = @PayloadBinary WHERE Accounts.Version = @GrainStateVersion
             RETURNING Version AS NewGrainStateVersion'),
          ('ClearStorageKey', 'UPDATE Accounts SET Version = Version + 1, PayloadBinary = NULL
             WHERE Id = @GrainIdN1 AND Version = @GrainStateVersion RETURNING Version AS NewGrainStateVersion');
        """;

    private readonly string _name = $"akka_smr_bench_{Guid.NewGuid():N}";

    /// <summary>Creates the schema, and returns the connection string for each of its silos.</summary>
    /// <exception cref="InvalidOperationException">The server acknowledges writes that are not durable.</exception>
    public async Task<string> Create(int connectionsPerSilo)
    {
        if (await Execute("SELECT current_setting('fsync') = 'on' AND current_setting('synchronous_commit') <> 'off'") is not true)
            throw new InvalidOperationException("The comparison needs durable writes. Turn on fsync and synchronous_commit in PostgreSQL.");
        await Execute($"CREATE SCHEMA {_name}; SET search_path = {_name}; {Tables}");
        return new NpgsqlConnectionStringBuilder(server)
        {
            SearchPath = _name,
            MaxPoolSize = connectionsPerSilo,
            MaxAutoPrepare = 16,
            NoResetOnClose = true,
        }.ConnectionString;
    }

    public async ValueTask DisposeAsync() => await Execute($"DROP SCHEMA IF EXISTS {_name} CASCADE");

    private async Task<object?> Execute(string sql)
    {
        await using var source = NpgsqlDataSource.Create(server);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
