using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The further calls that <see cref="ProjectionOperations"/> needs of a store.</summary>
internal interface IOperableStore : IProjectionStore
{
    /// <summary>
    /// Replaces the token and the runner, whichever they are, and returns the resulting row. It waits for another runner's transaction.
    /// Returns null if the call must be repeated.
    /// </summary>
    Task<ProjectionRow?> Seize(long token, string runner, CancellationToken cancellation);

    /// <summary>Like <see cref="IProjectionStore.Reset"/>, whatever the row's version is. Returns false if it has another token.</summary>
    Task<bool> Rebuild(long token, ProjectionRow next, CancellationToken cancellation);

    /// <summary>Returns the positions of at most <see cref="ProjectionRow.MaxSkipped"/> skipped events. A timestamp may be zero.</summary>
    Task<IReadOnlyList<ExportMark>> ListSkipped(CancellationToken cancellation);

    /// <summary>Like <see cref="IProjectionStore.Apply"/>, for an event from <see cref="ListSkipped"/>. It then forgets the skip.</summary>
    Task<bool> Retry(long token, ProjectionRow next, ExportMark position, object skipped, CancellationToken cancellation);
}
