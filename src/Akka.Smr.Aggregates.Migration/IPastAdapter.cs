namespace Akka.Smr.Aggregates.Migration;

/// <summary>
/// The migration adapter: converts the ids, events and snapshots of persistent actors to those of aggregates. It is called on the migrating
/// node, from several threads.
/// </summary>
public interface IPastAdapter
{
    /// <summary>Returns the id of the aggregate that a persistent actor becomes; null to skip the actor.</summary>
    string? AggregateIdOf(string persistenceId);

    /// <summary>
    /// Converts a journal event. The conversion is one to one, so that each event keeps its sequence number: convert an obsolete event to
    /// one that changes nothing. The journal's event adapters run first, as in recovery, and this method is called for each event that they
    /// return.
    /// </summary>
    object Event(object persisted);

    /// <summary>Converts a snapshot of the actor to the aggregate's state.</summary>
    object State(object snapshot);
}
