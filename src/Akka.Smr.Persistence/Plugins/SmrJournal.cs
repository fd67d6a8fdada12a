using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Shared;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// The Akka.Persistence journal plugin. It does not derive from <see cref="AsyncWriteJournal"/>, which couples all actors of a node: its
/// circuit breaker would count fenced writes and stop healthy actors, and its resequencer would delay every reply after a slow write.
/// </summary>
internal sealed class SmrJournal : WriteJournalBase
{
    private readonly JournalClient _client;
    private readonly EventReader _reader;
    private readonly ForeignSnapshotCheck _foreignSnapshots;
    private readonly OrderedCalls _calls = new();
    private readonly DefaultSerializer? _serializer;

    // Cancels the replays of an actor that has stopped.
    private readonly Dictionary<IActorRef, CancellationTokenSource> _running = [];
    private readonly ConditionalWeakTable<IActorRef, FailedWrite> _failed = [];
    private readonly ReplayFilterRow _filter;
    private readonly bool _debugsFilter;
    private readonly bool _hasOwnFilter = ReplayFilterSettings.HasOwnMode(Context.System, Context.Self.Path.Name);
    private readonly IActorRef _self = Context.Self;
    private readonly bool _publishes = Akka.Persistence.Persistence.Instance.Apply(Context.System).Settings.Internal.PublishPluginCommands;

    /// <summary>Called by Akka.Persistence with the plugin's section.</summary>
    public SmrJournal(Config section)
    {
        _client = JournalGroups.Of(Context.System).Client(section.GetString("name", JournalPluginIds.DefaultName));
        _reader = new EventReader(_client);
        _foreignSnapshots = new ForeignSnapshotCheck(_client);
        _filter = ReplayFilterSettings.Of(Context.System, section);
        _debugsFilter = section.GetBoolean($"{ReplayFilterSettings.Key}.debug");
        _serializer = PluginSettings.Read(Context, section);
    }

    protected override bool Receive(object message)
    {
        switch (message)
        {
            case WriteMessages request:
                var write = new JournalWrite(_client, request, AdaptToJournal, _serializer);
                Serialize(write);
                _calls.Run(
                    write.PersistenceId is { } id ? [request.PersistentActor, id] : [request.PersistentActor], () => Write(request, write));
                return true;
            case JournalWrite unfinished:
                Serialize(unfinished);
                return true;
            case ReplayMessages request:
                StartRecovery(request);
                return true;
            case Terminated stopped:
                if (_running.Remove(stopped.ActorRef, out var replays))
                    replays.Cancel();
                return true;
            case DeleteMessagesTo request:
                _calls.Run([request.PersistentActor, request.PersistenceId], () => Delete(request));
                return true;
            case CheckJournalHealth request:
                _ = PluginHealth.Check(_client, request.CancellationToken)
                    .PipeTo(Sender, _self, static result => new JournalHealthCheckResponse(result));
                return true;
            default:
                return false;
        }
    }

    /// <summary>A long write continues after the requests that other actors have sent meanwhile.</summary>
    private void Serialize(JournalWrite write)
    {
        if (!write.SerializeNext())
            _self.Tell(write);
    }

    /// <summary>
    /// After a restart, a reply to the previous incarnation makes an actor send a request before the one before it is answered. If that one
    /// fails, storing the next would leave a gap.
    /// </summary>
    private async Task Write(WriteMessages request, JournalWrite write)
    {
        var (actor, instance) = (request.PersistentActor, request.ActorInstanceId);
        var earlier = _failed.TryGetValue(actor, out var failed) && failed.Instance == instance ? failed.Cause : null;
        if (await write.Run(_self, earlier).ConfigureAwait(false) is { } failure)
            _failed.AddOrUpdate(actor, new FailedWrite(instance, failure));
    }

    /// <summary>Only the first read is ordered with the requests of other incarnations, so a long replay delays none of them.</summary>
    private void StartRecovery(ReplayMessages request)
    {
        var actor = request.PersistentActor;
        if (!_running.TryGetValue(actor, out var replays))
            _running.Add(Context.Watch(actor), replays = new CancellationTokenSource());
        var target = ReplayFilterSettings.PropsOf(_filter, actor, _debugsFilter) is { } filter ? Context.ActorOf(filter) : actor;
        Task<Answer<StreamRow>>? begun = null;
        _calls.Run([actor, request.PersistenceId], () => begun = Begin(request));
        _calls.Run([actor], () => Recover(request, begun!, target, replays.Token));
    }

    private async Task Recover(ReplayMessages request, Task<Answer<StreamRow>> begun, IActorRef target, CancellationToken stopped)
    {
        try
        {
            var (stream, startedAt) = (await begun.ConfigureAwait(false), _client.System.Scheduler.Now);
            if (stream.Value.SourceFilter is { } imported && !_hasOwnFilter && !imported.Equals(_filter))
                target = ReplaceFilter(target, request.PersistentActor, imported);
            await Replay(request, stream, target, stopped).ConfigureAwait(false);
            _client.Writers.Recovered(request.PersistentActor, request.PersistenceId, stream, startedAt);
            target.Tell(new RecoverySuccess(stream.Value.Highest), _self);
            Publish(request);
        }
        catch (Exception failure)
        {
            target.Tell(new ReplayMessagesFailure(failure), _self);
        }
    }

