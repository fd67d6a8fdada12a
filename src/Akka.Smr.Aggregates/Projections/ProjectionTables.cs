using System.Data.Common;
using System.Globalization;
using System.Text;
using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The statements on one projection's rows in <c>smr_projections</c> and <c>smr_skipped</c>. Both dialects accept them.</summary>
internal sealed class ProjectionTables(string name)
{
    public const string Schema = """
        create table if not exists smr_skipped (
          projection text not null, feed integer not null, feed_offset bigint not null, aggregate_id text not null,
          event_number bigint not null, event_type text not null, error text not null, primary key (projection, feed, feed_offset));
        create table if not exists smr_projections (
          name text primary key, version integer not null, source text not null, token bigint not null, positions text not null,
          runner text not null, lag_ms bigint not null, problem text not null, is_stopped integer not null);
        """;

    // A frozen or disconnected runner would otherwise keep the row's lock until TCP gives up, and block every takeover.
    private const string LimitIdleTime = """
        select set_config('idle_in_transaction_session_timeout', '1min', true)
        where current_setting('idle_in_transaction_session_timeout') = '0';
        """;

    // A node that waited for the lock of a slow batch would get the token at its rollback, before the failing event is found.
    private const string UnlessLocked =
        " and name in (select name from smr_projections where name = @name and token = @expected for update skip locked)";

    private const string Update = """
        update smr_projections set version = @version, source = @source, token = @token, positions = @positions, runner = @runner,
          lag_ms = @lag, problem = @problem, is_stopped = @stopped where name = @name and
        """;

    private const int CreationAttempts = 3;

    // The value of is_stopped for ProjectionRow.IsIncomplete.
    private const int Incomplete = 2;

    // Known from the first load on, which precedes every write.
    private volatile SqlDialect _dialect;

