using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Snapshot;
using Akka.Shared;

namespace Akka.Persistence.Log;

/// <summary>
/// The Akka.Persistence snapshot store plugin. It serializes and deserializes snapshots, and stores them in the
/// <see cref="SnapshotFolder"/> that all stores of an actor system share.
/// </summary>
internal sealed class FileSnapshotStore : SnapshotStore
{
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly string _path;
    private readonly MessageDispatcher _readers;
    private readonly DefaultSerializer? _serializer;
    private LogFolder? _folder;

    /// <summary>Called by Akka.Persistence with the plugin's section.</summary>
    public FileSnapshotStore(Config section)
    {
        _path = LogFolders.PathOf(_system, section);
        _readers = _system.Dispatchers.Lookup(section.GetString("replay-dispatcher"));
        _serializer = StoredPayload.SerializerOf(Context, section);
    }

    private SnapshotFolder Snapshots => _folder!.Snapshots;

    protected override void PreStart()
    {
        _folder = LogFolders.Of(_system).Open(_path);
        base.PreStart();
    }

    protected override void PostStop()
    {
        if (_folder is not null)
            LogFolders.Of(_system).Close(_folder);
        base.PostStop();
    }

    /// <summary>
    /// Reports a failed save without Akka's clean-up. The clean-up deletes the snapshot of that number, which may be the only copy of an
    /// acknowledged one. Saves are atomic here, so there is never a partial snapshot to remove.
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not SaveSnapshotFailure)
            return base.AroundReceive(receive, message);
        Sender.Tell(message);
        return true;
    }

    protected override async Task<SelectedSnapshot> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        // Serializers are application code, and must not run on the thread that serves all snapshots.
        var found = await _readers.ContinueOn(Snapshots.Load(StoredPayload.Storable(persistenceId), criteria)).ConfigureAwait(false);
        return found is null
            ? null!
            : new SelectedSnapshot(
                new SnapshotMetadata(persistenceId, found.SequenceNr, new DateTime(found.Time, DateTimeKind.Utc)),
                found.Payload.Read(_system));
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) => Snapshots.Save(
        new StoredSnapshot(
            StoredPayload.Storable(metadata.PersistenceId),
            metadata.SequenceNr,
            metadata.Timestamp.Ticks,
            StoredPayload.Of(_system, snapshot, _serializer)));

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        Snapshots.Delete(StoredPayload.Storable(metadata.PersistenceId), metadata.SequenceNr, metadata.Timestamp);

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Snapshots.Delete(StoredPayload.Storable(persistenceId), criteria);
}
