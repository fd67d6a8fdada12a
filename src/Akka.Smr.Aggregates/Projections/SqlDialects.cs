using System.Data;
using System.Data.Common;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The databases that a projection can fill.</summary>
internal enum SqlDialect
{
    Unknown,
    PostgreSql,
    Sqlite,
}

/// <summary>Asks a database for its kind. The type of a connection does not show that, because a profiler may have wrapped it.</summary>
internal static class SqlDialects
{
    /// <exception cref="ProjectionStoppedException">The database is not supported.</exception>
    public static async Task<SqlDialect> Of(DbConnection connection, CancellationToken cancellation)
    {
        if (await FindRefusal(connection, "select current_setting('server_version')", cancellation).ConfigureAwait(false) is null)
            return SqlDialect.PostgreSql;
        if (await FindRefusal(connection, "select sqlite_version()", cancellation).ConfigureAwait(false) is not { } refusal)
            return SqlDialect.Sqlite;
        throw new ProjectionStoppedException(
            $"The database of its {connection.GetType().Name} is neither PostgreSQL nor SQLite, and projections support only those. Pass "
            + "an NpgsqlDataSource, or the result of SqliteFactory.Instance.CreateDataSource.",
            refusal);
    }

    private static async Task<DbException?> FindRefusal(DbConnection connection, string sql, CancellationToken cancellation)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        try
        {
            await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false);
            return null;
        }
        catch (DbException refusal) when (connection.State == ConnectionState.Open && !SqlErrors.IsTemporary(refusal))
        {
            return refusal;
        }
    }
}
