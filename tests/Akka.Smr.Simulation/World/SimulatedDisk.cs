using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.World;

/// <summary>How the next write ends.</summary>
internal enum WriteFault : byte
{
    /// <summary>It succeeds.</summary>
    None,

    /// <summary>It fails, and nothing was written.</summary>
    Fails,

    /// <summary>It is reported as failed, and was written nevertheless.</summary>
    FailsButLands,
}

/// <summary>
/// One member's disk: a journal of records, one of which may be in flight, and snapshot files. In a crash, the record in flight is either
/// lost or written. The disk is the ground truth for the checkers.
/// </summary>
internal sealed class SimulatedDisk
{
    private readonly List<StorageRecord> _records = [];
    private readonly Dictionary<TransferId, byte[]> _snapshots = [];
    private readonly SnapshotMeta? _founding;

    /// <summary>Creates a disk that contains a bootstrap snapshot, or an empty one.</summary>
    public SimulatedDisk(int number, MemberId member, MemberKind kind, SnapshotMeta? founding)
    {
        Number = number;
        Identity = new Identity(member, new StorageId(number + 1));
        Kind = kind;
        _founding = founding;
        Snapshot = founding;
        if (founding is null)
            return;
        DurableHard = new HardState(founding.Id.Term, default);
        _snapshots.Add(founding.Transfer, []);
    }

    /// <summary>The disk's unique number, which is its bit in the checkers' masks.</summary>
    public int Number { get; }

    /// <summary>The member id and the storage id.</summary>
    public Identity Identity { get; }

    /// <summary>The kind of member that uses the disk.</summary>
    public MemberKind Kind { get; }

    /// <summary>The record that is being written.</summary>
    public StorageRecord? InFlight { get; private set; }

    /// <summary>The log as a crash now would leave it.</summary>
    public ShadowLog Durable { get; } = new();

    /// <summary>The log including all submitted records.</summary>
    public ShadowLog Written { get; } = new();

    /// <summary>Term and vote as a crash now would leave them.</summary>
    public HardState DurableHard { get; private set; }

    /// <summary>The snapshot at the base of the durable log.</summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>The snapshot at the base of the submitted log.</summary>
    public SnapshotMeta? WrittenSnapshot { get; private set; }

    /// <summary>The number of the last durable record.</summary>
    public long LastRecord => _records.Count == 0 ? 0 : _records[^1].Number;

    /// <summary>The end of a discarded log, until the durable log is as up to date; otherwise zero.</summary>
    public EntryId Floor { get; private set; }

    /// <summary>True if the disk has ever discarded its log.</summary>
    public bool WasCorrupt { get; private set; }

    /// <summary>True while the disk does not respond.</summary>
    public bool IsStalled { get; set; }

    /// <summary>How the next write ends.</summary>
    public WriteFault NextWrite { get; set; }

    /// <summary>Starts writing a record.</summary>
    public void Begin(StorageRecord record)
    {
        InFlight = record;
        Replay(record, Written);
        WrittenSnapshot = record.Snapshot ?? WrittenSnapshot;
    }

    /// <summary>The record in flight is durable. Returns how many durable entries it truncated.</summary>
    public int CompleteWrite()
    {
        var record = InFlight!;
        InFlight = null;
        _records.Add(record);
        DurableHard = record.HardState ?? DurableHard;
        Snapshot = record.Snapshot ?? Snapshot;
        var truncated = Replay(record, Durable);
        Floor = Durable.Last.IsAtLeastAsUpToDateAs(Floor) ? EntryId.Zero : Floor;
        return truncated;
    }

    /// <summary>Loses everything but the values of the last record, and returns the record that starts the repair.</summary>
    public StorageRecord DiscardLog(SnapshotMeta founding)
    {
        var record = StorageRecord.Discarding(LastRecord, DurableHard, _records[^1].Promises!.Value, founding);
        (Floor, WasCorrupt, Snapshot) = (Floor == EntryId.Zero ? Durable.Last : Floor, true, founding);
        _records.Add(record);
        _snapshots.Clear();
        _snapshots.Add(founding.Transfer, []);
        Durable.CopyFrom(new ShadowLog());
        Crash();
        return record;
    }

    /// <summary>Discards the record in flight, to simulate a false flush.</summary>
    public void DiscardWrite() => InFlight = null;

    /// <summary>Discards submitted data that is not durable, because the process has ended.</summary>
    public void Crash()
    {
        InFlight = null;
        Written.CopyFrom(Durable);
        WrittenSnapshot = Snapshot;
    }

    /// <summary>Returns the state that a process would recover now.</summary>
    public RecoveredState Recover()
    {
        WrittenSnapshot = Snapshot;
        var state = _founding is null ? RecoveredState.Blank() : RecoveredState.Founded(_founding);
        foreach (var record in _records)
            state.Replay(record);
        return state;
    }

    /// <summary>Keeps the bytes of a snapshot.</summary>
    public void Keep(TransferId snapshot, byte[] bytes) => _snapshots[snapshot] = bytes;

    /// <summary>The bytes of a snapshot, or null if they are not here.</summary>
    public byte[]? Find(TransferId snapshot) => _snapshots.GetValueOrDefault(snapshot);

    /// <summary>Deletes all snapshots below an index.</summary>
    public void DropSnapshotsBelow(long index)
    {
        foreach (var id in _snapshots.Keys)
        {
            if (id.Id.Index.Value < index)
                _snapshots.Remove(id);
        }
    }

    private static int Replay(StorageRecord record, ShadowLog log)
    {
        var truncated = 0;
        if (record.Snapshot is { } snapshot && snapshot.Id.Index >= log.Base.Index)
            log.RebaseTo(snapshot.Id);
        if (record.TruncateFrom is { } from)
            truncated = log.TruncateFrom(from);
        foreach (var entry in record.Entries.Span)
        {
            if (entry.Index > log.Base.Index && !log.Append(entry))
                throw new Checkers.RuleViolationException("RecordOrder", $"record {record} leaves a gap behind {log.Last}");
        }

        return truncated;
    }
}
