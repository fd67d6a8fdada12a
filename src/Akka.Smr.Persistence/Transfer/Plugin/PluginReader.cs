using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Streams;

namespace Akka.Smr.Persistence.Transfer.Plugin;

/// <summary>Reads the source of an import with the requests of a recovering actor, but without event adapters. Thread-safe.</summary>
internal sealed class PluginReader
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly string[] AdapterKeys = ["event-adapters", "event-adapter-bindings"];

    private readonly ActorSystem _system;
    private readonly JournalImportSource _source;
    private readonly IActorRef _journal;
    private readonly IActorRef? _snapshots;
    private readonly CancellationToken _cancellation;

    public PluginReader(ActorSystem system, JournalImportSource source, CancellationToken cancellation)
    {
        (_system, _source, _cancellation) = (system, source, cancellation);
        var persistence = Akka.Persistence.Persistence.Instance.Apply(system);
        var asStored = WithoutAdapters(system.Settings, source.JournalPluginId);
        _journal = persistence.JournalFor(ReplayFilters.ForImport(system.Settings, asStored));
        _snapshots = source.SnapshotPluginId is { } plugin ? persistence.SnapshotStoreFor(plugin) : null;
    }

    /// <summary>Reads all ids at once, because a database may not keep a cursor open for a whole import.</summary>
    public async Task<HashSet<string>> ListedIds() => _source.ReadJournal is null ? [] : await _source.ReadJournal.CurrentPersistenceIds()
        .RunAsAsyncEnumerable(_system.Materializer()).ToHashSetAsync(StringComparer.Ordinal, _cancellation).ConfigureAwait(false);

    /// <summary>Returns the highest sequence number with the request of <see cref="Recovery.None"/>.</summary>
    public async Task<long> Highest(string id) => (await Replay(id, 1, 0).ConfigureAwait(false)).Highest;

    public async Task<List<IPersistentRepresentation>> Events(string id, long after, long upTo)
    {
        var events = (await Replay(id, after + 1, upTo).ConfigureAwait(false)).Events;
        foreach (var stored in events)
        {
            after = stored.SequenceNr > after && stored.SequenceNr <= upTo ? stored.SequenceNr : throw new JournalTransferException(
                $"The source replays event {stored.SequenceNr} of \"{id}\" twice or out of order. Correct its events in the database.");
        }

        return events;
    }

    /// <summary>Returns the snapshots of an id, the latest first.</summary>
    public async IAsyncEnumerable<SelectedSnapshot> Snapshots(string id)
    {
        for (var upTo = long.MaxValue; _snapshots is not null && upTo >= 0;)
        {
            var request = new LoadSnapshot(id, new SnapshotSelectionCriteria(upTo), upTo);
            var reply = await _snapshots.Ask<object>(request, Timeout, _cancellation).ConfigureAwait(false);
            if (reply is LoadSnapshotFailed failed)
            {
                throw new JournalTransferException(
                    $"Cannot load the latest snapshot of \"{id}\"{(upTo < long.MaxValue ? $" up to number {upTo}" : "")}: "
                    + $"{failed.Cause.Message} Check the database and this process's serializers, or delete an obsolete snapshot.");
            }

            // Some stores take a limit of zero for none.
            if (((LoadSnapshotResult)reply).Snapshot is not { } found || found.Metadata.SequenceNr > upTo)
                yield break;
            yield return found;
            upTo = found.Metadata.SequenceNr - 1;
        }
    }

    /// <summary>
    /// Returns the id of a plugin that replays events as they are stored. Adapters may split or drop events, and the target applies them
    /// again. A journal that has some is therefore started a second time, from a copy of its section.
    /// </summary>
    private static string WithoutAdapters(Settings settings, string plugin)
    {
        var (section, copy) = (settings.Config.GetConfig(plugin), $"{plugin}-import");
        if (section.GetConfig(AdapterKeys[1])?.Root?.GetObject() is not { Items.Count: > 0 })
            return plugin;
        if (settings.Config.HasPath(copy))
            return copy;
        var root = ObjectOf(section.AsEnumerable().Where(static pair => !AdapterKeys.Contains(pair.Key)));
        foreach (var key in Enumerable.Reverse(copy.Split('.')))
            root = ObjectOf([KeyValuePair.Create(key, root)]);
        settings.InjectTopLevelFallback(new Config(new HoconRoot(root)));
        return copy;
    }

    private static HoconValue ObjectOf(IEnumerable<KeyValuePair<string, HoconValue>> items)
    {
        var (value, content) = (new HoconValue(), new HoconObject());
        foreach (var (key, item) in items)
            content.Items[key] = item;
        value.AppendValue(content);
        return value;
    }

    private async Task<Replayed> Replay(string id, long from, long to)
    {
        var result = new TaskCompletionSource<Replayed>(TaskCreationOptions.RunContinuationsAsynchronously);
        var receiver = _system.ActorOf(Props.Create<Receiver>(id, result).WithDeploy(Deploy.Local));
        try
        {
            _journal.Tell(new ReplayMessages(from, to, long.MaxValue, id, receiver), receiver);
            return await result.Task.WaitAsync(_cancellation).ConfigureAwait(false);
        }
        finally
        {
            _system.Stop(receiver);
        }
    }

    private sealed record Replayed(List<IPersistentRepresentation> Events, long Highest);

    private sealed class Receiver(string id, TaskCompletionSource<Replayed> result) : UntypedActor
    {
        private readonly List<IPersistentRepresentation> _events = [];

        protected override void PreStart() => SetReceiveTimeout(Timeout);

        protected override void PostStop() => result.TrySetCanceled();

        protected override void OnReceive(object message)
        {
            if (message is ReplayedMessage replayed)
                _events.Add(replayed.Persistent);
            else if (message is RecoverySuccess success)
                result.TrySetResult(new Replayed(_events, success.HighestSequenceNr));
            else if (message is ReplayMessagesFailure failure)
                Fail(failure.Cause.Message);
            else if (message is ReceiveTimeout)
                Fail($"The journal has not replied within {Timeout.TotalSeconds} seconds.");
        }

        private void Fail(string cause) => result.TrySetException(new JournalTransferException(
            $"Cannot replay the events of \"{id}\": {cause} Check the database, and that this process has their types and serializers."));
    }
}
