namespace Akka.Smr.Projections;

/// <summary>The part that a node has in a projection.</summary>
public enum ProjectionState
{
    /// <summary>Another node runs the projection, or this node is about to try.</summary>
    Waiting,

    /// <summary>This node applies the events.</summary>
    Running,

    /// <summary>An operator has paused the projection, or this node's site is not the primary.</summary>
    Paused,

    /// <summary>The database has a higher version of the projection, so this node does not run its own.</summary>
    Superseded,

    /// <summary>The projection has ended on this node.</summary>
    Stopped,
}

/// <summary>A projection or a subscriber as one node sees it.</summary>
public sealed record ProjectionStatus
{
    /// <summary>The projection's name.</summary>
    public required string Name { get; init; }

    /// <summary>The version of this node's code.</summary>
    public required int Version { get; init; }

    /// <summary>The name of the region or the replicated actor.</summary>
    public required string Source { get; init; }

    /// <summary>This node's part.</summary>
    public ProjectionState State { get; init; }

    /// <summary>The address of the node that runs the projection; null if none is known.</summary>
    public string? Runner { get; init; }

    /// <summary>The age of the oldest uncommitted event. It also grows during a pause, or an outage of source or database.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>The reason why the projection does not advance; null for none. It has no content of events.</summary>
    public string? Problem { get; init; }

    /// <summary>True for an <see cref="EventSubscriber"/>. Its version is always 1.</summary>
    public bool IsSubscriber { get; init; }

    /// <summary>True from <see cref="ProjectionClient.Pause"/> until <see cref="ProjectionClient.Resume"/>.</summary>
    public bool IsPausedByOperator { get; init; }

    /// <summary>The key of the event at which the projection fails, for <see cref="ProjectionClient.Skip"/>; null for none.</summary>
    public string? FailingEvent { get; init; }

    /// <summary>The number of events that were skipped, and not applied since. At most 10,000 are counted.</summary>
    public int Skipped { get; init; }

    /// <summary>
    /// True if the projection has stopped, if the database refuses its statements, or if its lag exceeds
    /// <c>akka.smr.projections.max-lag</c>. A paused one is degraded only after a day, because the feeds retain its events meanwhile.
    /// </summary>
    public bool IsDegraded { get; init; }
}
