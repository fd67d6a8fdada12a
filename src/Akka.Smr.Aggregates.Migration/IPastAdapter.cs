namespace Akka.Smr.Aggregates.Migration;

/// <summary>Says what persistent actors and their past are as aggregates. It is asked on the node that moves them, and by several threads.</summary>
public interface IPastAdapter
{
    /// <summary>The id of the aggregate that a persistent actor becomes; null if it stays where it is.</summary>
    string? AggregateIdOf(string persistenceId);

    /// <summary>
    /// The event that one from the journal is here. It is one for one, so that each keeps its number: what means nothing any more becomes an event that changes
    /// nothing. The journal's event adapters run first, as in recovery, and this method is called for each event that they return.
    /// </summary>
    object Event(object persisted);

    /// <summary>The state of the aggregate that a snapshot of the actor is.</summary>
    object State(object snapshot);
}