    /// <summary>Returns the target of a replay with the filter of an import's source. It runs outside this actor's context.</summary>
    private IActorRef ReplaceFilter(IActorRef configured, IActorRef actor, ReplayFilterRow imported)
    {
        if (!configured.Equals(actor))
            configured.Tell(PoisonPill.Instance, _self);
        return ReplayFilterSettings.PropsOf(imported, actor, _debugsFilter) is { } filter
            ? ((ExtendedActorSystem)_client.System).SystemActorOf(filter)
            : actor;
    }

    /// <summary>Reads the state of the id, and checks that its events continue the snapshot that the actor has loaded.</summary>
    private async Task<Answer<StreamRow>> Begin(ReplayMessages request)
    {
        var id = Payloads.Storable(request.PersistenceId, "persistence id");
        var loaded = _client.Writers.TakeLoaded(request.PersistentActor, id);
        var query = new GetStream { PersistenceId = id, Known = loaded?.Mark is { } mark ? new Fence { Mark = mark } : null };
        var stream = await _client.Query<StreamRow>(query).ConfigureAwait(false);
        if (stream.Value.IsLost)
        {
            var lost = new Fenced { Highest = stream.Value.Highest, Reason = FenceReason.Lost };
            throw WriterFencedException.Of(lost, "recover from snapshot", loaded!.SequenceNr, id);
        }

        if (loaded is null)
            _foreignSnapshots.Check(id, request.FromSequenceNr - 1, stream.Value);

        // Events may be deleted on purpose without a snapshot. They are missing only if a new recovery would load another snapshot.
        var snapshot = Math.Max(request.FromSequenceNr - 1, 0);
        if (loaded is null && Math.Min(stream.Value.DeletedTo, request.ToSequenceNr) > snapshot && request.Max > 0
            && await ForeignSnapshotLoader.HasOther(_client.System, request.PersistentActor, snapshot).ConfigureAwait(false))
        {
            throw DeletedDuringRecovery(id);
        }

        if (loaded is not null && stream.Value.DeletedTo > loaded.SequenceNr
            && ((await new SnapshotClient(_client).Find(loaded.Range).ConfigureAwait(false)).Value?.SequenceNr ?? 0) != loaded.SequenceNr)
        {
            throw DeletedDuringRecovery(id);
        }

        return stream;
    }

    private async Task Replay(ReplayMessages request, Answer<StreamRow> stream, IActorRef target, CancellationToken stopped)
    {
        var replayedTo = Math.Max(Math.Max(request.FromSequenceNr, 1) - 1, stream.Value.DeletedTo);
        var (until, left) = (Math.Min(request.ToSequenceNr, stream.Value.Highest), request.Max);
        if (left <= 0 || replayedTo >= until)
            return;
        var range = _reader.Range(Listing.Stream, request.PersistenceId, replayedTo, until);
        (range.MaxRows, range.Known) = ((int)Math.Min(range.MaxRows, left), stream.Value.Mark);
        await foreach (var page in _reader.Pages(range, stream.Index, stopped).ConfigureAwait(false))
        {
            if (page.Value.DeletedTo > replayedTo)
                throw DeletedDuringRecovery(request.PersistenceId);
            var unread = page.Value.Rows.Count;
            await foreach (var batch in _reader.Events(page, stopped).ConfigureAwait(false))
            {
                foreach (var (_, row) in batch)
                {
                    stopped.ThrowIfCancellationRequested();
                    Send(row, target);
                    if (--left == 0)
                        return;
                }

                unread -= batch.Count;
            }

            replayedTo = unread == 0 ? page.Value.Position : throw DeletedDuringRecovery(request.PersistenceId);
        }
    }

    // The actor's state would lack the deleted events, although its snapshot does not cover them.
    private static InvalidOperationException DeletedDuringRecovery(string persistenceId) =>
        new($"Events of \"{persistenceId}\" were deleted while this actor was recovering, or it has not handled the snapshot that covers "
            + "them. Start the actor again.");

    private void Send(EventRow row, IActorRef target)
    {
        var stored = new Persistent(
            Payloads.Read(_client.System, row.Payload), row.SequenceNr, row.PersistenceId, row.AdapterManifest, isDeleted: false,
            ActorRefs.NoSender, row.Writer, row.Timestamp);
        foreach (var adapted in AdaptFromJournal(stored))
            target.Tell(new ReplayedMessage(adapted), ActorRefs.NoSender);
    }

    private async Task Delete(DeleteMessagesTo request)
    {
        try
        {
            var id = Payloads.Storable(request.PersistenceId, "persistence id");
            var known = _client.Writers.KnownBy(request.PersistentActor, id);
            var delete = new DeleteEvents { PersistenceId = id, ToSequenceNr = request.ToSequenceNr, Known = known };
            if (await _client.ExecuteUnlessLost(delete, id, known).ConfigureAwait(false) is Fenced fenced)
                throw WriterFencedException.Of(fenced, "delete the events up to", request.ToSequenceNr, id);
            request.PersistentActor.Tell(new DeleteMessagesSuccess(request.ToSequenceNr), _self);
            Publish(request);
        }
        catch (Exception failure)
        {
            request.PersistentActor.Tell(new DeleteMessagesFailure(failure, request.ToSequenceNr), _self);
        }
    }

    private void Publish(object request)
    {
        if (_publishes)
            _client.System.EventStream.Publish(request);
    }

    private sealed record FailedWrite(int Instance, Exception Cause);
}
