using System.Data;
using System.Data.Common;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Calls a function with an instance of the projection. With dependency injection, each call has a scope of its own.</summary>
internal delegate Task ProjectionScope(Func<SqlProjectionBase, Task> use);

/// <summary>Runs the transactions of a projection in PostgreSQL or SQLite. Thread-safe.</summary>
internal sealed class SqlProjectionStore(DbDataSource database, string name, ProjectionScope withProjection) : IOperableStore
{
    private readonly ProjectionTables _tables = new(name);

    public bool MayLoseCommits => _tables.Dialect == SqlDialect.PostgreSql;

    public void RunOn(StoreHost host) => _tables.RunOn(host);

    public Task<ProjectionRow> Load(CancellationToken cancellation) =>
        StandbySessions.OnPrimary(database, connection => _tables.Load(connection, cancellation), cancellation);

    public async Task<bool> IsUnchanged(long token, CancellationToken cancellation) =>
        await StandbySessions.OnPrimary(database, connection => _tables.ReadToken(connection, cancellation), cancellation)
            .ConfigureAwait(false) == token;

    public Task Reset(ProjectionRow next, CancellationToken cancellation) =>
        Write(token: null, next, within => ResetTables(within, cancellation), blamesEvents: false, cancellation);

    public Task<bool> Rebuild(long token, ProjectionRow next, CancellationToken cancellation) =>
        Write(token, next, within => ResetTables(within, cancellation), blamesEvents: false, cancellation);

    public Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation)
    {
        return Write(token, next, events.Count == 0 ? null : ApplyAll, blamesEvents: events.Count > 0, cancellation);

        async Task ApplyAll(DbTransaction transaction)
        {
            await _tables.RemoveErased(transaction, events, cancellation).ConfigureAwait(false);
            await withProjection(projection => projection.ApplyAny(events, transaction, cancellation)).ConfigureAwait(false);
        }
    }

    public Task<bool> Retry(long token, ProjectionRow next, ExportMark position, object skipped, CancellationToken cancellation) => Write(
        token,
        next,
        async transaction =>
        {
            await _tables.RemoveSkipped(transaction, position, cancellation).ConfigureAwait(false);
            await withProjection(projection => projection.ApplyAny([skipped], transaction, cancellation)).ConfigureAwait(false);
        },
        blamesEvents: true,
        cancellation);

    public Task<ProjectionRow?> Seize(long token, string runner, CancellationToken cancellation)
    {
        return StandbySessions.OnPrimary(database, SeizeOn, cancellation);

        async Task<ProjectionRow?> SeizeOn(DbConnection connection)
        {
            try
            {
                return await _tables.Seize(connection, token, runner, cancellation).ConfigureAwait(false);
            }
            catch (DbException locked) when (SqlErrors.IsTemporary(locked) && !SqlErrors.IsReadOnly(locked))
            {
                // The batch of another node has outlasted the statement's timeout.
                return null;
            }
        }
    }

    public Task<IReadOnlyList<ExportMark>> ListSkipped(CancellationToken cancellation) =>
        StandbySessions.OnPrimary(database, connection => _tables.ListSkipped(connection, cancellation), cancellation);

    public async Task<bool> MaySkip(object failed, Exception failure)
    {
        var skips = false;
        await withProjection(projection => Task.FromResult(skips = projection.SkipsAny(failed, failure))).ConfigureAwait(false);
        return skips;
    }

    public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation) =>
        Write(
            token,
            next,
            async transaction =>
            {
                await _tables.RemoveErased(transaction, [failed.Event!], cancellation).ConfigureAwait(false);
                await _tables.AddSkipped(transaction, failed, failure, cancellation).ConfigureAwait(false);
            },
            blamesEvents: false,
            cancellation);

    private async Task ResetTables(DbTransaction transaction, CancellationToken cancellation)
    {
        await _tables.ClearSkipped(transaction, cancellation).ConfigureAwait(false);
        await withProjection(projection => projection.Reset(transaction, cancellation)).ConfigureAwait(false);
    }

    private Task<bool> Write(
        long? token, ProjectionRow next, Func<DbTransaction, Task>? work, bool blamesEvents, CancellationToken cancellation) =>
        StandbySessions.OnPrimary(database, connection => Write(connection, token, next, work, blamesEvents, cancellation), cancellation);

    /// <summary>
    /// The row is written first, so that its lock excludes other runners. It is marked as incomplete until the work has returned.
    /// </summary>
    private async Task<bool> Write(
        DbConnection connection,
        long? token,
        ProjectionRow next,
        Func<DbTransaction, Task>? work,
        bool blamesEvents,
        CancellationToken cancellation)
    {
        var transaction = await connection.BeginTransactionAsync(cancellation).ConfigureAwait(false);
        await using var rollback = transaction.ConfigureAwait(false);
        var first = work is null ? next : next with { IsIncomplete = true };
        var isBatch = work is not null;
        if (await _tables.Replace(transaction, token, first, isBatch, cancellation).ConfigureAwait(false) is not { } write)
            return false;
        try
        {
            if (work is not null)
            {
                await work(transaction).ConfigureAwait(false);

                // A call that sees its cancellation may return before it has applied all events.
                cancellation.ThrowIfCancellationRequested();
                write = await _tables.Complete(connection, transaction, next, write, cancellation).ConfigureAwait(false);
            }

            await transaction.CommitAsync(cancellation).ConfigureAwait(false);
            _tables.OnCommitted(write);
            return true;
        }
        catch (Exception failure) when (blamesEvents && MayBeCausedByEvent(failure, connection, cancellation))
        {
            throw new EventFailedException("A batch of events has failed.", failure);
        }
    }

    private static bool MayBeCausedByEvent(Exception failure, DbConnection connection, CancellationToken cancellation) =>
        !cancellation.IsCancellationRequested && connection.State == ConnectionState.Open && !SqlErrors.IsIndependentOfEvents(failure);
}
