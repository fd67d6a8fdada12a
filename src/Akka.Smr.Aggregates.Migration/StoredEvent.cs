using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>One event of the old journal, as recovery delivers it.</summary>
/// <param name="SequenceNr">Its number in the journal.</param>
/// <param name="Events">The result of the journal's event adapters: one event, several, or none.</param>
/// <param name="Timestamp">The timestamp as stored by the journal; zero if unknown.</param>
internal sealed record StoredEvent(long SequenceNr, IReadOnlyList<object> Events, long Timestamp)
{
    public ImportedEvent Convert(IPastAdapter adapter) =>
        new(Events is [var only] ? adapter.Event(only) : new EventGroup([.. Events.Select(adapter.Event)]), UtcTicksOf(Timestamp));

    // Journals store either ticks or milliseconds since 1970.
    private static long UtcTicksOf(long timestamp) =>
        timestamp >= DateTime.UnixEpoch.Ticks
            ? timestamp
            : DateTime.UnixEpoch.Ticks + (Math.Max(0, timestamp) * TimeSpan.TicksPerMillisecond);
}
