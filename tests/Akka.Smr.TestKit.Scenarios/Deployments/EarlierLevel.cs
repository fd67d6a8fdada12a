using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Storage;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Storage;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Turns simulated disks into those of a cluster that has held a feature level which this release does not write.</summary>
internal static class EarlierLevel
{
    /// <summary>
    /// Stops the nodes, and replaces the level in their logs. The groups must have no snapshot, and the same replies at both levels.
    /// </summary>
    public static void Leave(int level, IEnumerable<SimulatedNode> nodes)
    {
        var replaced = 0;
        foreach (var node in nodes)
        {
            if (node.State != NodeState.Down)
                node.Crash();
            var rows = node.Disk.Journal.Rows;
            foreach (var id in rows.Keys.Where(static id => id.Split(':') is ["smr", _, _, _]).ToList())
            {
                foreach (var (number, row) in rows.Of(id).ToList())
                    rows.Set(id, number, InRow(StoredRow.Read(row)).Write());
            }
        }

        Assert.NotEqual(0, replaced);

        StoredRow InRow(StoredRow row)
        {
            if (row.IsDeleted || (StorageEnvelope.Read(row.Payload.Bytes) as JournalRecord)?.Read() is not { Record: var old } stored)
                return row;
            var entries = Array.ConvertAll(old.Entries.ToArray(), InEntry);
            var record = new StorageRecord(old.Number, old.HardState, old.Snapshot, old.TruncateFrom, entries)
            {
                Committed = old.Committed,
                Promises = old.Promises,
            };
            return row with { Payload = row.Payload with { Bytes = JournalRecord.ToStore(stored with { Record = record }) } };
        }

        Entry InEntry(Entry entry)
        {
            if (entry.Kind != EntryKind.FeatureLevel)
                return entry;
            replaced++;
            var lowered = new Entry(entry.Id, entry.Kind, entry.ClusterTimeTicks, entry.UtcTicks, VersionChange.Encode(level));
            return entry.IsStripped ? lowered.Stripped() : lowered;
        }
    }
}
