using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas;

/// <summary>Handles a request to remove all entries up to an index, and all earlier states, from a replica's files.</summary>
internal sealed class ReplicaPurge(
    ReplicaContext host, IRecordWriter recorder, IActorRef store, ReplicaSnapshots snapshots, ReplicaFeed feed, ReplicaTables tables)
{
    private const string EmbeddedSnapshotStore = "Akka.Persistence.Log.FileSnapshotStore, Akka.Persistence.Log";

    /// <summary>Starts the removal. A snapshot must already cover the index. For index zero, the replica only replies.</summary>
    public void Start(LogIndex index)
    {
        var success = new FilesPurged("", IsTransient: false, OtherPlugins());
        if (index == LogIndex.Zero)
        {
            host.Sender.Tell(success, host.Me);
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
            : snapshots.Pinned.Exists(IsOlder) ? "A running backup reads its older snapshot."
            : snapshots.Kept.Older.Any(IsOlder) ? $"It keeps older snapshots, because past-entries is {host.Settings.PastEntries}, not 0."
            : null;

        bool IsOlder(SnapshotMeta snapshot) => snapshot.Length > 0 && snapshot.Id.Index < index;
    }

    private string OtherPlugins() => string.Join(
        " and ",
        new[] { host.Settings.JournalPluginId, host.Settings.SnapshotPluginId }
            .Select(id => host.Context.System.Settings.Config.GetString($"{id}.class") ?? id)
            .Where(static type => type is not (PluginInstances.EmbeddedJournal or EmbeddedSnapshotStore))
            .Select(static type => type.Split(',')[0]));
}
