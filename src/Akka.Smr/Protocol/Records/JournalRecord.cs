using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The event stored in the journal: a record of the Raft core with the identity of its writer. See <see cref="StoredRecord"/>.
/// </summary>
internal sealed class JournalRecord(ReadOnlyMemory<byte> bytes) : ChecksummedPayload(bytes)
{
    private const int OverheadBytes = 240;

    public static JournalRecord Of(StoredRecord stored) => new(Write(stored).ToArray());

    /// <summary>
    /// Serializes a record into a <see cref="StorageEnvelope"/> without an intermediate copy, because under load records go on the large
    /// object heap.
    /// </summary>
    public static byte[] ToStore(StoredRecord stored) => StorageEnvelope.Write(
        stored.Promises is { IsRepairing: true } ? StorageEnvelope.RepairRecord : Manifests.JournalRecord, Write(stored));

    private static ProtoWriter Write(StoredRecord stored)
    {
        var record = stored.Record;
        var expected = OverheadBytes + CoreFields.SizeOf(record.Entries.Span);
        var writer = new ProtoWriter(expected);
        var start = BeginBody(ref writer, expected);
        writer.Group(1, stored.Group);
        writer.Identity(2, stored.Self);
        writer.Int64(3, stored.Incarnation);
        writer.Int64(4, record.Number);
        writer.Int64(5, stored.HardState.Term.Value);
        writer.Identity(6, stored.HardState.Vote);
        if (record.Snapshot is { } snapshot)
            writer.Snapshot(7, snapshot);
        if (record.TruncateFrom is { } from)
            writer.Present(8, (ulong)from.Value);
        writer.Entries(9, record.Entries.Span);
        writer.Int64(10, stored.NeededFrom);
        writer.Int64(11, stored.RecoveryFence.Epoch);
        writer.UInt64(12, stored.RecoveryFence.Round);
        writer.Int64(13, record.Committed.Value);
        writer.String(14, record.Conflict);
        writer.Bool(195, stored.MayBeClone);
        if (stored.Promises is { } promises)
            WritePromises(ref writer, promises);
        writer.Bool(571, record.DiscardsLog);
        EndBody(ref writer, start);
        return writer;
    }

    /// <summary>
    /// Deserializes the record. Throws <see cref="CorruptBytesException"/> for bytes that <see cref="Of"/> did not write, and another
    /// <see cref="System.Runtime.Serialization.SerializationException"/> for a record from a newer version.
    /// </summary>
    public StoredRecord Read()
    {
        var group = default(GroupId);
        var self = default(Identity);
        var vote = default(Identity);
        var fence = default(RecoveryFence);
        long incarnation = 0, number = 0, term = 0, neededFrom = 0, committed = 0;
        var (mayBeClone, discardsLog) = (false, false);
        LogPromises? promises = null;
        string? conflict = null;
        SnapshotMeta? snapshot = null;
        LogIndex? truncateFrom = null;
        ReadOnlyMemory<Entry> entries = default;
        for (var reader = Open(); reader.Next();)
        {
            switch (reader.Field)
            {
                case 1:
                    group = reader.Group();
                    break;
                case 2:
                    self = reader.Identity();
                    break;
                case 3:
                    incarnation = reader.Count();
                    break;
                case 4:
                    number = reader.Count();
                    break;
                case 5:
                    term = reader.Count();
                    break;
                case 6:
                    vote = reader.Identity();
                    break;
                case 7:
                    snapshot = reader.Snapshot();
                    break;
                case 8:
                    truncateFrom = new LogIndex(reader.Count());
                    break;
                case 9:
                    entries = reader.Entries();
                    break;
                case 10:
                    neededFrom = reader.Count();
                    break;
                case 11:
                    fence = fence with { Epoch = reader.Count() };
                    break;
                case 12:
                    fence = fence with { Round = reader.UInt64() };
                    break;
                case 13:
                    committed = reader.Count();
                    break;
                case 14:
                    conflict = reader.String();
                    break;
                case 195:
                    mayBeClone = reader.Bool();
                    break;
                case 570:
                    promises = ReadPromises(new ProtoReader(reader.Bytes()));
                    break;
                case 571:
                    discardsLog = reader.Bool();
                    break;
            }
        }

        var hardState = new HardState(new Term(term), vote);
        var record = new StorageRecord(number, hardState, snapshot, truncateFrom, entries)
        {
            Committed = new LogIndex(committed),
            Conflict = conflict,
            Promises = promises,
            DiscardsLog = discardsLog,
        };
        return new StoredRecord(group, self, incarnation, neededFrom, hardState, record) { RecoveryFence = fence, MayBeClone = mayBeClone };
    }

    private static void WritePromises(ref ProtoWriter writer, in LogPromises promises)
    {
        var start = writer.Begin(570);
        writer.Position(1, promises.Floor);
        writer.Position(2, promises.Committed.Id);
        writer.Fixed64(3, promises.Committed.TermHash);
        writer.Int64(4, promises.Lease.Ticks);
        writer.Bool(5, promises.IsRepairing);
        writer.End(start);
    }

    private static LogPromises ReadPromises(ProtoReader reader)
    {
        var read = default(LogPromises);
        while (reader.Next())
        {
            read = reader.Field switch
            {
                1 => read with { Floor = reader.Position() },
                2 => read with { Committed = read.Committed with { Id = reader.Position() } },
                3 => read with { Committed = read.Committed with { TermHash = reader.Fixed64() } },
                4 => read with { Lease = new TimeSpan(reader.Count()) },
                5 => read with { IsRepairing = reader.Bool() },
                _ => read,
            };
        }

        return read;
    }
}
