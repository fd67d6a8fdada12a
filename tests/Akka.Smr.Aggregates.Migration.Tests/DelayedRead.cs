using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>A read journal whose queries wait until the test releases them.</summary>
internal sealed class DelayedRead(SqlReadJournal journal) : ICurrentEventsByPersistenceIdQuery
{
    public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource<bool> Released { get; } = new();

    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr)
    {
        Reached.TrySetResult();
        var events = journal.CurrentEventsByPersistenceId(persistenceId, fromSequenceNr, toSequenceNr);
        return Source.FromTask(Released.Task).ConcatMany(_ => events);
    }
}
