using System.Data;
using System.Data.Common;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>
/// Runs batches and reads on PostgreSQL's primary, each in one round trip. Nothing depends on the state of a connection, so a pooler may
/// share it between transactions. Every failure of the database is a <see cref="DatabaseException"/>. Thread-safe.
/// </summary>
/// <param name="connector">Opens the connections.</param>
/// <param name="timeout">The longest wait for a connection, and for the server. Npgsql then cancels the statement.</param>
internal sealed class PostgreSqlDatabase(SqlConnector connector, TimeSpan timeout)
{
    // The name under which a batch appears in pg_stat_activity.
    private const string BatchName = "Akka.Smr batch";

    private const string Settings = $"""
        SELECT pg_is_in_recovery(), set_config('application_name', '{BatchName}', true), set_config('lock_timeout', '1s', true),
          set_config('client_min_messages', 'warning', true),
          set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END,
            true)
        """;

    private static readonly SqlStatement End = new("COMMIT");
    private static readonly SqlStatement IsStandby = new("SELECT pg_is_in_recovery()");
    private static readonly SqlStatement PlainSettings = new(Settings);

    // The default, pglz, takes almost half of the server's time under load.
    private static readonly SqlStatement Lz4Settings = new($"{Settings}, set_config('default_toast_compression', 'lz4', true)");

    private static readonly SqlStatement HasLz4 =
        new("SELECT true FROM pg_settings WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals)");

    // A batch is sent whole, so one that still waits for its client comes from a node that has frozen or is cut off.
    private static readonly SqlStatement EndStalledBatches = new($"""
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE datname = current_database() AND pg_has_role(usesysid, 'USAGE') AND application_name = '{BatchName}'
          AND wait_event = 'ClientRead' AND query_start < clock_timestamp() - interval '0.9 s'
        """);

    // Npgsql's pool and a pooler's would otherwise keep the connection, although the address may lead to the primary by now.
    private static readonly SqlStatement EndSession = new(
        "SELECT pg_terminate_backend(pg_backend_pid()) WHERE pg_is_in_recovery() OR current_setting('transaction_read_only')::boolean");

    private readonly int _seconds = (int)Math.Clamp(Math.Ceiling(timeout.TotalSeconds), 1, TimeSpan.SecondsPerDay);
    private volatile SqlStatement? _settings;

    public SqlConnector Connector => connector;

    /// <summary>Runs statements as one read-committed transaction, and returns when it is as durable as the server can make it.</summary>
    public async Task Commit(IReadOnlyList<SqlStatement> statements)
    {
        // Each attempt waits a second for a lock.
        for (var attempt = 1; ; attempt++)
        {
            var settings = _settings ??= await Read(HasLz4, static _ => true).ConfigureAwait(false) is [] ? PlainSettings : Lz4Settings;
            try
            {
                await Run<bool>([settings, .. statements, End], read: null).ConfigureAwait(false);
                return;
            }
            catch (DatabaseException blocked) when (blocked.SqlState == DatabaseException.LockTimeout)
            {
                await Read(EndStalledBatches, static _ => true).ConfigureAwait(false);
                if (attempt >= _seconds)
                    throw;
            }
            catch (DatabaseException failure) when (!failure.HasGuardFailed)
            {
                // Another server may answer next.
                _settings = null;
                throw;
            }
        }
    }

    /// <summary>Returns the rows of a query.</summary>
    /// <param name="query">The query.</param>
    /// <param name="read">Converts the current row.</param>
    /// <param name="guard">A <see cref="SqlStatement.Guard"/> that runs after the query, in the same round trip.</param>
    public Task<List<T>> Read<T>(SqlStatement query, Func<DbDataReader, T> read, SqlStatement? guard = null) =>
        Run(guard is null ? [IsStandby, query] : [IsStandby, query, guard], read);

    private async Task<List<T>> Run<T>(SqlStatement[] statements, Func<DbDataReader, T>? read)
    {
        var (connection, owner) = await Open().ConfigureAwait(false);
        try
        {
            await using var closing = owner.ConfigureAwait(false);
            return await RunOn(connection, statements, read).ConfigureAwait(false);
        }
        catch (DbException failure)
        {
            // Closing the connection rolls back a batch that has failed, and may fail too.
            throw DatabaseException.Of(failure, mayHaveCommitted: read is null);
        }
    }

    /// <summary>The first result tells whether the server is a standby. Without a reader for the second, this is a commit.</summary>
    private async Task<List<T>> RunOn<T>(DbConnection connection, SqlStatement[] statements, Func<DbDataReader, T>? read)
    {
        using var unconfirmed = read is null ? new UnconfirmedCommits(connection) : null;
        var rows = new List<T>();
        var isStandby = false;
        DbException? failure = null;
        try
        {
            // Npgsql sends this with the batch, and the server answers it separately. A BEGIN inside the batch would leave the session
            // idle after Npgsql's reset, and PgBouncer would give it to another client while the rest of a large batch is under way.
            if (read is null)
                await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted).ConfigureAwait(false);
            using var batch = BatchOf(connection, statements);
            var reader = await batch.ExecuteReaderAsync().ConfigureAwait(false);
            await using var reading = reader.ConfigureAwait(false);
            isStandby = await reader.ReadAsync().ConfigureAwait(false) && reader.GetBoolean(0);
            await reader.NextResultAsync().ConfigureAwait(false);
            while (read is not null && await reader.ReadAsync().ConfigureAwait(false))
                rows.Add(read(reader));

            // Disposing the reader would hide the errors of the remaining statements.
            await reader.CloseAsync().ConfigureAwait(false);
        }
        catch (DbException caught)
        {
            failure = caught;
        }

        if (isStandby || failure?.SqlState == DatabaseException.ReadOnly)
        {
            await Evict(connection).ConfigureAwait(false);
            throw DatabaseException.OnStandby(failure);
        }

        if (unconfirmed is { HasOccurred: true })
            throw DatabaseException.Unconfirmed();
        return failure is null ? rows : throw DatabaseException.Of(failure, mayHaveCommitted: read is null);
    }

    private async Task<(DbConnection, IAsyncDisposable)> Open()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(_seconds));
        try
        {
            return await connector.Open(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw DatabaseException.Of(failure, mayHaveCommitted: false);
        }
    }

    private async Task Evict(DbConnection connection)
    {
        try
        {
            using var batch = BatchOf(connection, [new SqlStatement("ROLLBACK"), EndSession]);
            await batch.ExecuteNonQueryAsync().ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is DbException or InvalidOperationException)
        {
            // The session has ended, now or before.
        }
    }

    private DbBatch BatchOf(DbConnection connection, SqlStatement[] statements)
    {
        var factory = DbProviderFactories.GetFactory(connection)!;
        var batch = connection.CreateBatch();
        batch.Timeout = _seconds;
        foreach (var statement in statements)
        {
            var command = batch.CreateBatchCommand();
            command.CommandText = statement.Text;
            foreach (var argument in statement.Arguments)
            {
                var parameter = factory.CreateParameter()!;
                parameter.Value = argument;
                command.Parameters.Add(parameter);
            }

            batch.BatchCommands.Add(command);
        }

        return batch;
    }
}
