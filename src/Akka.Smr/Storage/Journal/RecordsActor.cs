using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Reads and writes the journal records of one storage. It acknowledges a record only once it is durable. Any failure stops it, because the
/// content of the storage is then unknown.
/// </summary>
internal sealed class RecordsActor : UntypedPersistentActor
{
    private readonly ActorTimers _timers = new(Context);
    private readonly GroupSettings _settings;
    private readonly Identity _self;
    private readonly IActorRef _replica;
    private readonly RetainedRecords _retained = new();
    private readonly HighWaterMarkWriter _mark;
    private readonly RecordReader _reader;
    private readonly long _grownStep;

    // Null once the recovered state has been sent to the replica.
    private JournalReplay? _replay;
    private RecoveredState? _recovered;

    private HardState _hardState;
    private long _incarnation;
    private long _last;

    // A durable record declares that all records below this number may be deleted.
    private long _declared;

    private StoredRecord? _writing;
    private long? _deleting;

    // A write that waits for a deletion in progress; there is at most one.
    private WriteRecord? _waiting;

    public RecordsActor(GroupSettings settings, Identity self, IActorRef replica)
    {
        _settings = settings;
        _self = self;
        _replica = replica;
        _replay = new JournalReplay(self);
        _grownStep = Math.Max(1, settings.SnapshotAfterRecords / 10);
        PersistenceId = JournalIds.Records(settings, self.Storage);
        JournalPluginId = settings.JournalPluginId;
        SnapshotPluginId = settings.SnapshotPluginId;
        var sharedMarks = SharedHighWaterMarkStores.For(Context.System, settings, SnapshotStore, Context.Dispatcher.Id);
        _mark = new HighWaterMarkWriter(
            JournalIds.Mark(settings, self.Storage), self.Storage, Self, _timers, SnapshotStore, sharedMarks, settings.JournalWriteTimeout);
        _reader = new RecordReader(PersistenceId, settings, Context, _timers, Journal, OnRecordRead, OnReadCompleted);
    }

    public override string PersistenceId { get; }

    // Akka.NET's recovery only determines the highest sequence number, for the next write. The records are read separately.
    public override Recovery Recovery => Recovery.None;

    public static Props Props(GroupSettings settings, Identity self, IActorRef replica) =>
        Actor.Props.Create(() => new RecordsActor(settings, self, replica));

    protected override void PostStop()
    {
        _timers.CancelAll();
        _mark.SaveOnStop();
    }

    protected override void OnRecover(object message)
    {
        if (message is RecoveryCompleted)
            _reader.ReadUpTo(LastSequenceNr);
        else
            Unhandled(message);
    }

