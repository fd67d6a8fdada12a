using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Shared;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>
/// Provides a group's journal and snapshot store. Those on SQLite are wrapped in a <see cref="FlushingPlugin"/>. A slot's member
/// uses its slot's writer for both.
/// </summary>
internal sealed class DurablePlugins(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, SqliteDatabase?> _databases = new(StringComparer.Ordinal);

    /// <summary>Flushes a folder. Tests replace it.</summary>
    public Action<string> FlushFolder { get; set; } = DurableFiles.FlushFolder;

    public static DurablePlugins Of(ActorSystem system) => PerSystem.Get(system, static system => new DurablePlugins(system));

    public IActorRef Journal(GroupSettings settings) => settings.Slot?.Storage
        ?? Wrap(Persistence.Persistence.Instance.Apply(system).JournalFor(settings.JournalPluginId), settings.JournalPluginId, "journal");

    public IActorRef SnapshotStore(GroupSettings settings) => settings.Slot?.Storage ?? SnapshotStore(settings.SnapshotPluginId);

    public IActorRef SnapshotStore(string id) =>
        Wrap(Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(id), id, "snapshot-store");

    private IActorRef Wrap(IActorRef plugin, string id, string kind)
    {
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
}
