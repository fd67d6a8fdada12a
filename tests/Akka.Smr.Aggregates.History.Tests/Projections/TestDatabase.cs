using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>An empty database for one test: a SQLite file, or a schema on the run's PostgreSQL server.</summary>
internal sealed class TestDatabase(DbDataSource source, Func<TestDatabase, Task> delete) : IAsyncDisposable
{
    public DbDataSource Source => source;

    public static async Task<TestDatabase> Sqlite()
    {
        var folder = Directory.CreateTempSubdirectory("smr-projection-");
        var source = SqliteFactory.Instance.CreateDataSource($"Data Source={Path.Combine(folder.FullName, "read.db")};Pooling=false");
        var database = new TestDatabase(source, _ => Task.Run(() => folder.Delete(recursive: true)));
        await database.Execute("pragma journal_mode = wal");
        return database;
    }

    public static async Task<TestDatabase> PostgreSql()
    {
        var schema = $"projection_{Guid.NewGuid():N}";
        var source = NpgsqlDataSource.Create($"{PostgreSqlServer.ConnectionString};Search Path={schema}");
        var database = new TestDatabase(source, own => own.Execute($"drop schema {schema} cascade"));
        await database.Execute($"create schema {schema}");
        return database;
    }

    /// <summary>PgBouncer passes on no search path, so the schema gets a role that has it.</summary>
    public static async Task<TestDatabase> BehindPgBouncer()
    {
        var direct = await PostgreSql();
        var (name, catalog) = (await direct.Query<(string, string)>("select current_schema()::text, current_database()::text"))[0];
        await direct.Execute($"create role {name} login password '{name}'; grant all on schema {name} to {name}");
        await direct.Execute($"alter role {name} set search_path = {name}");
        var target = new NpgsqlConnectionStringBuilder(PostgreSqlServer.ConnectionString) { Username = name, Password = name };
        var bouncer = await PgBouncer.Start($"{target};Database={catalog};GSS Encryption Mode=Disable");
        return new TestDatabase(NpgsqlDataSource.Create(bouncer.ConnectionString), async _ =>
        {
            bouncer.Dispose();
            await direct.Execute($"drop owned by {name}; drop role {name}");
            await direct.DisposeAsync();
        });
    }

    public async Task Execute(string sql)
    {
        await using var connection = await source.OpenConnectionAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
    }

    public async Task<List<T>> Query<T>(string sql)
    {
        await using var connection = await source.OpenConnectionAsync();
        return [.. await connection.QueryAsync<T>(sql)];
    }

    /// <summary>Returns the texts of each aggregate in the table of a <see cref="Texts"/>.</summary>
    public async Task<Dictionary<string, string>> TextsIn(string table) =>
        (await Query<(string, string)>($"select id, texts from {table}")).ToDictionary();

    public async ValueTask DisposeAsync()
    {
        await delete(this);
        await source.DisposeAsync();
    }
}
