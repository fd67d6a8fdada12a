using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>A read journal whose plugin the migration cannot identify.</summary>
internal sealed class Wrapped(SqlReadJournal journal) : ICurrentEventsByPersistenceIdQuery
{
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        journal.CurrentEventsByPersistenceId(persistenceId, fromSequenceNr, toSequenceNr);
}
