using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Projections;

/// <summary>Observes a projection that was started on this node, whichever node runs it at the moment. Thread-safe.</summary>
/// <remarks>
/// The waits continue while the source or the database is unavailable, during a rebuild, and while an event fails. They have no timeout of
/// their own, so pass a cancellation token.
/// </remarks>
public sealed class ProjectionClient
{
    private readonly ProjectionContext _context;
    private readonly ProjectionWaits _waits;

    internal ProjectionClient(ProjectionContext context) => (_context, _waits) = (context, new ProjectionWaits(context));

    /// <summary>The state and the lag, as this node has last seen them.</summary>
    public ProjectionStatus Status => _context.Monitor.Status;

    /// <summary>
    /// Waits until the tables have an aggregate's events of all commands and transactions that were acknowledged before the call.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The projection has stopped, or its source is a replicated actor.</exception>
    /// <exception cref="SmrRejectedException">This node is leaving, or its site is not the primary.</exception>
    public Task WaitFor(string id, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return _context.Projection.IsOfRegion
            ? _waits.Wait(id, cancellationToken)
            : throw new InvalidOperationException(
                $"{_context.Projection.Subject} reads a replicated actor, which has no aggregates. Call {nameof(WaitUntilCurrent)}.");
    }

    /// <summary>Waits until the tables have all events that were acknowledged before the call. It asks every shard of a region.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The projection has stopped.</exception>
    /// <exception cref="SmrRejectedException">This node is leaving, or its site is not the primary of the region.</exception>
    public Task WaitUntilCurrent(CancellationToken cancellationToken = default) => _waits.Wait(id: null, cancellationToken);
}
