using System.Data.Common;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Tests a projection on a database, without a cluster. Not thread-safe.</summary>
/// <example>
/// <code>
/// await ProjectionTest.Of(new Balances(), database)
///     .Given("ann", new Deposited(200), new Deposited(50))
///     .Verify(connection => Assert.Equal(250, connection.ExecuteScalar&lt;long&gt;("select cents from balances")));
/// </code>
/// </example>
public sealed class ProjectionTest
{
    private readonly ProjectionScope _withProjection;
    private readonly DbDataSource _database;
    private readonly List<object> _events = [];
    private readonly Dictionary<(string Region, string Id), long> _sequences = [];
    private readonly HashSet<string> _ignoredTables = new(StringComparer.OrdinalIgnoreCase);
    private IReadOnlyDictionary<string, string> _metadata = CallMetadata.None;
    private DateTimeOffset _time = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private string _region = "region";

    private ProjectionTest(ProjectionScope withProjection, DbDataSource database)
    {
        ArgumentNullException.ThrowIfNull(database);
        _withProjection = withProjection;
        _database = database;
    }

    /// <summary>Creates a test that uses one instance for all transactions, as <c>RunProjection</c> does.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="database">A PostgreSQL or SQLite database for tests. The caller disposes it.</param>
    public static ProjectionTest Of(SqlProjectionBase projection, DbDataSource database)
    {
        ArgumentNullException.ThrowIfNull(projection);
        return new ProjectionTest(use => use(projection), database);
    }

    /// <summary>Creates a test that uses a new instance for each transaction, as <c>WithProjection</c> does.</summary>
    /// <param name="create">Creates the projection. The test disposes it.</param>
    /// <param name="database">A PostgreSQL or SQLite database for tests. The caller disposes it.</param>
    public static ProjectionTest Of(Func<SqlProjectionBase> create, DbDataSource database)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new ProjectionTest(use => UseAndDispose(create(), use), database);
    }

    /// <summary>Sets the region of the events that follow, for a projection that reads several.</summary>
    /// <param name="region">The region's name.</param>
    public ProjectionTest From(string region)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        _region = region;
        return this;
    }

    /// <summary>Sets the time of the events that follow. It is the start of the year 2000 by default.</summary>
    /// <param name="time">The time.</param>
    public ProjectionTest At(DateTimeOffset time)
    {
        _time = time.ToUniversalTime();
        return this;
    }

    /// <summary>Replaces the metadata of the events that follow.</summary>
    /// <param name="entries">The entries; none for events without metadata.</param>
    public ProjectionTest WithMetadata(params IEnumerable<(string Key, string Value)> entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        _metadata = CallMetadata.Merge(null, entries.Select(static entry => KeyValuePair.Create(entry.Key, entry.Value)));
        return this;
    }

    /// <summary>Adds events of an aggregate, and numbers them. An <see cref="AggregateErased"/> ends the aggregate.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="events">The events. An <see cref="IFormerEvent"/> is converted to its current type.</param>
    public ProjectionTest Given(string id, params IEnumerable<object> events)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        ArgumentNullException.ThrowIfNull(events);
        foreach (var @event in events)
        {
            ArgumentNullException.ThrowIfNull(@event, nameof(events));
            Given(new AggregateEvent(id, _sequences.GetValueOrDefault((_region, id)) + 1, @event)
            {
                At = _time,
                Metadata = _metadata,
                IsLast = @event is AggregateErased,
                Tags = @event switch { AggregateErased => [AggregateErased.Tag], AggregateRebuilt => [AggregateRebuilt.Tag], _ => [] },
            });
        }

        return this;
    }

    /// <summary>Adds an event with properties of your choice, such as its tags or <see cref="AggregateEvent.IsLast"/>.</summary>
    /// <param name="happened">The event. The test fills in an empty region and an empty key.</param>
    public ProjectionTest Given(AggregateEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        var region = happened.Region.Length > 0 ? happened.Region : _region;
        var key = happened.Key.Length > 0 ? happened.Key : $"{region}/{_events.Count + 1}";
        _sequences[(region, happened.AggregateId)] = happened.IsLast ? 0 : happened.Sequence;
        _events.Add(happened with { Event = EventCodec.Upcast(happened.Event), Region = region, Key = key });
        return this;
    }

    /// <summary>Adds events of a replicated actor, for an <see cref="ActorSqlProjection"/>, and numbers them.</summary>
    /// <param name="events">The events.</param>
    public ProjectionTest GivenPublished(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        foreach (var @event in events)
        {
            ArgumentNullException.ThrowIfNull(@event, nameof(events));
            _events.Add(new PublishedEvent(_events.Count + 1, _time, @event));
        }

        return this;
    }

    /// <summary>Excludes tables from the comparison of the numbers of rows, such as a table that <c>Reset</c> keeps on purpose.</summary>
    /// <param name="tables">The tables' names, without schema or quotes.</param>
    public ProjectionTest IgnoreTables(params IEnumerable<string> tables)
    {
        ArgumentNullException.ThrowIfNull(tables);
        _ignoredTables.UnionWith(tables);
        return this;
    }

    /// <summary>
    /// Resets the projection and applies the events several times: in one batch, again after a reset, in small batches, and with a
    /// rolled-back attempt before each commit. After each run it calls the check, and compares each table's number of rows with the first
    /// run's. The tables keep the result of the last run.
    /// </summary>
    /// <param name="check">Reads the tables through an open connection, and throws if they are wrong.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="InvalidOperationException">
    /// A run has failed, and the message names it and the likely mistake. Or the database is not one for tests: a runner has used it, or
    /// the first <c>Reset</c> would delete rows. Such a database keeps its rows.
    /// </exception>
    public Task Verify(Func<DbConnection, Task> check, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(check);
        return ProjectionTestRuns.Verify(_withProjection, _database, [.. _events], _ignoredTables, check, cancellationToken);
    }

    /// <inheritdoc cref="Verify(Func{DbConnection, Task}, CancellationToken)" />
    public Task Verify(Action<DbConnection> check, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(check);
        return Verify(
            connection =>
            {
                check(connection);
                return Task.CompletedTask;
            },
            cancellationToken);
    }

    private static async Task UseAndDispose(SqlProjectionBase projection, Func<SqlProjectionBase, Task> use)
    {
        try
        {
            await use(projection).ConfigureAwait(false);
        }
        finally
        {
            if (projection is IAsyncDisposable disposable)
                await disposable.DisposeAsync().ConfigureAwait(false);
            else
                (projection as IDisposable)?.Dispose();
        }
    }
}
