using System.Runtime.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>The end of one log on a simulated disk. It is read from the journal's rows, without the node.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Epoch">The epoch that has written it.</param>
/// <param name="Last">Its last entry.</param>
/// <param name="Committed">The index up to which its replica has stored that it is committed.</param>
internal sealed record StoredLog(string Group, long Epoch, EntryId Last, long Committed)
{
    /// <summary>Returns the logs of a node that have readable records.</summary>
    public static List<StoredLog> AllOn(Host host)
    {
        var rows = host.Node.Disk.Journal.Rows;
        return
        [
            .. from id in rows.Keys.Order(StringComparer.Ordinal)
               where id.Split(':') is ["smr", _, _, _]
               let log = Of(id.Split(':')[1], [.. rows.Of(id).Select(static row => RecordIn(row.Value)).OfType<StoredRecord>()])
               where log is not null
               select log,
        ];
    }

    /// <summary>The record with which a replica stops has no promises, so those of an earlier one count.</summary>
    private static StoredLog? Of(string group, List<StoredRecord> records) =>
        records.FindLast(record => record.Group == records[^1].Group && record.Promises is not null) is { Promises: { } promises } last
        && !promises.IsRepairing
            ? new StoredLog(group, last.Group.Epoch, promises.Floor, promises.Committed.Id.Index.Value)
            : null;

    private static StoredRecord? RecordIn(byte[] row)
    {
        try
        {
            return StoredRow.Read(row) is { IsDeleted: false } stored
                ? (StorageEnvelope.Read(stored.Payload.Bytes) as JournalRecord)?.Read()
                : null;
        }
        catch (Exception corrupt) when (corrupt is SerializationException or InvalidDataException)
        {
            return null;
        }
    }
}
