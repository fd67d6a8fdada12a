using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Reads and writes the journal records of one storage. It acknowledges a record only once it is durable. Any failure stops it, because the
/// content of the storage is then unknown.
/// </summary>
internal sealed class RecordsActor : TimerActor
{
    private readonly string _id;
    private readonly GroupSettings _settings;
    private readonly Identity _self;
    private readonly IActorRef _replica;
    private readonly IActorRef _journal;
    private readonly RetainedRecords _retained = new();
    private readonly HighWaterMarkWriter _mark;
    private readonly RecordReader _reader;
    private readonly JournalTailCheck? _tail;
    private readonly bool _isOnServer;
    private readonly bool _expectsMark;
    private readonly AcknowledgedRecord _acknowledged;

    // Null once the recovered state has been sent to the replica.
    private JournalReplay? _replay;
    private RecoveredState? _recovered;

    // Null until the highest sequence number has been read.
    private PluginAppender? _events;

    // Null until the records have been read. A replica that uses the direct journal takes it over.
    private RecordSequence? _records;
    private EmbeddedAppender? _appender;
    private long? _deleting;
    private bool _hasFailed;

    // A write that waits for a deletion in progress; there is at most one.
    private WriteRecord? _waiting;

    // True while only the last record is read, which names the first one that is needed.
    private bool _seeksStart;
    private long _start = 1;

    public RecordsActor(
        GroupSettings settings, StorageIdentified identified, AcknowledgedRecord acknowledged, IActorRef replica, bool skipsUnneeded)
    {
        var self = identified.Self;
        _expectsMark = settings.Repair && identified is { IsNew: false, Replacement: null };
        _acknowledged = acknowledged;
        _seeksStart = skipsUnneeded;
        _settings = settings;
        _self = self;
        _replica = replica;
        _replay = new JournalReplay(self);
        _id = JournalIds.Records(settings, self.Storage);
        var plugins = DurablePlugins.Of(Context.System);
        var store = plugins.SnapshotStore(settings);
        _journal = plugins.Journal(settings);
        var sharedMarks = SharedHighWaterMarkStores.For(Context.System, settings, store, Context.Dispatcher.Id);
        _mark = new HighWaterMarkWriter(
            JournalIds.Mark(settings, self.Storage), self.Storage, Self, Timers, store, sharedMarks, settings.JournalWriteTimeout);
        _reader = new RecordReader(_id, settings, Context, Timers, _journal, OnRecordRead, OnReadCompleted);
        _isOnServer = JournalTailCheck.AppliesTo(Context.System, settings.JournalPluginId);

        // A slot's writer notices lost writes itself.
        if (_isOnServer && settings.Slot is null)
            _tail = new JournalTailCheck(_id, settings, Context, Timers, _journal, ReportAndStop);
    }

    public static Props Props(
        GroupSettings settings, StorageIdentified identified, AcknowledgedRecord acknowledged, IActorRef replica, bool skipsUnneeded) =>
        Actor.Props.Create(() => new RecordsActor(settings, identified, acknowledged, replica, skipsUnneeded));

    protected override void PreStart() => _reader.ReadHighest();

    protected override void PostStop()
    {
        // A database may have failed over. A mark of lost records would then keep a restart from accepting the loss.
        if (!_isOnServer || !_hasFailed)
            _mark.SaveOnStop();
        _appender?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        if (_events?.TryHandle(message) == true || _tail?.TryHandle(message) == true)
            return;
        switch (message)
        {
            case WriteRecord write when _deleting is not null:
                _waiting = write;
                break;
            case WriteRecord write:
                Write(write);
                break;
            case FolderFlushed { Failure: { } cause }:
                ReportAndStop(RecordSequence.WriteFailure(_records!.Writing?.Record.Number, cause));
                break;
            case FolderFlushed:
                Acknowledge();
                break;
            case TrimJournal trim:
                _records!.Cover(trim.Covered);
                Trim();
                break;
            case LocateRecords locate:
                locate.ReplyTo.Tell(_records!.Extent);
                break;
            case PurgeFiles purge:
                Purge(purge);
                break;
            case RecordWritten direct:
                _mark.Advance(direct.Number);
                break;
            case JournalFailed direct:
                ReportAndStop(direct);
                break;
            case DeleteMessagesSuccess success:
                _records!.Deleted(success.ToSequenceNr);
                OnDeletionCompleted(mayTrim: true);
                break;
            case DeleteMessagesFailure failure:
                // The next deletion covers these records too.
                Context.GetLogger().Warning("Records of {0} could not be deleted: {1}", _id, failure.Cause.Message);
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
                ReportAndStop(RecoveryFailureClassifier.Of(failed.Cause, _id));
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
            ReportAndStop(RecoveryFailureClassifier.Of(failure, _id));
            return true;
        }
    }

    private void OnRecordRead(IPersistentRepresentation read)
    {
        var stored = Read(read.Payload, _replay!.Last);
        if (_seeksStart)
        {
            _start = Math.Max(1, read.SequenceNr - (stored.Record.Number - stored.NeededFrom));
            if (_start > 1)
                _retained.AddUnread(stored.NeededFrom - 1, _start - 1);
            return;
        }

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
            ReportAndStop(RecoveryFailureClassifier.Of(failure, _id));
            return;
        }

