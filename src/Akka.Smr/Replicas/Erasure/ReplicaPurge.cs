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
    public override void Register(ComponentRoutes routes) =>
        routes.On<DemandSnapshot>(request => Start(request.PurgeUpTo!.Value), when: static request => request.PurgeUpTo is not null);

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
        else
        {
            IActorRef?[] owners = [store, feed.IsStarted ? feed.Actor : null, tables.AreInUse ? tables.Actor : null];
            recorder.Purge(new PurgeFiles(index, ImmutableStack.CreateRange(owners.OfType<IActorRef>()), host.Sender, success));
        }
    }

    private string? ObstacleAt(LogIndex index)
    {
        return !(snapshots.Latest?.Id.Index >= index) ? $"It has no snapshot that covers entry {index.Value}."
            : snapshots.Pinned.Exists(pinned => pinned.Length > 0 && IsOlder(pinned)) ? "A running backup reads an older snapshot."
            : host.Settings.PastEntries is > 0 and var past && snapshots.Kept.Older.Any(IsOlder)
                ? $"It keeps earlier states, because past-entries is {past} and not 0."
            : tables.AreInUse && TableStorages.Find(host.Context.System, host.Settings)?.ErasureWarning is { } why ? $"On its node, {why}"
            : null;

        bool IsOlder(SnapshotMeta snapshot) => snapshot.Id.Index < index;
    }

    private string OtherPlugins() => string.Join(
        " and ",
        new[] { host.Settings.JournalPluginId, host.Settings.SnapshotPluginId }
            .Select(id => host.Context.System.Settings.Config.GetString($"{id}.class") ?? id)
            .Where(static type => type is not (PluginInstances.EmbeddedJournal or PluginInstances.EmbeddedSnapshotStore))
            .Select(static type => type.Split(',')[0]));
}
