using System.Data.Common;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Runs a projection's transactions through the runner's store, for a <see cref="ProjectionTest"/>.</summary>
internal sealed class TestedProjection
{
    private readonly ProjectionTestTables _tables;
    private readonly CancellationToken _cancellation;
    private readonly SqlProjectionStore _store;
    private ProjectionRow _row = ProjectionRow.Unused;
    private bool _rollsBack;

    public TestedProjection(
        string name, ProjectionScope withProjection, DbDataSource database, ProjectionTestTables tables, CancellationToken cancellation)
    {
        Name = name;
        _tables = tables;
        _cancellation = cancellation;
        _store = new SqlProjectionStore(
            database, ProjectionTestTables.RowPrefix + name, use => withProjection(projection => use(new Interceptor(this, projection))));
    }

    public string Name { get; }

    /// <exception cref="NotForTestsException">A runner has used the database.</exception>
    public async Task Open()
    {
        await _tables.RefuseIfUsedByRunner().ConfigureAwait(false);
        _row = await _store.Load(_cancellation).ConfigureAwait(false);
        await _tables.RefuseIfNotShared().ConfigureAwait(false);
    }

    /// <exception cref="NotForTestsException">It would delete rows that no test has written.</exception>
    public async Task Reset()
    {
        var next = new ProjectionRow(_row.Version + 1, "test", _row.Token + 1, []);
        await _store.Reset(next, _cancellation).ConfigureAwait(false);
        _row = next;
    }

    /// <summary>Commits a batch. Like a runner, it halves one that fails, and asks the projection whether to skip a single event.</summary>
    /// <returns>True if it has skipped an event.</returns>
    public async Task<bool> Apply(object[] batch)
    {
        var next = _row with { Token = _row.Token + 1 };
        try
        {
            if (!await _store.Apply(_row.Token, next, batch, _cancellation).ConfigureAwait(false))
                throw new NotForTestsException("Another process tests the same projection in it.");
            _row = next;
            return false;
        }
        catch (EventFailedException failed) when (failed.InnerException is { } cause)
        {
            if (batch is [var only])
                return await Skip(only, cause).ConfigureAwait(false);
            var skipsInFirstHalf = await Apply(batch[..(batch.Length / 2)]).ConfigureAwait(false);
            var skipsInSecondHalf = await Apply(batch[(batch.Length / 2)..]).ConfigureAwait(false);
            return skipsInFirstHalf || skipsInSecondHalf ? true : throw new BatchFailedException(batch.Length, cause);
        }
    }

    public async Task ApplyAndRollBack(object[] batch)
    {
        _rollsBack = true;
        try
        {
            await _store.Apply(_row.Token, _row with { Token = _row.Token + 1 }, batch, _cancellation).ConfigureAwait(false);
        }
        catch (EventFailedException)
        {
            // If the event itself fails, the next attempt reports it.
        }
        finally
        {
            _rollsBack = false;
        }
    }

    private async Task<bool> Skip(object failed, Exception cause)
    {
        if (await _store.MaySkip(failed, cause).ConfigureAwait(false))
            return true;
        var what = failed is AggregateEvent happened
            ? $"event {happened.Sequence} of \"{happened.AggregateId}\", of type {happened.Event.GetType().Name}"
            : $"event {((PublishedEvent)failed).Sequence}, of type {((PublishedEvent)failed).Event.GetType().Name}";
        throw new InvalidOperationException($"Apply fails for {what}: {cause.Message}", cause);
    }

    /// <summary>Acts within the store's transaction, after the projection's own code.</summary>
    private sealed class Interceptor(TestedProjection test, SqlProjectionBase projection)
        : SqlProjectionBase(projection.Name, projection.Version)
    {
        public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => test._row.Version > 0
            ? projection.Reset(transaction, cancellationToken)
            : test._tables.RefuseIfRowsAreDeleted(transaction, () => projection.Reset(transaction, cancellationToken));

        internal override async Task ApplyAny(IReadOnlyList<object> events, DbTransaction transaction, CancellationToken cancellation)
        {
            await projection.ApplyAny(events, transaction, cancellation).ConfigureAwait(false);
            if (test._rollsBack)
                throw new InvalidOperationException("The test rolls this attempt back.");
        }

        internal override bool SkipsAny(object failed, Exception exception) => projection.SkipsAny(failed, exception);
    }
}

/// <summary>Reports a batch that fails, although its events succeed in smaller batches.</summary>
internal sealed class BatchFailedException(int events, Exception cause)
    : InvalidOperationException($"A batch of {events} events fails, but its halves succeed: {cause.Message}", cause);
