using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Journal;

/// <summary>Tells the journal actor the durable storage id that its <see cref="StorageIdActor"/> has read or created.</summary>
internal sealed record StorageIdentified(Identity Self, bool HasOwner, StorageReplacement? Replacement) : ILocalMessage
{
    /// <summary>See <see cref="StorageIdentity.ReadRecoveryFenceEpoch"/>.</summary>
    public long RecoveryFenceEpoch { get; init; }

    /// <summary>True if this start has stored the id.</summary>
    public bool IsNew { get; init; }
}

/// <summary>
/// Reads the storage id, or creates it as the first record of empty storage. It has its own persistence id, because the persistence id of
/// the records is derived from it. Wiped storage gets a new id, so the group no longer recognizes its member.
/// </summary>
internal sealed class StorageIdActor : UntypedPersistentActor
{
    // A replica that waits to be added writes one record at each start.
    private const int MaxBlankRecords = 256;

    private readonly ActorTimers _timers = new(Context);
    private readonly GroupSettings _settings;
    private readonly MemberId _member;
    private readonly RecordReader _reader;
    private readonly AcknowledgedRecord _acknowledged;
    private Identity? _self;
    private object? _event;
    private string? _owner;
    private StorageReplacement? _replacement;
    private int _blankRecords;
    private long _recoveryFenceEpoch;
    private bool _isNew;
    private bool _isLost;

    public StorageIdActor(GroupSettings settings, AcknowledgedRecord acknowledged)
    {
        _settings = settings;
        _acknowledged = acknowledged;
        _member = MemberNames.IdOf(settings.NodeName);
        JournalPluginId = DurablePlugins.JournalIdFor(Self, settings);
        SnapshotPluginId = settings.SnapshotPluginId;
        var journal = DurablePlugins.Of(Context.System).Journal(settings);
        _reader = new RecordReader(
            PersistenceId, settings, Context, _timers, journal, read => OnStoredIdentity(read.Payload), ReportResult);
    }

    public override string PersistenceId => JournalIds.Identity(_settings);

    public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

    private bool HasOtherOwner => _owner is not null && _owner != _settings.Owner;

    public static Props Props(GroupSettings settings, AcknowledgedRecord acknowledged) =>
        Actor.Props.Create(() => new StorageIdActor(settings, acknowledged));

    /// <summary>Returns this node's member with a new storage id.</summary>
    public static Identity CreateIdentity(ActorSystem system, GroupSettings settings)
    {
        var random = RandomSource.For(system, "storage-id");
        long storage;
        do
            storage = random.NextLong();
        while (storage == 0);
        return new Identity(MemberNames.IdOf(settings.NodeName), new StorageId(storage));
    }

    /// <summary>Returns the event of a storage id that is new, or that may vote.</summary>
    public static byte[] EventOf(GroupSettings settings, Identity self, StorageReplacement? replacement = null, long fenceEpoch = 0) =>
        StorageEnvelope.Write(StorageIdentity.Of(settings.Name, self, settings.Owner, replacement, fenceEpoch, settings.Slot?.Losses ?? 0));

    /// <summary>Returns true if a failover of the database may have lost records of a storage id.</summary>
    public static bool IsLost(GroupSettings settings, StorageIdentity identity) => identity.ReadLosses() < settings.Slot?.Losses;

