using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Erasure;

/// <summary>Handles a request to remove all entries up to an index, and all earlier states, from a replica's files.</summary>
internal sealed class ReplicaPurge(
    ReplicaContext host, IRecordWriter recorder, IActorRef store, ReplicaSnapshots snapshots, ReplicaFeed feed, ReplicaTables tables)
    : ReplicaComponent
{
    // The last sweep of the stored chunks: the index that it covers, and its last report; null before the first report.
    private LogIndex _sweptUpTo;
    private ChunksRewritten? _sweep = new(Left: 0, Obstacle: null);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<DemandSnapshot>(request => Start(request.PurgeUpTo!.Value), when: static request => request.PurgeUpTo is not null);
        routes.From<ChunksRewritten>(feed.IsFrom, progress => _sweep = progress);
    }

    /// <summary>Starts the removal. A snapshot must already cover the index.</summary>
    private void Start(LogIndex index)
    {
        var success = new FilesPurged("", IsTransient: false, OtherPlugins());
        if (host.IsRefilling || host.Replacement is not null)
        {
            host.Sender.Tell(success with { Obstacle = "It keeps corrupt data until its repair ends.", IsTransient = true }, host.Me);
        }
        else if (ObstacleAt(index) is { } obstacle)
        {
            host.Sender.Tell(success with { Obstacle = obstacle }, host.Me);
        }
        else if (SweepChunks(index) is { } unfinished)
        {
            host.Sender.Tell(success with { Obstacle = unfinished, IsTransient = true }, host.Me);
        }
        else
        {
            IActorRef?[] owners = [store, feed.IsStarted ? feed.Actor : null, tables.AreInUse ? tables.Actor : null];
            recorder.Purge(new PurgeFiles(index, ImmutableStack.CreateRange(owners.OfType<IActorRef>()), host.Sender, success));
        }
    }

    private string? ObstacleAt(LogIndex index)
    {
        return !(snapshots.Latest?.Id.Index >= index) ? $"It has no snapshot that covers entry {index.Value}."
            : snapshots.Latest.Id.Index < feed.LastErasureAt ? "Another purge has erased events since its snapshot."
            : snapshots.Pinned.Exists(pinned => (pinned.Length > 0 && IsOlder(pinned)) || pinned.Id.Index < feed.LastErasureAt)
                ? "A running backup reads an older snapshot."
            : host.Settings.PastEntries is > 0 and var past && snapshots.Kept.Older.Any(IsOlder)
                ? $"It keeps earlier states, because past-entries is {past} and not 0."
            : tables.AreInUse && TableStorages.Find(host.Context.System, host.Settings)?.ErasureWarning is { } why ? $"On its node, {why}"
            : null;

        bool IsOlder(SnapshotMeta snapshot) => snapshot.Id.Index < index;
    }

    /// <summary>
    /// Has the erased events removed from the stored chunks, once for each purge. Returns the reason why some may remain, or null. That
    /// text changes while the work advances.
    /// </summary>
    private string? SweepChunks(LogIndex index)
    {
        if (_sweep is { Left: 0, Obstacle: { } failure })
        {
            _sweep = _sweep with { Obstacle = null };
            _sweptUpTo = default;
            return $"Its erased events remain: {failure}";
        }

        if (feed.HoldsUpdateUpTo(index))
            return "It has not confirmed the last changes to its feed yet.";
        if (_sweep is { Left: 0 } && _sweptUpTo < index && feed.State.Closed.Exists(static chunk => !chunk.Erased.IsZero))
        {
            _sweptUpTo = index;
            _sweep = null;
            feed.Actor.Tell(new RewriteChunks(feed.State), host.Me);
        }

        return _sweep is null ? "It has not begun to rewrite its feed yet."
            : _sweep.Left > 0 ? $"It is still rewriting {_sweep.Left} chunks of its feed."
            : null;
    }

    private string OtherPlugins() => string.Join(
        " and ",
        new[] { host.Settings.JournalPluginId, host.Settings.SnapshotPluginId }
            .Select(id => host.Context.System.Settings.Config.GetString($"{id}.class") ?? id)
            .Where(static type => type is not (PluginInstances.EmbeddedJournal or PluginInstances.EmbeddedSnapshotStore))
            .Select(static type => type.Split(',')[0]));
}
