using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>Presents a <see cref="SlotWriter"/> as a group's journal and snapshot store. Every request gets a reply.</summary>
internal sealed class WriterPlugin(ExtendedActorSystem system, GroupSettings settings, IActorRef writer) : MinimalActorRef
{
    private readonly EventAdapters _adapters = Persistence.Persistence.Instance.Apply(system).AdaptersFor(settings.JournalPluginId);
    private readonly RowSerializer _events = PostgreSqlStorage.Of(system).SerializerOf(settings.JournalPluginId);
    private readonly RowSerializer _snapshots = PostgreSqlStorage.Of(system).SerializerOf(settings.SnapshotPluginId);

    public override ActorPath Path => writer.Path;

    public override IActorRefProvider Provider => system.Provider;

    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case WriteMessages write:
                Append(write);
                break;
            case DeleteMessagesTo { ToSequenceNr: var upTo } delete:
                Write(
                    delete.PersistentActor, () => [new EventDeletion(delete.PersistenceId, upTo)], [new DeleteMessagesSuccess(upTo)],
                    cause => [new DeleteMessagesFailure(cause, upTo)]);
                break;
            case ReplayMessages replay:
                Load(
                    replay.PersistentActor,
                    new SlotQuery.Events(replay.PersistenceId, replay.FromSequenceNr, replay.ToSequenceNr, replay.Max),
                    loaded => [.. loaded.Events.SelectMany(Replay), new RecoverySuccess(loaded.Highest)],
                    static cause => new ReplayMessagesFailure(cause));
                break;
            case SaveSnapshot { Metadata: var saved } save:
                Write(
                    sender, () => [_snapshots.RowOf(saved, save.Snapshot)], [new SaveSnapshotSuccess(saved)],
                    cause => [new SaveSnapshotFailure(saved, cause)]);
                break;
            case DeleteSnapshot { Metadata: var one }:
                Write(
                    sender, () => [new SnapshotDeletion(one.PersistenceId, SnapshotRange.Of(one))], [new DeleteSnapshotSuccess(one)],
                    cause => [new DeleteSnapshotFailure(one, cause)]);
                break;
            case DeleteSnapshots { Criteria: var criteria } delete:
                Write(
                    sender, () => [new SnapshotDeletion(delete.PersistenceId, SnapshotRange.Of(criteria))],
                    [new DeleteSnapshotsSuccess(criteria)], cause => [new DeleteSnapshotsFailure(criteria, cause)]);
                break;
            case LoadSnapshot { ToSequenceNr: var limit } load:
                var range = SnapshotRange.Of(load.Criteria) with { MaxSequenceNr = Math.Min(load.Criteria.MaxSequenceNr, limit) };
                Load(
                    sender, new SlotQuery.Snapshot(load.PersistenceId, range),
                    loaded => [new LoadSnapshotResult(loaded.Snapshot is { } row ? _snapshots.SnapshotOf(row) : null, limit)],
                    static cause => new LoadSnapshotFailed(cause));
                break;
            default:
                throw new ArgumentException($"The writer of a slot cannot handle {message.GetType().Name}.", nameof(message));
        }
    }

    /// <summary>Runs the application's adapters and serializers, which may throw any exception. Returns null if they have.</summary>
    private static T[]? TryConvert<T>(Func<T[]> convert, Action<Exception> fail)
    {
        try
        {
            return convert();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            fail(failure);
            return null;
        }
    }

    private void Append(WriteMessages write)
    {
        var events = write.Messages.SelectMany(static one => (IEnumerable<IPersistentRepresentation>)one.Payload).ToList();
        var instance = write.ActorInstanceId;
        Write(
            write.PersistentActor, () => [.. events.Select(RowOf)],
            [WriteMessagesSuccessful.Instance, .. events.Select(one => new WriteMessageSuccess(one, instance))],
            cause =>
                [new WriteMessagesFailed(cause, events.Count), .. events.Select(one => new WriteMessageFailure(one, cause, instance))]);
    }

    private EventRow RowOf(IPersistentRepresentation one) =>
        _events.RowOf(one.WithPayload(_adapters.Get(one.Payload.GetType()).ToJournal(one.Payload)));

    private IEnumerable<ReplayedMessage> Replay(EventRow row)
    {
        var stored = _events.EventOf(row);
        return _adapters.Get(stored.Payload.GetType()).FromJournal(stored.Payload, stored.Manifest).Events
            .Select(payload => new ReplayedMessage(stored.WithPayload(payload)));
    }

    private void Write(IActorRef? to, Func<RowChange[]> serialize, object[] success, Func<Exception, object[]> failure)
    {
        if (TryConvert(serialize, Fail) is { } changes)
            writer.Tell(new SlotRequest.Write(changes, () => Reply(to, success), Fail), ActorRefs.NoSender);

        void Fail(Exception cause) => Reply(to, failure(cause));
    }

    private void Load(IActorRef? to, SlotQuery query, Func<Loaded, object[]> success, Func<Exception, object> failure)
    {
        writer.Tell(new SlotRequest.Load(query, Succeed, Fail), ActorRefs.NoSender);

        void Succeed(Loaded loaded) => Reply(to, TryConvert(() => success(loaded), Fail) ?? []);

        void Fail(Exception cause) => Reply(to, [failure(cause)]);
    }

    private void Reply(IActorRef? to, object[] replies)
    {
        foreach (var reply in replies)
            to?.Tell(reply, writer);
    }
}
