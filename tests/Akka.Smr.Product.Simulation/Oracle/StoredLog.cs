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
/// <param name="CommittedCommand">The index of its snapshot, or of a later command that its replica has stored as committed.</param>
internal sealed record StoredLog(string Group, long Epoch, EntryId Last, long CommittedCommand)
{
    private static readonly EntryKind[] WithoutCommand =
    [
        EntryKind.Noop, EntryKind.Configuration, EntryKind.OpenSession, EntryKind.Receipt, EntryKind.MachineVersion,
        EntryKind.DecisionsOn, EntryKind.AllUpgraded, EntryKind.FeatureLevel,
    ];

    /// <summary>The index at which a fork has begun this log; zero if none has, or if that record is trimmed.</summary>
    public long ForkedAt { get; init; }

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
            ? new StoredLog(group, last.Group.Epoch, promises.Floor, LastCommandIn(records, promises.Committed.Id.Index))
            {
                ForkedAt = SnapshotsIn(records).FirstOrDefault(IsFirstOfFork).Index.Value,
            }
            : null;

    private static IEnumerable<EntryId> SnapshotsIn(List<StoredRecord> records) =>
        records.Where(record => record.Group == records[^1].Group).Select(static record => record.Record.Snapshot?.Id).OfType<EntryId>();

    private static bool IsFirstOfFork(EntryId snapshot) => snapshot.Term.Value % RestoreIndexGap.TermGap == 0;

    /// <summary>Of several entries that were written at one index, the last counts.</summary>
    private static long LastCommandIn(List<StoredRecord> records, LogIndex committed)
    {
        var own = records.Where(record => record.Group == records[^1].Group).Select(static record => record.Record).ToList();
        var entries = own.SelectMany(static record => record.Entries.ToArray()).Reverse().DistinctBy(static entry => entry.Index)
            .ToDictionary(static entry => entry.Index.Value);
        var commands = entries.Keys.Where(index => index <= committed.Value && !WithoutCommand.Contains(entries[index].Kind));

        // A fork's first snapshot adds no command. If none follows, the next fork reports the index before that snapshot.
        var forkStarts = SnapshotsIn(records).Where(IsFirstOfFork).Select(static id => id.Index.Value);
        var snapshots = SnapshotsIn(records).Select(LastPossibleCommand).Except(forkStarts);
        return commands.Concat(snapshots).DefaultIfEmpty().Max();

        // A snapshot from another member may have replaced the stored entries.
        long LastPossibleCommand(EntryId snapshot)
        {
            var index = snapshot.Index.Value;
            var coversEntries = entries.TryGetValue(index, out var last) && last.Term == snapshot.Term;
            while (coversEntries && entries.TryGetValue(index, out var entry) && WithoutCommand.Contains(entry.Kind))
                index--;
            return index;
        }
    }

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
