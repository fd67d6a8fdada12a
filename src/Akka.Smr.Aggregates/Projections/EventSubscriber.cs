using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Projections;

namespace Akka.Smr.Projections;

/// <summary>The first event that a new subscriber gets.</summary>
public enum StartAt
{
    /// <summary>The first event of the region.</summary>
    Beginning,

    /// <summary>The first event that is published after the first node has started the subscriber.</summary>
    Now,
}

/// <summary>
/// Handles the events of one or more regions, for example to publish them to a broker. One node of the cluster delivers each event at least
/// once, in order. The region stores the position. Start it with <c>WithSubscriber</c> or <c>RunSubscriber</c>.
/// </summary>
public abstract class EventSubscriber
{
    /// <summary>Creates a subscriber.</summary>
    /// <param name="name">The name, which no projection or other subscriber may have: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="startAt">The first event. It has no effect once the subscriber has a stored position.</param>
    protected EventSubscriber(string name, StartAt startAt)
    {
        ProjectionIdentity.CheckName(name);
        if (!Enum.IsDefined(startAt))
            throw new ArgumentOutOfRangeException(nameof(startAt), startAt, "Pass StartAt.Beginning or StartAt.Now.");
        Name = name;
        StartAt = startAt;
    }

    /// <summary>The name under which the region stores the subscriber's position.</summary>
    public string Name { get; }

    /// <summary>The first event of a subscriber that has no stored position.</summary>
    public StartAt StartAt { get; }

    /// <inheritdoc cref="SqlProjection.IsOrdered" />
    public virtual bool IsOrdered => true;

    /// <summary>
    /// True to do without the events that the feeds have deleted before they were delivered, and without those that a migration has
    /// replaced by a snapshot. By default, the subscriber stops.
    /// </summary>
    public virtual bool AcceptsTrimmedFeed => false;

    /// <summary>
    /// Handles the next events. If the call or its node fails, the events are delivered again, possibly on another node and in other
    /// batches. Use <see cref="AggregateEvent.Key"/> to recognize a repetition.
    /// </summary>
    /// <param name="events">1 to 1,000 events, in order.</param>
    /// <param name="cancellationToken">
    /// Signals that this node ceases to run the subscriber, or that the call has taken a minute. The events are then delivered again,
    /// whether the call returns or throws.
    /// </param>
    public abstract Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken);

    /// <summary>
    /// Returns true to skip an event that has failed on its own. By default, the event is retried until it succeeds, and all later ones
    /// wait. It is not called for a timeout, a cancellation, a temporary error of a database, or an unavailable region. After 20
    /// consecutive events of one type were skipped for the same error of a database, the subscriber waits for an operator.
    /// </summary>
    /// <param name="failed">The event. If it cannot be deserialized, its <c>Event</c> is the exception.</param>
    /// <param name="exception">The exception of <see cref="Handle"/>, or an <see cref="SmrUnreadableEventException"/>.</param>
    public virtual bool Skips(AggregateEvent failed, Exception exception) => false;
}
