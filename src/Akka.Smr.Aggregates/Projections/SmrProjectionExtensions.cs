using System.Data.Common;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Regions;

namespace Akka.Smr.Projections;

/// <summary>Runs projections into SQL, and waits for them: <c>Smr.Get(system).Projection("balances").WaitFor(id)</c>.</summary>
public static class SmrProjectionExtensions
{
    /// <summary>
    /// Starts a projection on this node. Make the same call on any number of nodes: one of them applies the events, and another takes over
    /// if it fails. Failures of the source, the database or an event are retried.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="source">The name of a region or a replicated actor that was started on this node, if only as a proxy.</param>
    /// <param name="projection">The projection. Its methods are called one at a time.</param>
    /// <param name="database">
    /// The database: an <c>NpgsqlDataSource</c>, or the result of <c>SqliteFactory.Instance.CreateDataSource</c>. The caller disposes it.
    /// </param>
    /// <param name="cancellationToken">Stops the projection on this node.</param>
    /// <returns>
    /// A task that completes when the actor system shuts down. It fails with an <see cref="InvalidOperationException"/> if the projection
    /// needs a rebuild, cannot be rebuilt, or has another kind of database. That is also logged and shown in the status, so the task need
    /// not be awaited.
    /// </returns>
    /// <exception cref="InvalidOperationException">The source was not started on this node, or the projection already runs.</exception>
    public static Task RunProjection(
        this Smr smr, string source, SqlProjectionBase projection, DbDataSource database, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(source);
        ArgumentNullException.ThrowIfNull(projection);
        ArgumentNullException.ThrowIfNull(database);
        var store = new SqlProjectionStore(database, projection.Name, use => use(projection));
        return ProjectionRegistry.Of(smr.System).Start(ProjectionIdentity.Of(projection, source), store, cancellationToken);
    }

    /// <summary>Starts a projection of several regions on this node. <c>AggregateEvent.Region</c> tells their events apart.</summary>
    /// <inheritdoc cref="RunProjection(Smr, string, SqlProjectionBase, DbDataSource, CancellationToken)" path="/returns|/exception" />
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="regions">The names of regions that were started on this node. To change them, raise the projection's version.</param>
    /// <param name="projection">The projection. Its methods are called one at a time.</param>
    /// <param name="database">The database. The caller disposes it.</param>
    /// <param name="cancellationToken">Stops the projection on this node.</param>
    public static Task RunProjection(
        this Smr smr, IReadOnlyList<string> regions, SqlProjection projection, DbDataSource database,
        CancellationToken cancellationToken = default) =>
        smr.RunProjection(ProjectionIdentity.SourceOf(regions), projection, database, cancellationToken);

    /// <summary>Returns a projection or subscriber that was started on this node.</summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="name">The projection's name.</param>
    /// <exception cref="InvalidOperationException">The projection was not started on this node.</exception>
    public static ProjectionClient Projection(this Smr smr, string name)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return ProjectionRegistry.Of(smr.System).Find(name) ?? throw new InvalidOperationException(
            $"The projection \"{name}\" was not started on this node. Call WithProjection, WithSubscriber or their Run methods first. "
            + $"This node has [{string.Join(", ", smr.Projections().Select(static status => status.Name))}].");
    }

    /// <summary>Returns the status of each projection and subscriber that was started on this node, sorted by name.</summary>
    /// <param name="smr">The actor system's extension.</param>
    public static IReadOnlyList<ProjectionStatus> Projections(this Smr smr)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return ProjectionRegistry.StatusesOn(smr.System);
    }

    /// <summary>
    /// Lets the feeds of a source delete the events that they retain for a projection or subscriber that no longer reads it. The release
    /// that removes it can make the call at each start: other nodes continue to run it meanwhile. A subscriber's position is kept for a
    /// day, for a rollback. The call does not change the database.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="source">The name of the region or the replicated actor.</param>
    /// <param name="name">The projection's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The source was not started on this node, or the projection reads it here.</exception>
    public static Task RetireProjection(this Smr smr, string source, string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(source);
        ProjectionIdentity.CheckName(name);
        var projection = new ProjectionIdentity(name, 0, source, RegionExtension.Of(smr.System).Find(source) is not null);
        var registry = ProjectionRegistry.Of(smr.System);
        if (registry.StillReads(name, source))
            throw new InvalidOperationException($"{projection.Subject} still runs on this node. Remove it from this node first.");
        return projection.IsOfRegion
            ? registry.Retire(name, source, cancellationToken)
            : EventExport.Unsubscribe(new ExportSource(smr, source, IsRegion: false), projection.Subscription, cancellationToken);
    }
}
