using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Storage;

/// <summary>
/// Batches changes into atomic storage records, with one record in flight at a time. Changes made in the meantime join the next record.
/// Durability is tracked by record number, never by log index, because an index can be truncated and rewritten while the write of its
/// earlier entry is still in flight.
/// </summary>
internal sealed class RecordWriter
{
    private readonly int _maxEntries;
    private readonly long _maxBytes;
    private HardState? _durableHard;
    private HardState? _issuedHard;
    private LogIndex _written;
    private LogIndex? _truncateFrom;
    private SnapshotMeta? _snapshot;

    // The commit index that the last record stores, and whether a record is due only to store a later one.
    private LogIndex _issuedCommit;
    private bool _isCommitDue;

    // The contents of the record in flight.
    private HardState? _inFlightHard;
    private SnapshotMeta? _inFlightSnapshot;
    private LogIndex _inFlightLastIndex;

    public RecordWriter(long lastNumber, LogIndex durable, int maxEntries, long maxBytes)
    {
        LastNumber = lastNumber;
        Durable = durable;
        _written = durable;
        _maxEntries = maxEntries;
        _maxBytes = maxBytes;
    }

    /// <summary>The number of the last record issued.</summary>
    public long LastNumber { get; private set; }

    /// <summary>The number of the record in flight, or zero.</summary>
    public long InFlight { get; private set; }

    /// <summary>The index up to which the log is durable. Invariant: never exceeds the last log index.</summary>
    public LogIndex Durable { get; private set; }

    /// <summary>The stored hard state, or null until the first record of this incarnation is durable.</summary>
    public HardState? DurableHard => _durableHard;

    /// <summary>True once <see cref="NextForConflict"/> has returned its record.</summary>
    public bool HasIssuedConflict { get; private set; }

    /// <summary>True if exactly this term and vote are durable. No message may be sent until they are (§3.4, §3.8).</summary>
    public bool HasDurable(HardState hard) => _durableHard == hard;

    /// <summary>Records a truncation of the log. Entries from that index on no longer count, whether written or in flight.</summary>
    public void Truncate(LogIndex from)
    {
        if (from <= _written)
        {
            _truncateFrom = _truncateFrom is { } earlier ? LogIndex.Min(earlier, from) : from;
            _written = from.Previous;
        }

        LimitDurableTo(from.Previous);
    }

    /// <summary>Adds a locally taken snapshot to the next record, without changing the log.</summary>
    public void Add(SnapshotMeta own)
    {
        if (_snapshot is null || own.Id.Index > _snapshot.Id.Index)
            _snapshot = own;
    }

    /// <summary>Records that a snapshot has replaced the log. Of the stored entries, only those committed earlier remain valid.</summary>
    public void Replace(SnapshotMeta installed, LogIndex committed)
    {
        _snapshot = installed;
        _truncateFrom = installed.Id.Index.Next;
        _written = installed.Id.Index;
        LimitDurableTo(committed);
    }

    /// <summary>Makes a record due if a command is committed that no record marks as committed.</summary>
    public void RequestCommitRecord(RaftLog log, LogIndex committed)
    {
        for (var index = committed; index > _issuedCommit && index > log.Base.Index && !_isCommitDue; index = index.Previous)
        {
            var kind = log[index].Kind;
            _isCommitDue = kind != EntryKind.Noop && kind != EntryKind.Receipt && kind != EntryKind.Configuration;
        }
    }

    /// <summary>Returns a last record that stores a conflict and changes nothing else, or null while a record is in flight.</summary>
    public StorageRecord? NextForConflict(string conflict)
    {
        if (InFlight != 0)
            return null;
        (InFlight, HasIssuedConflict) = (++LastNumber, true);
        return new StorageRecord(LastNumber, null, null, null, default) { Conflict = conflict };
    }

    /// <summary>Returns the next record, or null if there is nothing to write or a record is in flight.</summary>
    public StorageRecord? Next(RaftLog log, HardState hard, LogIndex committed, IPromiseSource promises)
    {
        if (InFlight != 0)
            return null;

        var newHard = _issuedHard == hard ? (HardState?)null : hard;
        if (newHard is null && _snapshot is null && _truncateFrom is null && _written == log.Last.Index && !_isCommitDue)
            return null;

        // A snapshot's record repeats the hard state, so that the records before it can be deleted.
        if (_snapshot is not null)
            newHard = hard;

        var entries = log.Slice(_written.Next, log.Last.Index, _maxEntries, _maxBytes);
        LastNumber++;
        _written = new LogIndex(_written.Value + entries.Length);
        (_issuedCommit, _isCommitDue) = (LogIndex.Min(committed, _written), false);
        var record = new StorageRecord(LastNumber, newHard, _snapshot, _truncateFrom, entries)
        {
            Committed = _issuedCommit,
            Promises = promises.PromisesAt(_written),
        };
        _issuedHard = hard;
        _inFlightHard = hard;
        _inFlightSnapshot = _snapshot;
        _inFlightLastIndex = _written;
        _snapshot = null;
        _truncateFrom = null;
        InFlight = LastNumber;
        return record;
    }

    /// <summary>Marks the record in flight as durable. Returns the snapshot that it refers to, if any.</summary>
    public SnapshotMeta? Complete()
    {
        InFlight = 0;
        _durableHard = _inFlightHard;
        Durable = LogIndex.Max(Durable, _inFlightLastIndex);
        var snapshot = _inFlightSnapshot;
        _inFlightSnapshot = null;
        return snapshot;
    }

    // A shallow copy suffices: the referenced objects are immutable.
    public RecordWriter Clone() => (RecordWriter)MemberwiseClone();

    public void Encode(IStateWriter writer, LogIndex origin)
    {
        writer.Write(InFlight == 0 ? 0 : 1);
        EncodeHard(writer, _durableHard);
        EncodeHard(writer, _issuedHard);
        EncodeHard(writer, InFlight == 0 ? null : _inFlightHard);
        writer.Write(Durable.Value - origin.Value);
        writer.Write(_written.Value - origin.Value);
        writer.Write(InFlight == 0 ? -1 : _inFlightLastIndex.Value);
        writer.Write(_truncateFrom?.Value ?? -1);
        writer.Write(_snapshot?.Id.Index.Value ?? -1);
        writer.Write(_inFlightSnapshot?.Id.Index.Value ?? -1);
    }

    private static void EncodeHard(IStateWriter writer, HardState? hard)
    {
        writer.Write(hard?.Term.Value ?? -1);
        writer.WriteMember(hard?.Vote ?? Identity.None);
    }

    private void LimitDurableTo(LogIndex upTo)
    {
        Durable = LogIndex.Min(Durable, upTo);
        _inFlightLastIndex = LogIndex.Min(_inFlightLastIndex, upTo);
    }
}
