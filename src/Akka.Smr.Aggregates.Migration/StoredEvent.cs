namespace Akka.Smr.Aggregates.Migration;

/// <summary>One event of the old journal, as recovery delivers it.</summary>
/// <param name="SequenceNr">Its number in the journal.</param>
/// <param name="Events">The result of the journal's event adapters: one event, several, or none.</param>
/// <param name="Timestamp">The timestamp as stored by the journal; zero if unknown.</param>
internal sealed record StoredEvent(long SequenceNr, IReadOnlyList<object> Events, long Timestamp);
