using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Shared;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>
/// Provides a group's journal and snapshot store. Those on SQLite are wrapped in a <see cref="FlushingPlugin"/>, and those of a slot's
/// member in a <see cref="FencedPlugin"/>.
/// </summary>
internal sealed class DurablePlugins(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, SqliteDatabase?> _databases = new(StringComparer.Ordinal);

    /// <summary>Flushes a folder. Tests replace it.</summary>
    public Action<string> FlushFolder { get; set; } = DurableFiles.FlushFolder;

    public static DurablePlugins Of(ActorSystem system) => system.WithExtension<DurablePlugins, Provider>();

    public IActorRef Journal(GroupSettings settings) => Wrap(
        Persistence.Persistence.Instance.Apply(system).JournalFor(settings.JournalPluginId), settings.JournalPluginId, "journal",
        settings.Fence);

    public IActorRef SnapshotStore(GroupSettings settings) => SnapshotStore(settings.SnapshotPluginId, settings.Fence);

    public IActorRef SnapshotStore(string id, IActorRef? fence = null) =>
        Wrap(Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(id), id, "snapshot-store", fence);

    private IActorRef Wrap(IActorRef plugin, string id, string kind, IActorRef? fence)
    {
        if (fence is not null)
            return new FencedPlugin(plugin, fence, system.Provider);
        var config = system.Settings.Config;
        var section = id.Length > 0 ? id : config.GetString($"akka.persistence.{kind}.plugin");
        return _databases.GetOrAdd(section, key => SqliteDatabase.Of(config, key)) is { } database
            ? new FlushingPlugin(plugin, system.Provider, () => Flush(database))
            : plugin;
    }

    private Exception? Flush(SqliteDatabase database)
    {
        try
        {
            if (database.FindRollbackFolder() is { } folder)
                FlushFolder(folder);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure;
        }
    }

    private sealed class Provider : ExtensionIdProvider<DurablePlugins>
    {
        public override DurablePlugins CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
