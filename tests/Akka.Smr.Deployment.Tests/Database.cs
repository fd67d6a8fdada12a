using Npgsql;

namespace Akka.Smr.Deployment.Tests;

/// <summary>A new database on the tests' PostgreSQL server. It is dropped on disposal.</summary>
internal sealed class Database : IDisposable
{
    private readonly string _server = PostgreSqlServer.ConnectionString!;
    private readonly string _name = $"kiosk_{Guid.NewGuid():N}";

    public Database() => Query(_server, $"CREATE DATABASE {_name}");

    /// <summary>The pools of seven nodes stay below PostgreSQL's default of 100 connections.</summary>
    public string Connection => $"{_server};Database={_name};Maximum Pool Size=8";

    /// <summary>Lists each persistence id once for each table that has it, sorted.</summary>
    public List<string> ListStreams() =>
    [
        .. Query(Connection, "SELECT table_name::text FROM information_schema.columns WHERE column_name = 'persistence_id'")
            .SelectMany(table => Query(Connection, $"SELECT DISTINCT '{table} ' || persistence_id FROM \"{table}\""))
            .Order(StringComparer.Ordinal),
    ];

    public void Dispose() => Query(_server, $"DROP DATABASE {_name} WITH (FORCE)");

    private static List<string> Query(string connection, string sql)
    {
        using var source = NpgsqlDataSource.Create(connection);
        using var command = source.CreateCommand(sql);
        using var reader = command.ExecuteReader();
        List<string> rows = [];
        while (reader.Read())
            rows.Add(reader.GetString(0));
        return rows;
    }
}