    /// <summary>Reads first, so that a user without the right to create tables can use existing ones.</summary>
    public async Task<ProjectionRow> Load(DbConnection connection, CancellationToken cancellation)
    {
        if (_dialect == SqlDialect.Unknown)
            _dialect = await SqlDialects.Of(connection, cancellation).ConfigureAwait(false);
        var needsTables = false;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (needsTables)
                    await Execute(connection, null, Schema, cancellation).ConfigureAwait(false);
                return await Select(connection, cancellation).ConfigureAwait(false)
                    ?? await Insert(connection, cancellation).ConfigureAwait(false);
            }
            catch (DbException failure) when (attempt <= CreationAttempts && !SqlErrors.IsTemporary(failure))
            {
                // In PostgreSQL, "if not exists" fails if another node creates the table at the same time. The next read then succeeds.
                needsTables = !needsTables;
            }
        }
    }

    /// <summary>
    /// Replaces the row if it has a token or, for null, a lower version. Returns false if it does not. In PostgreSQL, a write with a token
    /// also returns false while another transaction has locked the row.
    /// </summary>
    public async Task<bool> Replace(DbTransaction transaction, long? token, ProjectionRow next, CancellationToken cancellation)
    {
        var isPostgreSql = _dialect == SqlDialect.PostgreSql;
        var condition = token is null ? "version < @version" : $"token = @expected{(isPostgreSql ? UnlessLocked : "")}";
        var changed = await Execute(
            transaction.Connection!,
            transaction,
            $"{(isPostgreSql ? LimitIdleTime : "")}{Update} {condition}",
            cancellation,
            ("version", next.Version),
            ("source", next.Source),
            ("token", next.Token),
            ("positions", string.Join(' ', next.Marks.Select(TextOf))),
            ("runner", next.Runner),
            ("lag", (long)next.Lag.TotalMilliseconds),
            ("problem", Storable(next.Problem)),
            ("stopped", StoppedOf(next)),
            ("expected", token ?? 0)).ConfigureAwait(false);
        return changed == 1;
    }

    /// <summary>
    /// Clears <see cref="ProjectionRow.IsIncomplete"/>, and throws if the transaction has ended. PostgreSQL would turn the commit into a
    /// rollback, and report no error, if the application has caught an earlier one.
    /// </summary>
    public async Task Complete(DbConnection connection, DbTransaction transaction, ProjectionRow next, CancellationToken cancellation)
    {
        const string Remedy = "A projection must not commit or roll back its transaction, and must not catch the error of a statement.";
        try
        {
            const string Sql = "update smr_projections set is_stopped = @stopped where name = @name and token = @token";
            var update = Execute(connection, transaction, Sql, cancellation, ("stopped", StoppedOf(next)), ("token", next.Token));
            if (await update.ConfigureAwait(false) == 1)
                return;
        }
        catch (Exception ended) when (ended is InvalidOperationException or DbException { SqlState: "25P02" })
        {
            throw new TransactionEndedException($"The transaction has ended early. {Remedy}", ended);
        }

        throw new TransactionEndedException($"The transaction was rolled back. {Remedy}");
    }

    public Task ClearSkipped(DbTransaction transaction, CancellationToken cancellation) =>
        Execute(transaction.Connection!, transaction, "delete from smr_skipped where projection = @name", cancellation);

    public Task AddSkipped(DbTransaction transaction, ProjectedEvent failed, Exception failure, CancellationToken cancellation) => Execute(
        transaction.Connection!,
        transaction,
        "insert into smr_skipped values (@name, @feed, @offset, @id, @number, @type, @error) on conflict do nothing",
        cancellation,
        ("feed", failed.At.Feed),
        ("offset", failed.At.Sequence),
        ("id", Storable((failed.Event as AggregateEvent)?.AggregateId ?? "")),
        ("number", (failed.Event as AggregateEvent)?.Sequence ?? failed.At.Sequence),
        ("type", Storable((failed.Content as SmrUnreadableEventException)?.EventType ?? $"{failed.Content!.GetType()}")),
        ("error", Storable($"{failure.GetType()}: {failure.Message}")));

    private static int StoppedOf(ProjectionRow row) => row.IsIncomplete ? Incomplete : row.IsStopped ? 1 : 0;

    private static string TextOf(ExportMark mark) => mark.Region is { } region
        ? mark.KeyIn(region)
        : string.Create(CultureInfo.InvariantCulture, $"{mark.Feed}:{mark.Sequence}:{mark.Timestamp}");

    private static ExportMark MarkOf(string text) =>
        text.Split('/') is [var region, var rest] ? NumbersOf(rest) with { Region = region } : NumbersOf(text);

    private static ExportMark NumbersOf(string text) =>
        Array.ConvertAll(text.Split(':'), static part => long.Parse(part, CultureInfo.InvariantCulture)) is [var feed, var at, var time]
            ? new ExportMark((int)feed, at, time)
            : throw new FormatException($"smr_projections has the invalid position \"{text}\". Delete the row to rebuild the projection.");

    /// <summary>PostgreSQL's text has no zero character, and its driver refuses unpaired surrogates.</summary>
    private static string Storable(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.Replace('\0', '\uFFFD')));

    private async Task<ProjectionRow?> Select(DbConnection connection, CancellationToken cancellation)
    {
        using var command = Create(
            connection,
            transaction: null,
            "select version, source, token, positions, runner, lag_ms, problem, is_stopped from smr_projections where name = @name");
        using var rows = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        if (!await rows.ReadAsync(cancellation).ConfigureAwait(false))
            return null;
        var marks = rows.GetString(3).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(MarkOf);
        return new ProjectionRow(rows.GetInt32(0), rows.GetString(1), rows.GetInt64(2), [.. marks])
        {
            Runner = rows.GetString(4),
            Lag = TimeSpan.FromMilliseconds(rows.GetInt64(5)),
            Problem = rows.GetString(6),
            IsStopped = rows.GetInt32(7) != 0,
            IsIncomplete = rows.GetInt32(7) == Incomplete,
        };
    }

    /// <summary>Another node may already have replaced the row. Every write compares it, so the caller then loads it again.</summary>
    private async Task<ProjectionRow> Insert(DbConnection connection, CancellationToken cancellation)
    {
        const string Sql = "insert into smr_projections values (@name, 0, '', 0, '', '', 0, '', 0) on conflict do nothing";
        await Execute(connection, null, Sql, cancellation).ConfigureAwait(false);
        return ProjectionRow.Unused;
    }

    private async Task<int> Execute(
        DbConnection connection, DbTransaction? transaction, string sql, CancellationToken cancellation, params (string, object)[] values)
    {
        using var command = Create(connection, transaction, sql, values);
        return await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    private DbCommand Create(DbConnection connection, DbTransaction? transaction, string sql, params (string, object)[] values)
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
}