        if (_events is null)
        {
            _events = new PluginAppender(Context, _journal, _id, _reader.Highest, OnWritten);
            if (_seeksStart)
                _reader.ReadOne(Math.Max(1, _events.Last));
            else
                _reader.ReadUpTo(_events.Last);
            return;
        }

        if (_seeksStart)
        {
            _seeksStart = false;
            _reader.ReadRange(_start > 1 ? _start : throw new CorruptJournalException("All its records are needed."), _events.Last);
            return;
        }

        _recovered = _replay!.Finish();
        _records = new RecordSequence(_settings, _self, _replay, _retained);
        _mark.Load();
    }

    private void CheckHighWaterMark(SelectedSnapshot? found)
    {
        var last = _records!.Last;
        try
        {
            _mark.Loaded(found);
            var acknowledged = Math.Max(_mark.Acknowledged, _acknowledged.Number);
            if (acknowledged > last)
            {
                throw new CorruptJournalException(
                    $"It ends with record {last}, and record {acknowledged} had been acknowledged: the last {acknowledged - last} or more "
                    + $"are missing.{(_mark.Saved <= last && _acknowledged.Number > last ? $" {AcknowledgedRecord.Explanation}" : "")}");
            }
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            ReportAndStop(RecoveryFailureClassifier.Of(failure, _id));
            return;
        }

        if (_mark.Saved < 0 && (last > 0 || _expectsMark))
        {
            ReportAndStop(new MarkMissing(_self.Storage, last));
            return;
        }

        _mark.Advance(last);

        // PostgreSQL shows the rows of a cancelled commit, which its synchronous standby may lack. A later commit confirms them.
        if (PostgreSqlStorage.Of(Context.System).SnapshotStore(_settings.SnapshotPluginId) is not null)
            _mark.SaveAgain();
        TellRecovered();
    }

    /// <summary>
    /// Reports recovery to the replica once the high-water mark covers all recovered records. For empty storage, that mark later proves
    /// that a mark has existed.
    /// </summary>
    private void TellRecovered()
    {
        if (_replay is null || _records is null || _mark.Saved < _records.Last || _mark.IsSaving)
            return;
        _appender = EmbeddedAppender.TryOpen((ExtendedActorSystem)Context.System, _settings.JournalPluginId, _id);
        var growth = _records.Growth(force: true);
        Context.Parent.Tell(new JournalRecovered(_self.Storage, _recovered, _replay.Group, _replay.Records, Self)
        {
            RecoveryFence = _replay.RecoveryFence,
            MayBeClone = _replay.MayBeClone,
            Direct = _appender is null ? null : new DirectJournal(_appender, _records, _events!.Last, _replica, Context),
        });
        _replay = null;
        _recovered = null;
        if (growth is not null)
            Context.Parent.Tell(growth);
        if (_appender is null)
            Trim();
    }

    private void Write(WriteRecord write)
    {
        if (_replay is not null)
            throw new InvalidOperationException($"Cannot write record {write.Record.Number} before the journal has been recovered.");
        var record = _records!.Begin(write);
        if (_tail is null)
            _events!.Append(record);
        else
            _tail.Require(_events!.Last, () => _events.Append(record));
    }

    private void OnWritten(FailedAppend? failure)
    {
        var number = _records!.Writing?.Record.Number;
        if (failure is { IsRejection: true })
            ReportAndStop(JournalFailed.Of(failure.Cause, $"The journal rejects record {number}: {failure.Cause.Message}"));
        else if (failure is not null)
            ReportAndStop(RecordSequence.WriteFailure(number, failure.Cause));
        else if (_tail is not null) // A pooler may also hold the write itself back during a failover.
            _tail.Require(_events!.Last - 1, Flush);
        else
            Flush();
    }

    private void Flush()
    {
        if (_journal is FlushingPlugin sqlite)
            sqlite.RequestFlush(Self);
        else
            Acknowledge();
    }

    private void Acknowledge()
    {
        _records!.Complete(_events!.Last);

        // Every command waits for this message, so it goes directly to the replica, with the journal as sender.
        _replica.Tell(new RecordWritten(_records.Last), Context.Parent);
        _mark.Advance(_records.Last);
        if (_records.Growth(force: false) is { } grown)
            Context.Parent.Tell(grown);

        // Trim now, while no write is pending. A better moment may never come.
        Trim();
    }

    private void Trim()
    {
        if (_replay is not null || _records!.Writing is not null || _deleting is not null || _records.NextDeletion() is not { } upTo)
            return;
        _deleting = upTo;
        _events!.DeleteUpTo(upTo);
    }

    private void Purge(PurgeFiles request)
    {
        // With a direct journal, the replica owns the records and has checked them.
        if (request.DeletedUpTo is null && _records!.HoldsEntriesUpTo(request.Index))
        {
            Trim();
            request.Continue(PurgeFiles.RecordsRemain);
            return;
        }

        _appender ??= EmbeddedAppender.OpenIfEmbedded((ExtendedActorSystem)Context.System, _settings.JournalPluginId, _id);
        if (_appender is null)
            request.Continue(obstacle: null);
        else
            _appender.Scrub(request.DeletedUpTo ?? _records!.DeletedUpTo, request.Continue);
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
        _hasFailed = true;
        Context.Parent.Tell(failure);
        Context.Stop(Self);
    }
}
