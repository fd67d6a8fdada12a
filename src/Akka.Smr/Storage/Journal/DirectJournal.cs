using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Writes a replica's records straight to the embedded journal, past the records' actor and the journal's actor. The
/// <see cref="RecordsActor"/> still recovers the records, saves the high-water mark and reports failures.
/// </summary>
internal sealed class DirectJournal : IRecordWriter
{
    // More entries in one record mean that further commands arrive during its flush. Measured: a loop that flushes gains with one
    // client, and loses with 64.
    private const int MaxSmallEntries = 2;

    private readonly EmbeddedAppender _appender;
    private readonly RecordSequence _records;
    private readonly IActorRef _replica;
    private readonly IActorRef _journal;
    private readonly IActorRef _recordsActor;
    private readonly Action<Exception?> _completed;
    private long _sequenceNr;

    // The number of the record in flight. The thread that completes the write reads it.
    private long _writing;

    /// <param name="appender">The embedded journal.</param>
    /// <param name="records">The recovered state.</param>
    /// <param name="sequenceNr">The highest sequence number in the journal.</param>
    /// <param name="replica">The replica's actor.</param>
    /// <param name="context">The context of the <see cref="RecordsActor"/>.</param>
    public DirectJournal(EmbeddedAppender appender, RecordSequence records, long sequenceNr, IActorRef replica, IActorContext context)
    {
        (_appender, _records, _sequenceNr) = (appender, records, sequenceNr);
        (_replica, _journal, _recordsActor) = (replica, context.Parent, context.Self);
        _completed = OnCompleted;
    }

    public void Write(WriteRecord write)
    {
        var bytes = _records.Begin(write);
        _writing = write.Record.Number;
        _appender.Append(++_sequenceNr, bytes, isSmall: write.Record.Entries.Length <= MaxSmallEntries, _completed);
    }

    public void OnWritten()
    {
        _records.Complete(_sequenceNr);
        if (_records.Growth(force: false) is { } grown)
            _replica.Tell(grown, _journal);
        DeleteCovered();
    }

    public void Trim(LogIndex covered)
    {
        _records.Cover(covered);
        DeleteCovered();
    }

    public void Locate(LocateRecords request) => request.ReplyTo.Tell(_records.Extent, _replica);

    public void Purge(PurgeFiles request)
    {
        if (_records.HoldsEntriesUpTo(request.Index))
            request.Continue(PurgeFiles.RecordsRemain);
        else
            _recordsActor.Tell(request with { DeletedUpTo = _records.DeletedUpTo }, _replica);
    }

    /// <summary>Requests all due deletions as one, which the embedded journal writes as a single mark.</summary>
    public void DeleteCovered()
    {
        long? last = null;
        while (_records.NextDeletion() is { } upTo)
        {
            _records.Deleted(upTo);
            last = upTo;
        }

        if (last is { } sequenceNr)
            DeleteUpTo(sequenceNr);
    }

    /// <summary>Runs on the thread that has flushed.</summary>
    private void OnCompleted(Exception? failure)
    {
        if (failure is not null)
        {
            _recordsActor.Tell(RecordSequence.WriteFailure(_writing, failure), _replica);
            return;
        }

        // The records actor gets the number first, so that its last high-water mark covers what the replica has acknowledged.
        var written = new RecordWritten(_writing);
        _recordsActor.Tell(written, _replica);
        _replica.Tell(written, _journal);
    }

    private void DeleteUpTo(long sequenceNr) =>
        _appender.Delete(sequenceNr, failure => _recordsActor.Tell(new Persistence.DeleteMessagesFailure(failure, sequenceNr), _replica));
}