    /// <summary>Describes the refusal of another owner's storage. It is not corruption, whose remedy is to wipe the storage.</summary>
    public static string DescribeOtherOwner(GroupSettings settings, string owner)
    {
        return $"The storage of {settings.Name} belongs to {Describe(owner)}, so {Describe(settings.Owner)} cannot use it. "
            + "The data is intact. Give the newer of the two another name.";

        string Describe(string name) => $"the {(name == settings.Name ? "group" : "region")} \"{name}\"";
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case RecoveryCompleted when _isLost && !HasOtherOwner:
                Context.Parent.Tell(new JournalCorrupt(FailoverTexts.LostMember));
                break;
            case RecoveryCompleted when _acknowledged.IsMissingFrom(_self?.Storage, last: long.MaxValue):
                Context.Parent.Tell(RecoveryFailureClassifier.Damaged(
                    $"It lacks the storage id {_acknowledged.Storage}, whose record {_acknowledged.Number} had been acknowledged: all its "
                    + $"records are missing. {AcknowledgedRecord.Explanation}",
                    PersistenceId));
                break;
            case RecoveryCompleted when HasOtherOwner:
                var records = JournalIds.Records(_settings, _self!.Value.Storage);
                Journal.Tell(new ReplayMessages(1, MaxBlankRecords, long.MaxValue, records, Self), Self);
                break;
            case RecoveryCompleted when _self is not null && _settings.Slot is not null:
                var note = new LoadSnapshot(JournalIds.Erasing(_settings), SnapshotSelectionCriteria.Latest, long.MaxValue);
                DurablePlugins.Of(Context.System).SnapshotStore(_settings).Tell(note, Self);
                break;
            case RecoveryCompleted when _self is not null:
                ReportResult(null);
                break;
            case RecoveryCompleted:
                Store(CreateIdentity(Context.System, _settings));
                break;
            default:
                OnStoredIdentity(message);
                break;
        }
    }

    protected override void OnCommand(object message)
    {
        try
        {
            if (HasOtherOwner)
                OnRecordsOfOtherOwner(message);
            else if (message is ISnapshotResponse)
                OnErasureNote(message);
            else if (_timers.Admit(ref message) && !_reader.TryHandle(message))
                Unhandled(message);
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            ReportResult(failure);
        }
    }

    protected override void PostStop() => _timers.CancelAll();

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        Context.Parent.Tell(RecoveryFailureClassifier.Of(reason, PersistenceId));

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Context.Parent.Tell(new JournalFailed($"The storage id could not be written: {cause.Message}"));

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Context.Parent.Tell(new JournalFailed($"The journal rejects the storage id: {cause.Message}"));

    private static bool IsBlank(object stored) =>
        StorageEnvelope.Read(stored) is JournalRecord record && record.Read().Record is { Snapshot: null, Entries.IsEmpty: true };

    /// <summary>Takes over storage without data, which a group leaves on a node where it was started by mistake.</summary>
    private void OnRecordsOfOtherOwner(object reply)
    {
        if (reply is ReplayedMessage replayed && IsBlank(replayed.Persistent.Payload))
            _blankRecords++;
        else if (reply is RecoverySuccess read && read.HighestSequenceNr == _blankRecords)
            Store(_self!.Value);
        else
            Context.Parent.Tell(new JournalFailed(DescribeOtherOwner(_settings, _owner!)));
    }

    /// <summary>
    /// A former holder of the slot may have begun to erase this storage, and its deletion of the storage id may still land. That deletion
    /// does not reach a new copy of the event.
    /// </summary>
    private void OnErasureNote(object reply)
    {
        if (reply is LoadSnapshotFailed failed)
            Context.Parent.Tell(new JournalFailed($"The snapshot store cannot be read: {failed.Cause.Message}"));
        else if (reply is LoadSnapshotResult { Snapshot: { } note } && note.Metadata.SequenceNr == LastSequenceNr)
            Persist(_event!, _ => ReportResult(null));
        else
            ReportResult(null);
    }

    /// <summary>Writes the storage id, and reads it back before anything relies on this journal.</summary>
    private void Store(Identity self)
    {
        (_self, _owner, _isNew) = (null, null, true);
        Persist(EventOf(_settings, self), _ => _reader.ReadOne(LastSequenceNr));
    }

    private void ReportResult(Exception? failure) => Context.Parent.Tell(
        _self is { } self && failure is null
            ? new StorageIdentified(self, _owner is not null, _replacement) { RecoveryFenceEpoch = _recoveryFenceEpoch, IsNew = _isNew }
            : new JournalFailed(
                $"The journal acknowledged the write of the storage id, but does not return it: "
                + $"{failure?.Message ?? "no record was found."}"));

    private void OnStoredIdentity(object stored)
    {
        var identity = StorageEnvelope.Read(stored) as StorageIdentity
            ?? throw new CorruptJournalException("The stored record is not a storage id.");
        var (group, self) = identity.Read();
        if (group != _settings.Name || self.Member != _member)
            throw CorruptJournalException.OfOtherWriter(
                $"The storage belongs to member {self.Member} of group {group}, and this is member {_member} of group {_settings.Name}.");
        _event = stored;
        _isLost = IsLost(_settings, identity);
        _replacement = identity.ReadReplacement();
        if (_self is { } earlier && earlier != self && _replacement?.Replaced.Contains(earlier.Storage) != true)
            throw CorruptJournalException.OfOtherWriter(
                $"The journal contains two storage identities, {_self} and {self}: it had two writers.");
        (_self, _owner, _recoveryFenceEpoch) = (self, identity.ReadOwner(), identity.ReadRecoveryFenceEpoch());
    }
}
