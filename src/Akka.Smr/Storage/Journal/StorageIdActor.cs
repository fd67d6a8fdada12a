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
internal sealed class StorageIdActor : TimerActor
{
    // A replica that waits to be added writes one record at each start.
    private const int MaxBlankRecords = 256;

    private readonly string _id;
    private readonly GroupSettings _settings;
    private readonly MemberId _member;
    private readonly IActorRef _journal;
    private readonly RecordReader _reader;
    private readonly AcknowledgedRecord _acknowledged;

    // Null until the stored events have been read.
    private PluginAppender? _events;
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
        _id = JournalIds.Identity(settings);
        _journal = DurablePlugins.Of(Context.System).Journal(settings);
        _reader = new RecordReader(_id, settings, Context, Timers, _journal, read => OnStoredIdentity(read.Payload), OnReadCompleted);
    }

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

    protected override void PreStart() => _reader.ReadAll();

    protected override void OnReceive(object message)
    {
        try
        {
            if (_events?.TryHandle(message) == true)
                return;
            if (message is ISnapshotResponse)
                OnErasureNote(message);
            else if (_events is not null && HasOtherOwner)
                OnRecordsOfOtherOwner(message);
            else if (!_reader.TryHandle(message))
                Unhandled(message);
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            OnReadCompleted(failure);
        }
    }

    private static bool IsBlank(object stored) =>
        StorageEnvelope.Read(stored) is JournalRecord record && record.Read().Record is { Snapshot: null, Entries.IsEmpty: true };

    /// <summary>Reads the storage id back before anything relies on this journal.</summary>
    private void OnWritten(FailedAppend? failure)
    {
        if (failure is null)
            _reader.ReadOne(_events!.Last);
        else if (failure.IsRejection)
            Context.Parent.Tell(new JournalFailed($"The journal rejects the storage id: {failure.Cause.Message}"));
        else
            Context.Parent.Tell(new JournalFailed($"The storage id could not be written: {failure.Cause.Message}"));
    }

    private void OnReadCompleted(Exception? failure)
    {
        if (_events is not null)
        {
            ReportResult(failure);
        }
        else if (failure is not null)
        {
            // The rest of the replay must not lead to a result.
            Context.Parent.Tell(RecoveryFailureClassifier.Of(failure, _id));
            Context.Stop(Self);
        }
        else
        {
            _events = new PluginAppender(Context, _journal, _id, _reader.Highest, OnWritten);
            OnRecovered();
        }
    }

    private void OnRecovered()
    {
        if (_isLost && !HasOtherOwner)
        {
            Context.Parent.Tell(new JournalCorrupt(FailoverTexts.LostMember));
        }
        else if (_acknowledged.IsMissingFrom(_self?.Storage, last: long.MaxValue))
        {
            Context.Parent.Tell(RecoveryFailureClassifier.Damaged(
                $"It lacks the storage id {_acknowledged.Storage}, whose record {_acknowledged.Number} had been acknowledged: all its "
                + $"records are missing. {AcknowledgedRecord.Explanation}",
                _id));
        }
        else if (_self is not { } self)
        {
            Store(CreateIdentity(Context.System, _settings));
        }
        else if (HasOtherOwner)
        {
            _journal.Tell(new ReplayMessages(1, MaxBlankRecords, long.MaxValue, JournalIds.Records(_settings, self.Storage), Self), Self);
        }
        else if (_settings.Slot is not null)
        {
            var note = new LoadSnapshot(JournalIds.Erasing(_settings), SnapshotSelectionCriteria.Latest, long.MaxValue);
            DurablePlugins.Of(Context.System).SnapshotStore(_settings).Tell(note, Self);
        }
        else
        {
            ReportResult(null);
        }
    }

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
        else if (reply is LoadSnapshotResult { Snapshot: { } note } && note.Metadata.SequenceNr == _events!.Last)
            _events.Append(_event!);
        else
            ReportResult(null);
    }

    private void Store(Identity self)
    {
        (_self, _owner, _isNew) = (null, null, true);
        _events!.Append(EventOf(_settings, self));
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
