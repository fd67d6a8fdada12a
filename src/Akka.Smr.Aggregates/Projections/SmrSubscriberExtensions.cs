using Akka.Smr.Aggregates.Projections;

namespace Akka.Smr.Projections;

/// <summary>Runs subscribers. <see cref="SmrProjectionExtensions.Projection"/> observes and operates them like projections.</summary>
public static class SmrSubscriberExtensions
{
    /// <summary>
    /// Starts a subscriber on this node. Make the same call on any number of nodes: one of them delivers the events, and another takes over
    /// if it fails. Failures of the region or of an event are retried.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="region">The name of a region that was started on this node, if only as a proxy.</param>
    /// <param name="subscriber">The subscriber. Its methods are called one at a time, unless a call ignores its cancellation.</param>
    /// <param name="cancellationToken">Stops the subscriber on this node.</param>
    /// <returns>
    /// A task that completes when the actor system shuts down. It fails with an <see cref="InvalidOperationException"/> if the subscriber's
    /// next events were deleted. That is also logged and shown in the status, so the task need not be awaited.
    /// </returns>
    /// <exception cref="InvalidOperationException">A region was not started on this node, or the name is in use here.</exception>
    public static Task RunSubscriber(this Smr smr, string region, EventSubscriber subscriber, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        return smr.RunSubscriber([region], subscriber, cancellationToken);
    }

    /// <inheritdoc cref="RunSubscriber(Smr, string, EventSubscriber, CancellationToken)" path="/*[not(self::param)]" />
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="regions">The names of regions that were started on this node, in any order.</param>
    /// <param name="subscriber">The subscriber. Its methods are called one at a time, unless a call ignores its cancellation.</param>
    /// <param name="cancellationToken">Stops the subscriber on this node.</param>
    public static Task RunSubscriber(
        this Smr smr, IReadOnlyList<string> regions, EventSubscriber subscriber, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(subscriber);
        var identity = ProjectionIdentity.Of(subscriber, ProjectionIdentity.SourceOf(regions));
        return ProjectionRegistry.Of(smr.System).Start(identity, use => use(subscriber), cancellationToken);
    }
}
