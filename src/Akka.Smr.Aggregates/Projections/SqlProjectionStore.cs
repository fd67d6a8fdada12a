using System.Data;
using System.Data.Common;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Calls a function with an instance of the projection. With dependency injection, each call has a scope of its own.</summary>
internal delegate Task ProjectionScope(Func<SqlProjectionBase, Task> use);

/// <summary>Runs the transactions of a projection in PostgreSQL or SQLite. Thread-safe.</summary>
internal sealed class SqlProjectionStore(DbDataSource database, string name, ProjectionScope withProjection) : IProjectionStore
{
    private readonly ProjectionTables _tables = new(name);

    public async Task<ProjectionRow> Load(CancellationToken cancellation)
    {
        var connection = await database.OpenConnectionAsync(cancellation).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
            return await _tables.Load(connection, cancellation).ConfigureAwait(false);
    }

    public Task Reset(ProjectionRow next, CancellationToken cancellation) => Write(
        token: null,
        next,
        async transaction =>
        {
            await _tables.ClearSkipped(transaction, cancellation).ConfigureAwait(false);
            await withProjection(projection => projection.Reset(transaction, cancellation)).ConfigureAwait(false);
        },
        blamesEvents: false,
        cancellation);

    public Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation) => Write(
        token,
        next,
        events.Count == 0 ? null : transaction => withProjection(projection => projection.ApplyAny(events, transaction, cancellation)),
        blamesEvents: events.Count > 0,
        cancellation);

    public async Task<bool> MaySkip(object failed, Exception failure)
    {
        var skips = false;
        await withProjection(projection => Task.FromResult(skips = projection.SkipsAny(failed, failure))).ConfigureAwait(false);
        return skips;
    }

    public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation) =>
        Write(token, next, within => _tables.AddSkipped(within, failed, failure, cancellation), blamesEvents: false, cancellation);

    /// <summary>
    /// The row is written first, so that its lock excludes other runners. It is marked as incomplete until the work has returned.
    /// </summary>
    private async Task<bool> Write(
        long? token, ProjectionRow next, Func<DbTransaction, Task>? work, bool blamesEvents, CancellationToken cancellation)
    {
        var connection = await database.OpenConnectionAsync(cancellation).ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        var transaction = await connection.BeginTransactionAsync(cancellation).ConfigureAwait(false);
        await using var rollback = transaction.ConfigureAwait(false);
        if (!await _tables.Replace(transaction, token, next with { IsIncomplete = work is not null }, cancellation).ConfigureAwait(false))
            return false;
        try
        {
            if (work is not null)
            {
                await work(transaction).ConfigureAwait(false);
                await _tables.Complete(connection, transaction, next, cancellation).ConfigureAwait(false);
            }

            await transaction.CommitAsync(cancellation).ConfigureAwait(false);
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
