using System.Data.Common;
using Akka.Configuration;

namespace Akka.Smr.Storage.Sql;

/// <summary>
/// Asks PostgreSQL whether it flushes a commit before it acknowledges it. The server, the database, the role and the connection string can
/// each turn that off, so the check connects as the plugin does, with the application's own copy of Npgsql.
/// </summary>
internal static class SynchronousCommitCheck
{
    private const string Connection = "Npgsql.NpgsqlConnection, Npgsql";

    /// <summary>Returns the connection string of a plugin on PostgreSQL; null for another plugin, or if the code sets it.</summary>
    public static string? ConnectionStringOf(Config config, string plugin)
    {
        var isPostgres = $"{config.GetString($"{plugin}.provider-name", "")} {config.GetString($"{plugin}.class", "")}"
            .Contains("PostgreSQL", StringComparison.OrdinalIgnoreCase);
        return isPostgres && config.GetString($"{plugin}.connection-string", "") is { Length: > 0 } text ? text : null;
    }

    /// <summary>Returns the warning, or null if commits are durable. Throws if the server cannot be asked.</summary>
    public static async Task<string?> Warning(string plugin, string connectionString)
    {
        using var connection = (DbConnection)Activator.CreateInstance(Type.GetType(Connection, throwOnError: true)!)!;
        connection.ConnectionString = connectionString;
        await connection.OpenAsync().ConfigureAwait(false);
        using var command = connection.CreateCommand();
        command.CommandText = "SHOW synchronous_commit";
        return await command.ExecuteScalarAsync().ConfigureAwait(false) is "off"
            ? $"{plugin}: the database {connection.Database} has synchronous_commit = off, so a crash of its server can lose commands that "
                + "were already acknowledged. Turn it on, or add Options='-c synchronous_commit=on' to this plugin's connection string."
            : null;
    }
}
