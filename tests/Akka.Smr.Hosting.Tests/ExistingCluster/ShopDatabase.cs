using Npgsql;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>A database on the shared PostgreSQL server, which can be taken down without the others.</summary>
internal sealed class ShopDatabase : IDisposable
{
    private readonly string _name = $"shop_{Guid.NewGuid():N}";

    public ShopDatabase() => Execute($"CREATE DATABASE {_name}");

    /// <summary>All nodes in this process share one pool.</summary>
    public string ConnectionString =>
        $"{PostgreSqlServer.ConnectionString};Database={_name};Maximum Pool Size=20;GSS Encryption Mode=Disable";

    /// <summary>Ends all sessions with the error of a server's shutdown, and refuses new ones.</summary>
    public void Stop()
    {
        Execute($"ALTER DATABASE {_name} ALLOW_CONNECTIONS false");
        Execute($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{_name}'");
    }

    public void Start() => Execute($"ALTER DATABASE {_name} ALLOW_CONNECTIONS true");

    public void Dispose() => Execute($"DROP DATABASE {_name} WITH (FORCE)");

    private static void Execute(string sql)
    {
        using var server = new NpgsqlConnection(PostgreSqlServer.ConnectionString);
        server.Open();
        using var command = new NpgsqlCommand(sql, server);
        command.ExecuteNonQuery();
    }
}
