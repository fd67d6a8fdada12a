using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The state of a recovered journal's writer: it completes the next record, and decides which records to delete and when a snapshot is due.
/// It does no I/O. One actor uses it: the <see cref="RecordsActor"/>, or the replica if that has a <see cref="DirectJournal"/>.
/// </summary>
internal sealed class RecordSequence(GroupSettings settings, Identity self, JournalReplay replay, RetainedRecords retained)
{
    private readonly long _incarnation = replay.Incarnation + 1;
    private readonly long _grownStep = Math.Max(1, settings.SnapshotAfterRecords / 10);
    private HardState _hardState = replay.HardState;

    // The group and the promises of the last durable record. A record that changes no log, such as a fence, repeats them.
    private (GroupId? Group, LogPromises? Promises) _durable = (replay.Group, replay.Promises);

    // A durable record declares that all records below this number may be deleted.
    private long _declared = replay.NeededFrom;

    /// <summary>The number of the last durable record.</summary>
    public long Last { get; private set; } = replay.Last;

    /// <summary>The record in flight; null for none.</summary>
    public StoredRecord? Writing { get; private set; }

    /// <summary>The sequence number of this incarnation's last deletion; zero for none.</summary>
    public long DeletedUpTo { get; private set; }

    /// <inheritdoc cref="JournalExtent" />
    public JournalExtent Extent => retained.ExtentFrom(_declared);

    /// <summary>Starts a write, and returns the event to store.</summary>
    public byte[] Begin(WriteRecord write)
    {
        if (Writing is not null || write.Record.Number != Last + 1)
            throw new InvalidOperationException(
                $"Cannot write record {write.Record.Number}: the last record is {Last}, with record "
                + $"{Writing?.Record.Number ?? 0} in flight.");

        _hardState = write.Record.HardState ?? _hardState;
        var neededFrom = write.ReplacesEarlier ? write.Record.Number : retained.NeededFrom;
        Writing = new StoredRecord(write.Group, self, _incarnation, neededFrom, _hardState, write.Record)
        {
            RecoveryFence = write.RecoveryFence,
            Promises = write.Record.Promises ?? (write.Group == _durable.Group ? _durable.Promises : null),
            MayBeClone = write.MayBeClone,
        };
        return JournalRecord.ToStore(Writing);
    }

    /// <summary>Reports that the record in flight is durable, as the event with this sequence number.</summary>
    public void Complete(long sequenceNr)
    {
        var stored = Writing!;
        (Writing, Last, _declared) = (null, stored.Record.Number, stored.NeededFrom);
        _durable = (stored.Group, stored.Promises);
        retained.Add(stored, sequenceNr);
    }

    /// <summary>Returns the request for a snapshot if one is due. It is repeated at intervals, or at once if forced.</summary>
    public JournalGrown? Growth(bool force)
    {
        var beyond = retained.SinceSnapshot - settings.SnapshotAfterRecords;
        return beyond >= 0 && (force || beyond % _grownStep == 0) ? new JournalGrown(retained.SinceSnapshot, retained.EntryBytes) : null;
    }

    /// <inheritdoc cref="RetainedRecords.Cover" />
    public void Cover(LogIndex covered) => retained.Cover(covered);

    /// <summary>Returns the sequence number up to which to delete next; null for none. A repair keeps all until it ends.</summary>
    public long? NextDeletion() => _durable.Promises is { IsRepairing: true } ? null : retained.NextStep(_declared, settings.TrimRecords);

    /// <inheritdoc cref="RetainedRecords.Deleted" />
    public void Deleted(long upToSequenceNr) => retained.Deleted(DeletedUpTo = upToSequenceNr);

    /// <inheritdoc cref="RetainedRecords.HoldsEntriesUpTo" />
    public bool HoldsEntriesUpTo(LogIndex index) => retained.HoldsEntriesUpTo(index);

    /// <summary>Describes a failed write.</summary>
    public static JournalFailed WriteFailure(long? number, Exception cause) =>
        JournalFailed.Of(cause, $"Record {number} failed to be written, although the write may still take effect: {cause.Message}");
}