    protected override void OnCommand(object message)
    {
        if (!_timers.Admit(ref message))
            return;
        switch (message)
        {
            case WriteRecord write when _deleting is not null:
                _waiting = write;
                break;
            case WriteRecord write:
                Write(write);
                break;
            case TrimJournal trim:
                _retained.Cover(trim.Covered);
                Trim();
                break;
            case DeleteMessagesSuccess success:
                _retained.Deleted(success.ToSequenceNr);
                OnDeletionCompleted(mayTrim: true);
                break;
            case DeleteMessagesFailure failure:
                // The next deletion covers these records too.
                Context.GetLogger().Warning("Records of {0} could not be deleted: {1}", PersistenceId, failure.Cause.Message);
                OnDeletionCompleted(mayTrim: false);
                break;
            case SharedMarkLoaded read:
                _mark.LoadOwn(read.Number);
                break;
            case SharedMarkFailed failed:
                ReportAndStop(failed.Failure);
                break;
            case LoadSnapshotResult result:
                CheckHighWaterMark(result.Snapshot);
                break;
            case LoadSnapshotFailed failed:
                ReportAndStop(RecoveryFailureClassifier.Of(failed.Cause, PersistenceId));
                break;
            default:
                if (TryRead(message))
                    break;
                if (!_mark.TryHandle(message, out var failureOfMark))
                    Unhandled(message);
                else if (failureOfMark is not null)
                    ReportAndStop(new JournalFailed(failureOfMark));
                else
                    TellRecovered();
                break;
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        Context.Parent.Tell(RecoveryFailureClassifier.Of(reason, PersistenceId));

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Context.Parent.Tell(
            new JournalFailed(
                $"Record {_writing?.Record.Number} failed to be written, although the write may still take effect: {cause.Message}"));

    // Akka.NET continues after a rejection, but the next record would then leave a gap.
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        ReportAndStop(new JournalFailed($"The journal rejects record {_writing?.Record.Number}: {cause.Message}"));

    /// <summary>
    /// Handles a journal reply to the reader, and returns false for any other message. An invalid record stops the journal.
    /// </summary>
    private bool TryRead(object message)
    {
        try
        {
            return _reader.TryHandle(message);
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            ReportAndStop(RecoveryFailureClassifier.Of(failure, PersistenceId));
            return true;
        }
    }

    private void OnRecordRead(IPersistentRepresentation read)
    {
        var stored = Read(read.Payload, _replay!.Last);
        _replay.Add(stored);
        _retained.Add(stored, read.SequenceNr);
    }

    private static StoredRecord Read(object payload, long last)
    {
        try
        {
            var record = StorageEnvelope.Read(payload) as JournalRecord
                ?? throw new CorruptJournalException($"The event after record {last} is not a journal record.");
            return record.Read();
        }
        catch (CorruptBytesException damage)
        {
            throw new CorruptJournalException($"The record after record {last} can't be read: {damage.Message}");
        }
    }

    /// <summary>Called when all records have been read, or reading has failed.</summary>
    private void OnReadCompleted(Exception? failure)
    {
        if (failure is not null)
        {
            ReportAndStop(RecoveryFailureClassifier.Of(failure, PersistenceId));
            return;
        }

        _recovered = _replay!.Finish();
        _last = _replay.Last;
        _hardState = _replay.HardState;
        _incarnation = _replay.Incarnation + 1;
        _declared = _replay.NeededFrom;
        _mark.Load();
    }

    private void CheckHighWaterMark(SelectedSnapshot? found)
    {
        try
        {
            _mark.Loaded(found);
            if (_mark.Acknowledged > _last)
                throw new CorruptJournalException(
                    $"It ends with record {_last}, and record {_mark.Acknowledged} had been acknowledged: the last "
                    + $"{_mark.Acknowledged - _last} or more are missing.");
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            ReportAndStop(RecoveryFailureClassifier.Of(failure, PersistenceId));
            return;
        }

        if (_mark.Saved < 0 && _last > 0)
        {
            ReportAndStop(RecoveryFailureClassifier.MissingHighWaterMark(_self.Storage, _last));
            return;
        }

        _mark.Advance(_last);
        TellRecovered();
    }

    /// <summary>
    /// Reports recovery to the replica once the high-water mark covers all recovered records. For empty storage, that mark later proves
    /// that a mark has existed.
    /// </summary>
    private void TellRecovered()
    {
        if (_replay is null || _mark.Saved < _last)
            return;
        Context.Parent.Tell(
            new JournalRecovered(_self.Storage, _recovered, _replay.Group, _replay.Records, Self) { Fence = _replay.Fence });
        _replay = null;
        _recovered = null;
        TellGrown(force: true);
        Trim();
    }

    private void Write(WriteRecord write)
    {
        if (_replay is not null || _writing is not null || write.Record.Number != _last + 1)
            throw new InvalidOperationException(
                $"Cannot write record {write.Record.Number}: the last record is {_last}, with record "
                + $"{_writing?.Record.Number ?? 0} in flight.");

        _hardState = write.Record.HardState ?? _hardState;
        _writing = new StoredRecord(write.Group, _self, _incarnation, _retained.NeededFrom, _hardState, write.Record)
        {
            Fence = write.Fence,
        };
        PersistAsync(JournalRecord.ToStore(_writing), Written);
    }

    private void Written(byte[] bytes)
    {
        var stored = _writing!;
        _writing = null;
        _last = stored.Record.Number;
        _declared = stored.NeededFrom;
        _retained.Add(stored, LastSequenceNr);

        // Every command waits for this message, so it goes directly to the replica, with the journal as sender.
        _replica.Tell(new RecordWritten(_last), Context.Parent);
        _mark.Advance(_last);
        TellGrown(force: false);

        // Trim now, while no write is pending. A better moment may never come.
        Trim();
    }

    private void TellGrown(bool force)
    {
        var beyond = _retained.SinceSnapshot - _settings.SnapshotAfterRecords;
        if (beyond >= 0 && (force || beyond % _grownStep == 0))
            Context.Parent.Tell(new JournalGrown(_retained.SinceSnapshot));
    }

    private void Trim()
    {
        if (_replay is not null || _writing is not null || _deleting is not null
            || _retained.NextStep(_declared, _settings.TrimRecords) is not { } upTo)
            return;
        _deleting = upTo;
        DeleteMessages(upTo);
    }

    private void OnDeletionCompleted(bool mayTrim)
    {
        _deleting = null;
        if (_waiting is { } write)
        {
            _waiting = null;
            Write(write);
        }
        else if (mayTrim)
        {
            Trim();
        }
    }

    private void ReportAndStop(ILocalMessage failure)
    {
        Context.Parent.Tell(failure);
        Context.Stop(Self);
    }
}
