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

    private const string OwnSkipped = "(projection = @name or substr(projection, 1, length(@name) + 1) = @name || '/')";

    private const int CreationAttempts = 3;

    // The value of is_stopped for ProjectionRow.IsIncomplete.
    private const int Incomplete = 2;

    private static readonly string CountSkipped =
        $"select count(*) from (select 1 from smr_skipped where projection = @owner limit {ProjectionRow.MaxSkipped}) counted";

    private readonly ProjectionCommands _commands = new(name);

    // Known from the first load on, which precedes every write.
    private volatile SqlDialect _dialect;

    public SqlDialect Dialect => _dialect;

    private bool IsPostgreSql => _dialect == SqlDialect.PostgreSql;

    private BatchRow BatchRow => field ??= new BatchRow(_commands);

    public void RunOn(StoreHost host) => _commands.Host = host;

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

    /// <summary>Returns the row's token; null if there is no row.</summary>
    public async Task<long?> ReadToken(DbConnection connection, CancellationToken cancellation)
    {
        using var command = CreateQuery(connection, "token");
        using var rows = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        return await ReadOnPrimary(rows, cancellation).ConfigureAwait(false) ? rows.GetInt64(0) : null;
    }

    /// <summary>
    /// Replaces the row if it has a token or, for null, a lower version. Returns null if it does not. In PostgreSQL, a write with a token
    /// also returns null while another transaction has locked the row.
    /// </summary>
    public async Task<RowWrite?> Replace(
        DbTransaction transaction, long? token, ProjectionRow next, bool isBatch, CancellationToken cancellation)
    {
        var connection = transaction.Connection!;
        var problem = Storable(RowText.ProblemOf(next));
        (string, object)[] values = [.. ProgressOf(next), ("runner", next.Runner), ("problem", problem), ("expected", token ?? 0)];
        var update = $"{Update} {(token is null ? "version < @version" : "token = @expected")}";
        var write = new RowWrite(next.Token, problem);
        if (!IsPostgreSql)
            return await Execute(connection, transaction, update, cancellation, values).ConfigureAwait(false) == 1 ? write : null;
        var batch = isBatch && token is not null ? BatchRow.Begin(token.Value, problem) : null;
        var sql = batch?.Sql ?? (token is null
            ? BatchRow.WaitAndMoveBack + update
            : $"{(BatchRow.MayBeInUse(token.Value) ? BatchRow.MoveBack : "")}{update}{UnlessLocked}");
        var ctid = await _commands
            .Update(connection, transaction, LimitIdleTime + sql, mayWait: token is null, [.. values, .. batch?.Values ?? []], cancellation)
            .ConfigureAwait(false);
        return ctid is null ? null : write with { Ctid = ctid, Summary = batch?.Summary };
    }

    /// <summary>
    /// Clears <see cref="ProjectionRow.IsIncomplete"/>, and throws if the transaction has ended. PostgreSQL would turn the commit into a
    /// rollback, and report no error, if the application has caught an earlier one.
    /// </summary>
    public async Task<RowWrite> Complete(
        DbConnection connection, DbTransaction transaction, ProjectionRow next, RowWrite write, CancellationToken cancellation)
    {
        const string Remedy = "A projection must not commit or roll back its transaction, and must not catch the error of a statement.";
        try
        {
            var row = write.Summary is null ? "name = @name" : "ctid = @batch::tid";
            var sql = $"update smr_projections set is_stopped = @stopped where {row} and token = @token";
            var token = write.Token ^ (write.Summary?.Token ?? 0);
            (string, object)[] values = [("stopped", StoppedOf(next)), ("token", token), ("batch", write.Ctid)];
            if (!IsPostgreSql && await Execute(connection, transaction, sql, cancellation, values).ConfigureAwait(false) == 1)
                return write;
            var ctid = IsPostgreSql
                ? await _commands.Update(connection, transaction, sql, mayWait: false, values, cancellation).ConfigureAwait(false)
                : null;
            if (ctid is not null)
                return await BatchRow.End(transaction, write with { Ctid = ctid }, ProgressOf(next), cancellation).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is InvalidOperationException or DbException { SqlState: "25P02" })
        {
            throw new TransactionEndedException($"The transaction has ended early. {Remedy}", ended);
        }

        throw new TransactionEndedException($"The transaction was rolled back. {Remedy}");
    }

    public void OnCommitted(RowWrite write) => BatchRow.OnCommitted(write);

    /// <summary>Replaces the token and the runner in a transaction of its own, which waits for the row's lock.</summary>
    public async Task<ProjectionRow?> Seize(DbConnection connection, long token, string runner, CancellationToken cancellation)
    {
        const string Sql = "update smr_projections set token = @token, runner = @runner where name = @name";
        var sql = IsPostgreSql ? BatchRow.WaitAndMoveBack + Sql : Sql;
        await Execute(connection, null, sql, cancellation, ("token", token), ("runner", runner)).ConfigureAwait(false);
        return await Select(connection, cancellation).ConfigureAwait(false) is { } row && row.Token == token ? row : null;
    }

    public Task ClearSkipped(DbTransaction transaction, CancellationToken cancellation) =>
        Execute(transaction.Connection!, transaction, $"delete from smr_skipped where {OwnSkipped}", cancellation);

    public Task AddSkipped(DbTransaction transaction, ProjectedEvent failed, Exception failure, CancellationToken cancellation) => Execute(
        transaction.Connection!,
        transaction,
        "insert into smr_skipped values (@owner, @feed, @offset, @id, @number, @type, @error) on conflict do nothing",
        cancellation,
        ("owner", OwnerIn(failed.At.Region)),
        ("feed", failed.At.Feed),
        ("offset", failed.At.Sequence),
        ("id", Storable((failed.Event as AggregateEvent)?.AggregateId ?? "")),
        ("number", (failed.Event as AggregateEvent)?.Sequence ?? failed.At.Sequence),
        ("type", Storable((failed.Content as SmrUnreadableEventException)?.EventType ?? $"{failed.Content!.GetType()}")),
        ("error", Storable($"{failure.GetType()}: {failure.Message}")));

    public Task RemoveSkipped(DbTransaction transaction, ExportMark position, CancellationToken cancellation) => Execute(
        transaction.Connection!,
        transaction,
        "delete from smr_skipped where projection = @owner and feed = @feed and feed_offset = @offset",
        cancellation,
        ("owner", OwnerIn(position.Region)),
        ("feed", position.Feed),
        ("offset", position.Sequence));

    /// <summary>Deletes the skipped events of the aggregates that a batch erases. Their errors may quote them.</summary>
    public async Task RemoveErased(DbTransaction transaction, IEnumerable<object> events, CancellationToken cancellation)
    {
        const string Sql = "delete from smr_skipped where projection in (@name, @owner) and aggregate_id = @id";
        foreach (var erased in events.OfType<AggregateEvent>().Where(static one => one.Event is AggregateErased))
        {
            (string, object)[] values = [("owner", OwnerIn(erased.Region)), ("id", Storable(erased.AggregateId))];
            await Execute(transaction.Connection!, transaction, Sql, cancellation, values).ConfigureAwait(false);
        }
    }

    public async Task<IReadOnlyList<ExportMark>> ListSkipped(DbConnection connection, CancellationToken cancellation)
    {
        // The list of a standby may be incomplete.
        await ReadToken(connection, cancellation).ConfigureAwait(false);
        var sql = $"select projection, feed, feed_offset from smr_skipped where {OwnSkipped} order by 3 limit {ProjectionRow.MaxSkipped}";
        using var command = _commands.Create(connection, transaction: null, sql);
        using var rows = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        var positions = new List<ExportMark>();
        while (await rows.ReadAsync(cancellation).ConfigureAwait(false))
        {
            var region = rows.GetString(0).Split('/').ElementAtOrDefault(1);
            positions.Add(new ExportMark(rows.GetInt32(1), rows.GetInt64(2), 0) { Region = region });
        }

        return positions;
    }

    private static int StoppedOf(ProjectionRow row) => row.IsIncomplete ? Incomplete : row.IsStopped ? 1 : 0;

    private static (string, object)[] ProgressOf(ProjectionRow row) =>
    [
        ("version", row.Version), ("source", row.Source), ("token", row.Token), ("positions", RowText.Of(row.Marks)),
        ("lag", (long)row.Lag.TotalMilliseconds), ("stopped", StoppedOf(row)),
    ];

    /// <summary>PostgreSQL's text has no zero character, and its driver refuses unpaired surrogates.</summary>
    private static string Storable(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.Replace('\0', '\uFFFD')));

    /// <summary>Returns the value of <c>smr_skipped.projection</c>, which names the region if the projection reads several.</summary>
    private string OwnerIn(string? region) => region is null ? name : $"{name}/{region}";

    private async Task<ProjectionRow?> Select(DbConnection connection, CancellationToken cancellation)
    {
        if (await SelectRow(connection, cancellation).ConfigureAwait(false) is not { } row)
            return null;
        foreach (var region in row.Marks.Select(static mark => mark.Region).OfType<string>().Distinct())
        {
            using var command = _commands.Create(connection, transaction: null, CountSkipped, ("owner", OwnerIn(region)));
            var count = Convert.ToInt32(await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false), CultureInfo.InvariantCulture);
            row = row with { Skipped = Math.Min(ProjectionRow.MaxSkipped, row.Skipped + count) };
        }

        return row;
    }

    private async Task<ProjectionRow?> SelectRow(DbConnection connection, CancellationToken cancellation)
    {
        const string Columns = "version, source, token, positions, runner, lag_ms, problem, is_stopped";
        using var command = CreateQuery(connection, $"{Columns}, ({CountSkipped})", ("owner", name));
        using var rows = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        if (!await ReadOnPrimary(rows, cancellation).ConfigureAwait(false))
            return null;
        var row = new ProjectionRow(rows.GetInt32(0), rows.GetString(1), rows.GetInt64(2), RowText.MarksOf(rows.GetString(3)))
        {
            Runner = rows.GetString(4),
            Lag = TimeSpan.FromMilliseconds(rows.GetInt64(5)),
            IsStopped = rows.GetInt32(7) != 0,
            IsIncomplete = rows.GetInt32(7) == Incomplete,
            Skipped = (int)rows.GetInt64(8),
        };
        return RowText.WithProblem(row, rows.GetString(6));
    }

    /// <summary>Another node may already have replaced the row. Every write compares it, so the caller then loads it again.</summary>
    private async Task<ProjectionRow> Insert(DbConnection connection, CancellationToken cancellation)
    {
        const string Sql = "insert into smr_projections values (@name, 0, '', 0, '', '', 0, '', 0) on conflict do nothing";
        await Execute(connection, null, Sql, cancellation).ConfigureAwait(false);
        return ProjectionRow.Unused;
    }

    /// <summary>Creates a query for the row. In PostgreSQL, a last column shows a standby.</summary>
    private DbCommand CreateQuery(DbConnection connection, string columns, params (string, object)[] values)
    {
        if (!IsPostgreSql)
            return _commands.Create(connection, transaction: null, $"select {columns} from smr_projections where name = @name", values);
        var sql = $"select {columns}, {StandbySessions.IsStandby} from {BatchRow.Merged} where name = @name";
        var command = _commands.Create(connection, transaction: null, sql, values);
        _commands.Limit(command);
        return command;
    }

    /// <summary>Returns false if the query has no row. A standby then refuses the write that follows.</summary>
    private async Task<bool> ReadOnPrimary(DbDataReader rows, CancellationToken cancellation)
    {
        var hasRow = await rows.ReadAsync(cancellation).ConfigureAwait(false);
        return hasRow && IsPostgreSql && rows.GetBoolean(rows.FieldCount - 1) ? throw new StandbyException() : hasRow;
    }

    private Task<int> Execute(
        DbConnection connection, DbTransaction? transaction, string sql, CancellationToken token, params (string, object)[] values) =>
        _commands.Execute(connection, transaction, sql, token, values);
}
