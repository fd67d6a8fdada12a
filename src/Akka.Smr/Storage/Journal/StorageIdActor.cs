using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>To the journal, from its <see cref="StorageIdActor"/>: the disk has this name, durably.</summary>
internal sealed record StorageIdentified(Identity Self) : ILocalMessage;

/// <summary>
/// Finds the name of the disk, or gives it one: the first thing that is ever written there. It stands under an id of its own, so that
/// the records can be found by it; a disk that was wiped gets another name, and its member is a stranger to its group.
/// </summary>
internal sealed class StorageIdActor : UntypedPersistentActor
{
    private readonly ActorTimers _timers = new(Context);
    private readonly GroupSettings _settings;
    private readonly MemberId _member;
    private readonly RecordReader _reader;
    private Identity? _self;

    public StorageIdActor(GroupSettings settings)
    {
        _settings = settings;
        _member = MemberNames.IdOf(settings.NodeName);
        JournalPluginId = settings.JournalPluginId;
        SnapshotPluginId = settings.SnapshotPluginId;
        _reader = new RecordReader(PersistenceId, settings, Context, _timers, Journal, read => Recognize(read.Payload), Announce);
    }

    public override string PersistenceId => JournalIds.Identity(_settings);

    public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new StorageIdActor(settings));

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case RecoveryCompleted when _self is not null:
                Announce(null);
                break;
            case RecoveryCompleted:
                // The first thing that is written here is read back before anything relies on this journal.
                Persist(StorageEnvelope.Write(StorageIdentity.Of(_settings.Name, Draw())), _ => _reader.ReadOne(LastSequenceNr));
                break;
            default:
                Recognize(message);
                break;
        }
    }

    protected override void OnCommand(object message)
    {
        try
        {
            if (_timers.Admit(ref message) && !_reader.TryTake(message))
                Unhandled(message);
        }
        catch (Exception failure) when (failure is CorruptJournalException or SerializationException)
        {
            Announce(failure);
        }
    }

    protected override void PostStop() => _timers.CancelAll();

    protected override void OnRecoveryFailure(Exception reason, object? message = null) => Context.Parent.Tell(RecoveryFailureClassifier.Of(reason, PersistenceId));

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Context.Parent.Tell(new JournalFailed($"The name of the disk could not be written: {cause.Message}"));

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Context.Parent.Tell(new JournalFailed($"The journal rejects the name of the disk: {cause.Message}"));

    private void Announce(Exception? failure) => Context.Parent.Tell(
        _self is { } self && failure is null
            ? new StorageIdentified(self)
            : new JournalFailed($"The journal has confirmed the name of the disk, and does not give it back: {failure?.Message ?? "there is nothing."}"));

    private void Recognize(object stored)
    {
        var identity = StorageEnvelope.Read(stored) as StorageIdentity ?? throw new CorruptJournalException("What stands there is not the name of a disk.");
        var (group, self) = identity.Read();
        if (group != _settings.Name || self.Member != _member)
            throw new CorruptJournalException($"The disk belongs to member {self.Member} of group {group}, and this is member {_member} of group {_settings.Name}.");
        if (_self is not null && _self != self)
            throw new CorruptJournalException($"The disk has two names, {_self} and {self}: two have written here.");
        _self = self;
    }

    private Identity Draw()
    {
        var chance = RandomSource.For(Context.System, "storage-id");
        long storage;
        do
            storage = chance.NextLong();
        while (storage == 0);
        return new Identity(_member, new StorageId(storage));
    }
}
