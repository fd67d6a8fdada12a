using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Projections;

/// <summary>Observes and operates a projection or subscriber that this node has started, whichever node runs it. Thread-safe.</summary>
/// <remarks>
/// The waits continue while the source or the database is unavailable, during a pause or a rebuild, and during a short failure. They throw
/// if the projection is stuck: an earlier event has kept failing for three seconds, or for <c>max-lag</c> if its cause is temporary. They
/// have no timeout of their own, so pass a cancellation token.
/// </remarks>
public sealed class ProjectionClient
{
    private readonly ProjectionContext _context;
    private readonly ProjectionWaits _waits;

    internal ProjectionClient(ProjectionContext context) => (_context, _waits) = (context, new ProjectionWaits(context));

    /// <summary>The state and the lag, as this node has last seen them.</summary>
    public ProjectionStatus Status => _context.Monitor.Status;

    private ProjectionOperations Operations => field ??= new ProjectionOperations(_context);

    /// <summary>
    /// Waits until the tables have an aggregate's events of all commands and transactions that were acknowledged before the call.
    /// If the projection reads several regions, it waits for that id in each.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The projection has stopped or is stuck, or reads a replicated actor.</exception>
    /// <exception cref="SmrRejectedException">This node is leaving, or its site is not the primary.</exception>
    public Task WaitFor(string id, CancellationToken cancellationToken = default) => WaitForAggregate(region: null, id, cancellationToken);

    /// <summary>Like <see cref="WaitFor(string, CancellationToken)"/>, for an aggregate of one of the projection's regions.</summary>
    /// <param name="region">The aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The projection does not read the region.</exception>
    /// <exception cref="InvalidOperationException">The projection has stopped or is stuck, or reads a replicated actor.</exception>
    /// <exception cref="SmrRejectedException">This node is leaving, or its site is not the primary.</exception>
    public Task WaitFor(string region, string id, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        var projection = _context.Projection;
        return projection.SourceNames.Contains(region)
            ? WaitForAggregate(region, id, cancellationToken)
            : throw new ArgumentException($"{projection.Subject} reads [{projection.Source}], and not \"{region}\".", nameof(region));
    }

    /// <summary>Waits until the tables have all events that were acknowledged before the call. It asks every shard of a region.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The projection has stopped, or is stuck.</exception>
    /// <exception cref="SmrRejectedException">This node is leaving, or its site is not the primary of the region.</exception>
    public Task WaitUntilCurrent(CancellationToken cancellationToken = default) => _waits.Wait(region: null, id: null, cancellationToken);

    /// <summary>
    /// Pauses the projection on all nodes, also across restarts and deployments. The feeds retain its events meanwhile. A subscriber's
    /// current batch may still finish, and is delivered again after <see cref="Resume"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait for another node's batch.</param>
    /// <exception cref="SmrRejectedException">This site is a standby, or a subscriber's region is unavailable.</exception>
    public Task Pause(CancellationToken cancellationToken = default) => Operations.Pause(cancellationToken);

    /// <summary>Ends a pause. It has no effect on a projection that is not paused.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="SmrRejectedException">A subscriber's region is unavailable, or this site is a standby.</exception>
    public Task Resume(CancellationToken cancellationToken = default) => Operations.Resume(cancellationToken);

    /// <summary>
    /// Resets the projection with this node's code and version, and lets it begin again, also on the nodes where it has stopped. The task
    /// completes before it has caught up, and a pause continues. A subscriber gets all events again. One with <see cref="StartAt.Now"/> can
    /// be rebuilt only after it has stopped, and continues at the oldest retained event that it lacks.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The source lacks events that the projection needs. Nothing has changed.</exception>
    /// <exception cref="SmrRejectedException">The source is unavailable, or this site is a standby.</exception>
    public Task Rebuild(CancellationToken cancellationToken = default) => Operations.Rebuild(cancellationToken);

    /// <summary>
    /// Skips the event at which the projection fails, and records it for <see cref="RetrySkipped"/>. The task completes when the runner has
    /// passed the event. A paused projection skips it when it resumes.
    /// </summary>
    /// <param name="key">The value of <see cref="ProjectionStatus.FailingEvent"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">It does not fail at that event, or this node has another version.</exception>
    /// <exception cref="SmrRejectedException">A subscriber's region is unavailable, or this site is a standby.</exception>
    public Task Skip(string key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return Operations.Skip(key, cancellationToken);
    }

    /// <summary>
    /// Applies up to 10,000 skipped events with this node's code, one at a time. They arrive after the later events of their aggregates. An
    /// event that fails again, or that its source has deleted, stays skipped, and this node logs the cause.
    /// </summary>
    /// <param name="cancellationToken">Cancels the events that remain.</param>
    /// <returns>The number of events that were applied.</returns>
    /// <exception cref="InvalidOperationException">The projection has stopped, or this node has another version.</exception>
    /// <exception cref="SmrRejectedException">The source is unavailable, or this site is a standby.</exception>
    public Task<int> RetrySkipped(CancellationToken cancellationToken = default) => Operations.RetrySkipped(cancellationToken);

    private Task WaitForAggregate(string? region, string id, CancellationToken cancellation)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return _context.Projection.IsOfRegion
            ? _waits.Wait(region, id, cancellation)
            : throw new InvalidOperationException(
                $"{_context.Projection.Subject} reads a replicated actor, which has no aggregates. Call {nameof(WaitUntilCurrent)}.");
    }
}
