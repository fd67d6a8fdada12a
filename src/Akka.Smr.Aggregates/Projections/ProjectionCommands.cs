using System.Data.Common;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Creates and runs the statements of one projection. Each gets the parameter <c>@name</c>. Thread-safe.</summary>
internal sealed class ProjectionCommands(string name)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Null in a <see cref="Testing.ProjectionTest"/>.</summary>
    public StoreHost? Host { get; set; }

    public DbCommand Create(DbConnection connection, DbTransaction? transaction, string sql, params (string, object)[] values)
    {
        var command = connection.CreateCommand();
        command.Transaction = transaction;
        command.CommandText = sql;
        foreach (var (key, value) in values.Append(("name", name)))
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = $"@{key}";
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }

    /// <summary>
    /// Shortens the timeout of a statement for PostgreSQL that waits for no batch. A primary that has vanished closes no connection, and
    /// Npgsql's default of 30 s exceeds <c>takeover-after</c>. After a timeout, Npgsql empties its pool.
    /// </summary>
    public void Limit(DbCommand command)
    {
        if (Host is not { } host)
            return;
        var seconds = (int)Math.Max(MinTimeout.TotalSeconds, host.Settings.TakeoverAfter.TotalSeconds / 2);
        if (command.CommandTimeout == 0 || command.CommandTimeout > seconds)
            command.CommandTimeout = seconds;
    }

    public async Task<int> Execute(
        DbConnection connection, DbTransaction? transaction, string sql, CancellationToken cancellation, params (string, object)[] values)
    {
        using var command = Create(connection, transaction, sql, values);
        return await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs statements that end with an update of one row in PostgreSQL. Returns its new ctid; null if there is no row.</summary>
    public async Task<string?> Update(
        DbConnection connection, DbTransaction transaction, string sql, bool mayWait, (string, object)[] values, CancellationToken token)
    {
        using var command = Create(connection, transaction, $"{sql} returning ctid::text", values);
        if (!mayWait)
            Limit(command);
        using var results = await command.ExecuteReaderAsync(token).ConfigureAwait(false);
        while (true)
        {
            var last = await results.ReadAsync(token).ConfigureAwait(false) ? results.GetValue(0) as string : null;
            if (!await results.NextResultAsync(token).ConfigureAwait(false))
                return last;
        }
    }
}

/// <summary>The facts that a store needs of the node that runs its projection.</summary>
/// <param name="Settings">The node's settings.</param>
/// <param name="Now">Reads a monotonic clock.</param>
/// <param name="HasLevel">Returns <see cref="SourceLevel.IsReached"/>.</param>
internal sealed record StoreHost(ProjectionSettings Settings, Func<TimeSpan> Now, Func<bool> HasLevel);
