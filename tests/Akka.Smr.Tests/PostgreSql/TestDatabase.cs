using Akka.Configuration;
using Akka.Persistence.Sql;
using Npgsql;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A schema and a role of its own on a PostgreSQL server. Nodes reach it directly or through PgBouncer.</summary>
/// <remarks>A database for each test would cost the shared server a copy of its template, and a checkpoint.</remarks>
internal sealed class TestDatabase : IDisposable
{
    private readonly string _server;
    private PgBouncer? _bouncer;

    private TestDatabase(string server)
    {
        _server = $"{server};GSS Encryption Mode=Disable";
        Execute($"CREATE ROLE {Name} LOGIN PASSWORD '{Name}'; CREATE SCHEMA {Name}; GRANT ALL ON SCHEMA {Name} TO {Name}");
        Execute($"ALTER ROLE {Name} SET search_path = {Name}");
        DirectConnectionString = new NpgsqlConnectionStringBuilder(_server) { Username = Name, Password = Name, Database = Database }
            .ConnectionString;
    }

    /// <summary>The name of the role and of its schema, which is its search path. The role is no superuser.</summary>
    public string Name { get; } = $"test_{Guid.NewGuid():N}";

    /// <summary>The role's connection string, by the chosen route.</summary>
    public string ConnectionString => _bouncer?.ConnectionString ?? DirectConnectionString;

    public string DirectConnectionString { get; }

    /// <summary>The settings of an application whose default journal and snapshot store are in this database.</summary>
    public Config Plugins => PluginsAt(ConnectionString);

    private string Database => $"{Scalar("SELECT current_database()")}";

    /// <param name="route">The route of <see cref="ConnectionString"/>.</param>
    /// <param name="server">The connection string of a superuser; null for the shared server.</param>
    public static async Task<TestDatabase> Create(PostgreSqlRoute route = PostgreSqlRoute.Direct, string? server = null)
    {
        var database = new TestDatabase(server ?? PostgreSqlServer.ConnectionString!);
        if (route == PostgreSqlRoute.PgBouncer)
            database._bouncer = await PgBouncer.Start(database.DirectConnectionString);
        return database;
    }

    public static Config PluginsAt(string connectionString) => ConfigurationFactory.ParseString($$"""
        akka.persistence {
          journal.plugin = akka.persistence.journal.sql
          journal.sql { provider-name = "PostgreSQL.15", connection-string = "{{connectionString}}" }
          snapshot-store.plugin = akka.persistence.snapshot-store.sql
          snapshot-store.sql { provider-name = "PostgreSQL.15", connection-string = "{{connectionString}}" }
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    /// <summary>Opens a superuser's session in the schema.</summary>
    public NpgsqlConnection Open()
    {
        var connection = new NpgsqlConnection($"{_server};Search Path={Name}");
        connection.Open();
        return connection;
    }

    public void Execute(string sql) => Scalar(sql);

    public object? Scalar(string sql)
    {
        using var connection = Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>Returns the number of rows that follow FROM.</summary>
    public long Count(string rows) => (long)Scalar($"SELECT count(*) FROM {rows}")!;

    public void Dispose()
    {
        _bouncer?.Dispose();
        Execute($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{Name}'");
        Execute($"DROP SCHEMA {Name} CASCADE; DROP ROLE {Name}");
        using var pooled = Open();
        NpgsqlConnection.ClearPool(pooled);
    }
}
