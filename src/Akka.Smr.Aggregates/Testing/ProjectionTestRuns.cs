using System.Data.Common;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>The runs of a <see cref="ProjectionTest"/>. Each differs from an earlier one in one respect, which names the mistake.</summary>
internal sealed class ProjectionTestRuns(TestedProjection projection, ProjectionTestTables tables, Func<Task> check)
{
    private const int MaxSmallBatch = 3;

    private const string ResetMistake =
        "Reset probably forgets a table that Apply writes, or a field of the projection. A rebuild would then start from old data.";

    private const string BatchMistake =
        "Apply probably depends on how the events are divided into batches. It must give the same tables for any division, so it must read "
        + "earlier results from the tables, and see its own changes within a batch.";

    private const string RollbackMistake =
        "The projection probably keeps state in a field or a service, which a rollback does not undo. Keep all state in the tables.";

    private const string PurgeMistake =
        "After a purge, a rebuild gets only the AggregateErased of an erased aggregate. Apply must not depend on its earlier events.";

    // Tests that share a database would see each other's rows, so they take turns.
    private static readonly SemaphoreSlim[] Turns = [.. Enumerable.Range(0, 64).Select(static _ => new SemaphoreSlim(1))];

    private Dictionary<string, long>? _afterFirstReset;
    private Dictionary<string, long>? _afterFirstRun;

    public static async Task Verify(
        ProjectionScope withProjection,
        DbDataSource database,
        object[] events,
        IReadOnlySet<string> ignoredTables,
        Func<DbConnection, Task> check,
        CancellationToken cancellation)
    {
        SqlProjectionBase first = null!;
        await withProjection(instance => Task.FromResult(first = instance)).ConfigureAwait(false);
        CheckKindOfEvents(first, events);
        var turn = Turns[(uint)StringComparer.Ordinal.GetHashCode(database.ConnectionString) % Turns.Length];
        await turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            // This connection also keeps a SQLite database in memory alive.
            var connection = await database.OpenConnectionAsync(cancellation).ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            var tables = await ProjectionTestTables.Of(connection, ignoredTables, cancellation).ConfigureAwait(false);
            var projection = new TestedProjection(first.Name, withProjection, database, tables, cancellation);
            await projection.Open().ConfigureAwait(false);
            await new ProjectionTestRuns(projection, tables, Check).RunAll(events, cancellation).ConfigureAwait(false);
        }
        finally
        {
            turn.Release();
        }

        // The check may close its connection.
        async Task Check()
        {
            var connection = await database.OpenConnectionAsync(cancellation).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
                await check(connection).ConfigureAwait(false);
        }
    }

    private static void CheckKindOfEvents(SqlProjectionBase projection, object[] events)
    {
        var isOfRegion = projection is SqlProjection;
        if (events.Any(one => one is AggregateEvent != isOfRegion))
        {
            throw new InvalidOperationException(
                $"{projection.GetType().Name} reads {(isOfRegion ? "aggregates" : "a replicated actor")}. Add its events with "
                + $"{(isOfRegion ? nameof(ProjectionTest.Given) : nameof(ProjectionTest.GivenPublished))}.");
        }
    }

    /// <summary>Omits the events that an erasure of the same aggregate follows.</summary>
    private static object[] AfterPurge(object[] events)
    {
        var erased = new HashSet<(string, string)>();
        var kept = new Stack<object>();
        foreach (var one in Enumerable.Reverse(events))
        {
            if (one is AggregateEvent { Event: AggregateErased } erasure)
                erased.Add((erasure.Region, erasure.AggregateId));
            else if (one is AggregateEvent happened && erased.Contains((happened.Region, happened.AggregateId)))
                continue;
            kept.Push(one);
        }

        return [.. kept];
    }

    private static void Compare(Dictionary<string, long> first, Dictionary<string, long> now, string moment)
    {
        foreach (var table in first.Keys.Union(now.Keys).Order(StringComparer.Ordinal))
        {
            if (now.GetValueOrDefault(table) != first.GetValueOrDefault(table))
            {
                throw new InvalidOperationException(
                    $"{moment}, the table {table} has {now.GetValueOrDefault(table)} rows, but it had {first.GetValueOrDefault(table)} in "
                    + $"the first run. If that is intended, pass the table to {nameof(ProjectionTest.IgnoreTables)}.");
            }
        }
    }

    private async Task RunAll(object[] events, CancellationToken cancellation)
    {
        var all = Math.Max(1, events.Length);
        List<Run> runs =
        [
            new("in one batch", "The projection or the check is wrong.", events, all),
            new("in one batch, after a second Reset", ResetMistake, events, all),
        ];
        if (AfterPurge(events) is var purged && purged.Length < events.Length)
            runs.Add(new("without the events of erased aggregates", PurgeMistake, purged, all) { IsChecked = false });
        for (var size = 1; size <= MaxSmallBatch && size < events.Length; size++)
            runs.Add(new($"in batches of {size}", BatchMistake, events, size));
        runs.Add(new("in batches of 1, each after a rolled-back attempt", RollbackMistake, events, 1) { RollsBack = true });

        foreach (var run in runs)
        {
            try
            {
                await Execute(run).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not NotForTestsException && !cancellation.IsCancellationRequested)
            {
                var mistake = failure is BatchFailedException ? BatchMistake : run.Mistake;
                throw new InvalidOperationException(
                    $"The projection \"{projection.Name}\" fails in the run {run.Name}. {mistake} The cause: {failure.Message}", failure);
            }
        }
    }

    private async Task Execute(Run run)
    {
        await projection.Reset().ConfigureAwait(false);
        var afterReset = await tables.CountRows().ConfigureAwait(false);
        Compare(_afterFirstReset ??= afterReset, afterReset, "After Reset");
        foreach (var batch in run.Events.Chunk(run.BatchSize))
        {
            if (run.RollsBack)
                await projection.ApplyAndRollBack(batch).ConfigureAwait(false);
            await projection.Apply(batch).ConfigureAwait(false);
        }

        if (!run.IsChecked)
            return;
        var afterRun = await tables.CountRows().ConfigureAwait(false);
        await check().ConfigureAwait(false);
        Compare(_afterFirstRun ??= afterRun, afterRun, "After the last event");
    }

    private sealed record Run(string Name, string Mistake, object[] Events, int BatchSize)
    {
        public bool RollsBack { get; init; }

        /// <summary>False if the tables may differ from those of the first run.</summary>
        public bool IsChecked { get; init; } = true;
    }
}
