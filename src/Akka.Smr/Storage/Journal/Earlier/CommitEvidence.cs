using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Storage.Journal.Earlier;

/// <summary>
/// Derives the commit index that the records of version 1.1.0 lack. A leader logs a receipt only for entries that it has applied, so these
/// are committed in every log that has the receipt, even if the receipt itself is not.
/// </summary>
internal static class CommitEvidence
{
    /// <summary>Returns the record, with the last index of its receipts as the commit index if it has none.</summary>
    public static StorageRecord Complete(StorageRecord record)
    {
        if (record.Committed > LogIndex.Zero || Receipt.AllIn(record.Entries.Span) is not [.., var last])
            return record;
        return new StorageRecord(record.Number, record.HardState, record.Snapshot, record.TruncateFrom, record.Entries)
        {
            Committed = new LogIndex(Math.Max(last.Last, 0)),
            Conflict = record.Conflict,
            Promises = record.Promises,
        };
    }
}
