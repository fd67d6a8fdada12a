using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Shared;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// The Akka.Persistence snapshot store plugin. It does not derive from Akka's base class, whose circuit breaker would let one actor's
/// failures prevent the recovery of all others. That class also deletes the stored snapshot after a failed save, although saves are atomic.
/// </summary>
internal sealed class SmrSnapshotStore : ActorBase
{
    private readonly JournalClient _client;
    private readonly SnapshotClient _snapshots;
    private readonly DefaultSerializer? _serializer;
    private readonly OrderedCalls _calls = new();
    private readonly IActorRef _self = Context.Self;
    private readonly bool _publishes = Akka.Persistence.Persistence.Instance.Apply(Context.System).Settings.Internal.PublishPluginCommands;

    /// <summary>Called by Akka.Persistence with the plugin's section.</summary>
    public SmrSnapshotStore(Config section)
    {
        _client = JournalGroups.Of(Context.System).Client(section.GetString("name", JournalPluginIds.DefaultName));
        _snapshots = new SnapshotClient(_client);
        _serializer = PluginSettings.Read(Context, section);
    }

    protected override bool Receive(object message)
    {
        switch (message)
        {
            case LoadSnapshot request when request.Criteria.Equals(SnapshotSelectionCriteria.None):
                _client.Writers.TakeLoaded(Sender, request.PersistenceId);
                Sender.Tell(new LoadSnapshotResult(null, request.ToSequenceNr));
                return true;
            case LoadSnapshot request:
                var actor = Sender;
                Run(request.PersistenceId, () => Load(request, actor), static failure => new LoadSnapshotFailed(failure));
                return true;
            case SaveSnapshot request:
                Save(request);
                return true;
            case DeleteSnapshot { Metadata: var metadata } request:
                var until = metadata.Timestamp == DateTime.MinValue ? DateTime.MaxValue : metadata.Timestamp;
                var one = RangeOf(metadata.PersistenceId, new SnapshotSelectionCriteria(metadata.SequenceNr, until, metadata.SequenceNr));
                Delete(one, request, new DeleteSnapshotSuccess(metadata), failure => new DeleteSnapshotFailure(metadata, failure));
                return true;
            case DeleteSnapshots { Criteria: var criteria } request:
                var range = RangeOf(request.PersistenceId, criteria);
                Delete(range, request, new DeleteSnapshotsSuccess(criteria), failure => new DeleteSnapshotsFailure(criteria, failure));
                return true;
            case CheckSnapshotStoreHealth request:
                _ = PluginHealth.Check(_client, request.CancellationToken)
                    .PipeTo(Sender, _self, static result => new SnapshotStoreHealthCheckResponse(result));
                return true;
            default:
                return false;
        }
    }

    private static SnapshotRange RangeOf(string persistenceId, SnapshotSelectionCriteria criteria) => new()
    {
        PersistenceId = persistenceId,
        MinSequenceNr = criteria.MinSequenceNr,
        MaxSequenceNr = criteria.MaxSequenceNr,
        MinTimestamp = criteria.MinTimestamp?.Ticks ?? 0,
        MaxTimestamp = criteria.MaxTimeStamp.Ticks,
    };

    /// <summary>Runs a request after the earlier ones of its persistence id, and replies to the current sender.</summary>
    private void Run(string persistenceId, Func<Task<object>> request, Func<Exception, object> replyToFailure)
    {
        var sender = Sender;
        _calls.Run([persistenceId], async () =>
        {
            try
            {
                Payloads.Storable(persistenceId, "persistence id");
                sender.Tell(await request().ConfigureAwait(false), _self);
            }
            catch (Exception failure)
            {
                sender.Tell(replyToFailure(failure), _self);
            }
        });
    }

    private async Task<object> Load(LoadSnapshot request, IActorRef actor)
    {
        var range = RangeOf(request.PersistenceId, request.Criteria);
        range.MaxSequenceNr = Math.Min(range.MaxSequenceNr, request.ToSequenceNr);
        var found = await _snapshots.Load(range).ConfigureAwait(false);
        _client.Writers.Loaded(actor, new LoadedSnapshot(range, found?.SequenceNr ?? 0, found?.Mark));
        if (found is null)
            return new LoadSnapshotResult(null, request.ToSequenceNr);
        var metadata = new SnapshotMetadata(request.PersistenceId, found.SequenceNr, new DateTime(found.Row.Timestamp, DateTimeKind.Utc));
        var snapshot = new SelectedSnapshot(metadata, Payloads.Read(_client.System, found.Row.Payload));
        return new LoadSnapshotResult(snapshot, request.ToSequenceNr);
    }

    private void Save(SaveSnapshot request)
    {
        var (id, number, actor) = (request.Metadata.PersistenceId, request.Metadata.SequenceNr, Sender);
        var time = request.Metadata.Timestamp == DateTime.MinValue ? Context.System.Scheduler.Now.UtcDateTime : request.Metadata.Timestamp;
        Payload payload;
        try
        {
            payload = Payloads.Of(_client.System, request.Snapshot, _client.Settings.MaxWriteBytes, _serializer);
        }
        catch (Exception failure)
        {
            actor.Tell(new SaveSnapshotFailure(request.Metadata, failure));
            return;
        }

        // Taken now, because the actor may have restarted and recovered again when the request's turn comes.
        var known = _client.Writers.KnownBy(actor, id);
        Run(id, Store, failure => new SaveSnapshotFailure(request.Metadata, failure));

        async Task<object> Store()
        {
            var row = new SnapshotRow { Timestamp = time.Ticks, Payload = payload };
            await _snapshots.Save(id, number, row, _client.Writers.FenceOfSnapshot(actor, id, number), known).ConfigureAwait(false);
            return new SaveSnapshotSuccess(new SnapshotMetadata(id, number, time));
        }
    }

    private void Delete(SnapshotRange range, object request, object success, Func<Exception, object> replyToFailure)
    {
        var known = _client.Writers.KnownBy(Sender, range.PersistenceId);
        Run(range.PersistenceId, Remove, replyToFailure);

        async Task<object> Remove()
        {
            await _snapshots.Delete(range, known).ConfigureAwait(false);
            if (_publishes)
                _client.System.EventStream.Publish(request);
            return success;
        }
    }
}
