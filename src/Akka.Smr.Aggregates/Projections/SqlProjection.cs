using System.Data.Common;
using Akka.Smr.Aggregates;

namespace Akka.Smr.Projections;

/// <summary>
/// Fills tables in PostgreSQL or SQLite from the events of aggregates, in one or several regions. Each event takes effect exactly once.
/// Start it with <c>WithProjection</c> or <c>RunProjection</c>.
/// </summary>
/// <param name="name">The name, which is unique in the database: up to 64 letters, digits, '-', '_' and '.'.</param>
/// <param name="version">The version, from 1. Raise it to rebuild the tables from the first event.</param>
public abstract class SqlProjection(string name, int version) : SqlProjectionBase(name, version)
{
    /// <summary>
    /// True to get the events of all shards and regions in one order, which a rebuild repeats. All events then wait while a shard has no
    /// leader. False keeps only the order of each aggregate's events, and the other shards continue.
    /// </summary>
    public virtual bool IsOrdered => true;

    /// <summary>
    /// Writes the next events to the tables. The call is repeated if its transaction fails, possibly on another node, so it must change
    /// nothing outside that transaction.
    /// </summary>
    /// <param name="events">1 to 32,000 events. See <see cref="IsOrdered"/> for their order.</param>
    /// <param name="transaction">The transaction for all statements. The runner commits it, together with the position.</param>
    /// <param name="cancellationToken">Signals that the runner is stopping, or that the call has taken a minute.</param>
    public abstract Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken);

    /// <summary>
    /// Returns true to skip an event that has failed on its own, and to record it in the table <c>smr_skipped</c>. By default, the event is
    /// retried until it succeeds, and all later ones wait. Of the database's errors, it is called only for invalid data, a violated
    /// constraint and an exception of a trigger or function. After 20 consecutive events of one type were skipped for the same such error,
    /// the projection waits for a correction or an operator.
    /// </summary>
    /// <param name="failed">The event. If it cannot be deserialized, its <c>Event</c> is the exception.</param>
    /// <param name="exception">The exception of <see cref="Apply"/> or the commit, or an <see cref="SmrUnreadableEventException"/>.</param>
    public virtual bool Skips(AggregateEvent failed, Exception exception) => false;

    internal sealed override Task ApplyAny(IReadOnlyList<object> events, DbTransaction transaction, CancellationToken cancellation) =>
        Apply([.. events.Cast<AggregateEvent>()], transaction, cancellation);

    internal sealed override bool SkipsAny(object failed, Exception exception) => Skips((AggregateEvent)failed, exception);
}
