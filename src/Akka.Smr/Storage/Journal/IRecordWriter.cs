using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// A replica's way to write to its journal. Outcomes arrive as the messages <see cref="RecordWritten"/>, <see cref="JournalGrown"/> and
/// <see cref="JournalFailed"/>, with the <see cref="JournalActor"/> as sender. Only the replica's actor calls it.
/// </summary>
internal interface IRecordWriter
{
    /// <summary>Persists a record. Only one write may be in flight.</summary>
    void Write(WriteRecord write);

    /// <summary>Called when <see cref="RecordWritten"/> has arrived for the write in flight.</summary>
    void OnWritten();

    /// <summary>Allows deleting the records whose entries a durable snapshot covers up to this index.</summary>
    void Trim(LogIndex covered);

    /// <summary>Replies with the <see cref="JournalExtent"/>.</summary>
    void Locate(LocateRecords request);

    /// <summary>Removes the bytes of the deleted records from the journal's files, and passes the request on.</summary>
    void Purge(PurgeFiles request);
}
