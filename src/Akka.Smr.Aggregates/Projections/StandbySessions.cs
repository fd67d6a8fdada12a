using System.Data;
using System.Data.Common;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Keeps a projection's statements on PostgreSQL's primary. After a switch-over, the driver's pool and a pooler's keep their sessions at
/// the former primary, although the address may lead to the new one. So the server is told to end such a session.
/// </summary>
internal static class StandbySessions
{
    public const string IsStandby = "(pg_is_in_recovery() or current_setting('transaction_read_only')::boolean)";

    // The default size of Npgsql's pool. PgBouncer's is smaller.
    private const int MaxSessions = 100;

    private const string IsOld =
        "select backend_start < clock_timestamp() - interval '1 s' from pg_stat_activity where pid = pg_backend_pid()";

    private const string End = $"select pg_terminate_backend(pg_backend_pid()) where {IsStandby}";

    /// <summary>Calls a function with a connection. It repeats the call while the pool returns sessions that a standby has kept.</summary>
    /// <exception cref="StandbyException">A new session is at a standby too.</exception>
    public static async Task<T> OnPrimary<T>(DbDataSource database, Func<DbConnection, Task<T>> use, CancellationToken cancellation)
    {
        for (var session = 1; ; session++)
        {
            var connection = await database.OpenConnectionAsync(cancellation).ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            try
            {
                return await use(connection).ConfigureAwait(false);
            }
            catch (DbException refused) when (refused.SqlState == StandbyException.State && connection.State == ConnectionState.Open)
            {
                var isOld = await Ask(connection, IsOld, cancellation).ConfigureAwait(false) is true;

                // The application's code may have got the error from a connection of its own.
                if (await Ask(connection, End, cancellation).ConfigureAwait(false) is null)
                    throw;
                if (!isOld || session == MaxSessions)
                    throw refused as StandbyException ?? new StandbyException(refused);
            }
        }
    }

    /// <summary>Returns the value of a query, null if it has no row, or the exception of a session that has ended.</summary>
    private static async Task<object?> Ask(DbConnection connection, string sql, CancellationToken cancellation)
    {
        try
        {
            using var command = connection.CreateCommand();
            command.CommandText = sql;
            return await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is DbException or InvalidOperationException)
        {
            return ended;
        }
    }
}

/// <summary>Reports that a projection's connection does not lead to the primary. A status may show the message.</summary>
internal sealed class StandbyException(Exception? cause = null) : DbException(
    "The database is a standby, or is read-only. The projection continues when its connection string leads to the primary. If that lists "
    + "several hosts, add \"Target Session Attributes=primary\".",
    cause)
{
    public const string State = "25006";

    public override string SqlState => State;

    public override bool IsTransient => true;
}
