using System.Data.Common;
using System.Text.Json;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Smr;
using Dapper;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hotel;

/// <summary>The place of the events and of the read model.</summary>
/// <param name="Folder">The folder of the embedded journal; null to use the journal that <paramref name="Journal"/> names.</param>
/// <param name="Journal">The settings of Akka.Persistence.</param>
/// <param name="OpenReadModel">Opens the database of the read model.</param>
internal sealed record Storage(string? Folder, Config Journal, Func<DbDataSource> OpenReadModel)
{
    public static Storage From(IConfiguration settings) => settings.GetConnectionString("Hotel") is { Length: > 0 } connectionString
        ? InPostgreSql(connectionString)
        : InFolder(settings["DataFolder"] ?? "artifacts");

    private static Storage InFolder(string folder) => new(Path.Combine(folder, "events"), Config.Empty, () =>
    {
        var file = Path.Combine(Directory.CreateDirectory(folder).FullName, "front-desk.db");
        var database = SqliteFactory.Instance.CreateDataSource(new SqliteConnectionStringBuilder { DataSource = file }.ToString());

        // Queries and the projection then do not block each other.
        using var connection = database.OpenConnection();
        connection.Execute("pragma journal_mode = wal");
        return database;
    });

    private static Storage InPostgreSql(string connectionString)
    {
        // HOCON quotes a string as JSON does.
        var quoted = JsonSerializer.Serialize(connectionString);
        var journal = SmrConfig.Parse($$"""
            akka.persistence {
              journal.plugin = akka.persistence.journal.sql
              snapshot-store.plugin = akka.persistence.snapshot-store.sql
              journal.sql { provider-name = "PostgreSQL.15", connection-string = {{quoted}} }
              snapshot-store.sql { provider-name = "PostgreSQL.15", connection-string = {{quoted}} }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
        return new(Folder: null, journal, () => NpgsqlDataSource.Create(connectionString));
    }
}
