using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Replicas.Disks;

/// <summary>Keeps the <see cref="ScrubBookmark"/> of a replica. A short scrub stores none, and a failed write only repeats reads.</summary>
internal sealed class BookmarkKeeper(IReplicaIncarnation incarnation)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly string _id = JournalIds.Scrub(incarnation.Host.Settings, incarnation.Self.Storage);
    private StorageParts _skipped;
    private StorageParts? _stored;
    private TimeSpan _saveAt;

    // The UTC time at which the replica's clock was zero.
    private long ClockStart => _host.Context.System.Scheduler.Now.UtcTicks - _host.Clock.Ticks;

    private ReplicaTimer ReadTimer => field ??= new(
        incarnation, () => _host.Context.ActorOnSameDispatcher(ScrubBookmark.ReaderProps(_host.Settings, _id)));

    /// <summary>Has the stored bookmark sent to the replica, once its start has stopped competing for the disk.</summary>
    public void ReadSoon() => ReadTimer.Start(3 * Interval);

    /// <summary>Returns a bookmark's time on the replica's clock.</summary>
    public TimeSpan TimeOf(ScrubBookmark bookmark) => new(bookmark.UncheckedSince - ClockStart);

    public void OnScrubStarted(StorageParts skipped) => (_skipped, _saveAt) = (skipped, _host.Clock + Interval);

    public void OnProgress(StorageParts intact)
    {
        if (_host.Clock < _saveAt || _stored == (intact | _skipped))
            return;
        (_stored, _saveAt) = (intact | _skipped, _host.Clock + Interval);
        var bookmark = new ScrubBookmark(_stored.Value, ClockStart + _host.Health.Storage.Scrubs.CompletedAt.Ticks);
        Send(new SaveSnapshot(new SnapshotMetadata(_id, 1, DateTime.UnixEpoch), StorageEnvelope.Write(bookmark.Encode())));
    }

    public void Delete()
    {
        Send(new DeleteSnapshots(_id, SnapshotSelectionCriteria.Latest));
        _stored = null;
    }

    private void Send(object request) =>
        DurablePlugins.Of(_host.Context.System).SnapshotStore(_host.Settings).Tell(request, ActorRefs.Nobody);
}
