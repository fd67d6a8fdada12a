using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal.Earlier;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Rebuilds the state from the records, in order. A journal that begins with record 1 starts from an empty state. A trimmed journal starts
/// from the newest snapshot that it points to. That snapshot covers everything before it, so older snapshot pointers and the covered
/// entries are ignored.
/// </summary>
internal sealed class JournalReplay(Identity self)
{
    private RecoveredState _whole = RecoveredState.Blank();

    // True from the record that moves the storage to a successor, or discards the log. No earlier record is needed after it.
    private bool _isAfresh;

    // The buffered records of a trimmed journal. Its starting snapshot is known only after the last record.
    private readonly List<StorageRecord> _held = [];
    private Raft.Snapshots.SnapshotMeta? _newest;

    // The description of a gap, which is an error unless all records before it were allowed to be deleted.
    private string? _gap;

    /// <summary>The group that the records belong to.</summary>
    public GroupId? Group { get; private set; }

    /// <summary>The number of records.</summary>
    public long Records { get; private set; }

    /// <summary>The number of the first existing record, or zero.</summary>
    public long First { get; private set; }

    /// <summary>The number of the last record, or zero.</summary>
    public long Last { get; private set; }

    /// <summary>The journal's last incarnation number, or zero.</summary>
    public long Incarnation { get; private set; }

    /// <summary>Term and vote.</summary>
    public HardState HardState { get; private set; }

    /// <summary>Records below this number may be missing.</summary>
    public long NeededFrom { get; private set; } = 1;

    /// <summary>The fence of the last record.</summary>
    public RecoveryFence RecoveryFence { get; private set; }

    /// <inheritdoc cref="StoredRecord.MayBeClone" />
    public bool MayBeClone { get; private set; }

    /// <summary>The promises of the last record.</summary>
    public LogPromises? Promises { get; private set; }

    private bool IsTrimmed => First > 1 && !_isAfresh;

    /// <summary>Adds the next record. Throws <see cref="CorruptJournalException"/> if it is not a valid successor.</summary>
    public void Add(StoredRecord stored)
    {
        Check(stored);
        var record = CommitEvidence.Complete(stored.Record);
        if (Group is { } group && stored.Group != group)
            StartAfresh();
        if (Records > 0 && record.Number > Last + 1)
            RestartAfterGap(record, stored.Incarnation);
        if (record.DiscardsLog)
            StartAfresh();
        First = Records == 0 ? record.Number : First;
        Records++;
        Last = record.Number;
        Group = stored.Group;
        Incarnation = stored.Incarnation;
        HardState = stored.HardState;
        RecoveryFence = stored.RecoveryFence;
        Promises = stored.Promises;
        MayBeClone = stored.MayBeClone;
        NeededFrom = Math.Max(NeededFrom, stored.NeededFrom);
        if (IsTrimmed)
            Hold(record);
        else
            Replay(_whole, record);
    }

    /// <summary>Returns the recovered state; null if there are no records.</summary>
    public RecoveredState? Finish()
    {
        if (Records == 0)
            return null;
        if (First > NeededFrom)
            throw new CorruptJournalException(
                _gap ?? $"The journal begins with record {First}, but records from {NeededFrom} on were never deleted: the first ones "
                    + $"are missing.");
        if (!IsTrimmed)
            return _whole;

        if (_newest is null)
            throw new CorruptJournalException(
                $"The journal begins with record {First} and points to no snapshot: the record with the snapshot pointer is missing.");
        var state = RecoveredState.Founded(_newest);
        foreach (var record in _held)
            Replay(state, record);
        return state;
    }

    /// <summary>
    /// Discards the records before a gap. An abandoned write may land long after its incarnation has ended, when the records around it have
    /// been deleted. Such a stray record is not part of the later incarnation's records, which declare themselves whether they are complete
    /// without it.
    /// </summary>
    private void RestartAfterGap(StorageRecord record, long incarnation)
    {
        _gap = $"Record {record.Number} follows record {Last}: records in between are missing.";
        if (incarnation <= Incarnation)
            throw new CorruptJournalException(_gap);
        Records = 0;
        _held.Clear();
        (_newest, _isAfresh) = (null, false);
    }

    private void StartAfresh()
    {
        _held.Clear();
        (_whole, _newest, _isAfresh) = (RecoveredState.Blank(), null, true);
    }

    private void Check(StoredRecord stored)
    {
        var number = stored.Record.Number;
        if (number <= 0)
            throw new CorruptJournalException("A record has no number.");
        if (Records > 0 && number <= Last)
            throw CorruptJournalException.OfOtherWriter($"Record {number} follows record {Last}: the journal had two writers.");
        if (stored.Self != self)
            throw CorruptJournalException.OfOtherWriter(
                $"Record {number} was written by {stored.Self}, but this storage is {self}: the journal was copied from elsewhere.");
        if (Group is { } group && stored.Group != group && !stored.Group.Succeeds(group))
            throw CorruptJournalException.OfOtherWriter(
                $"Record {number} belongs to group {stored.Group}, and those before it to {group}.");
        if (stored.Incarnation < Incarnation)
            throw CorruptJournalException.OfOtherWriter(
                $"Record {number} was written in incarnation {stored.Incarnation} after records of incarnation {Incarnation}: the journal "
                + $"had two writers.");
    }

    private void Hold(StorageRecord record)
    {
        if (record.Snapshot is { } snapshot)
        {
            _newest = snapshot;
            for (var i = 0; i < _held.Count; i++)
                _held[i] = WithoutCovered(_held[i], snapshot);
        }

        _held.Add(WithoutSnapshot(record, record.Entries));
    }

    private static StorageRecord WithoutSnapshot(StorageRecord record, ReadOnlyMemory<Raft.Log.Entry> entries) =>
        new(record.Number, record.HardState, null, record.TruncateFrom, entries)
        {
            Committed = record.Committed,
            Conflict = record.Conflict,
            Promises = record.Promises,
        };

    private static StorageRecord WithoutCovered(StorageRecord record, Raft.Snapshots.SnapshotMeta snapshot)
    {
        var covered = 0;
        while (covered < record.Entries.Length && record.Entries.Span[covered].Index <= snapshot.Id.Index)
            covered++;

        // Copy, so that the dropped entries can be garbage-collected.
        return covered == 0 ? record : WithoutSnapshot(record, record.Entries[covered..].ToArray());
    }

    private static void Replay(RecoveredState state, StorageRecord record)
    {
        try
        {
            state.Replay(record);
        }
        catch (InvalidDataException damage)
        {
            throw new CorruptJournalException(damage.Message);
        }
    }
}
