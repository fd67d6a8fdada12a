using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Tables;

/// <summary>Gives all groups of an actor system a storage for their tables, whatever their settings. The test kit uses it.</summary>
internal sealed class TableStorageSetup(ITableStorage storage) : Setup
{
    public ITableStorage Storage => storage;
}

/// <summary>Chooses the storage of a group's tables.</summary>
internal static class TableStorages
{
    private const string Engine = "Akka.Smr.Sqlite.SqliteTableStorage, Akka.Smr.Sqlite";

    /// <summary>Returns the storage. Throws <see cref="ConfigurationException"/> if there is no folder or no engine.</summary>
    public static ITableStorage For(ActorSystem system, GroupSettings settings)
    {
        if (settings.FollowMode == FollowMode.Slots)
        {
            throw new ConfigurationException(
                $"'{settings.Owner}' keeps its state in files on each node's disk, which a node that takes over its slot would lack. "
                + "With follow-cluster, give it the embedded journal, as with options.DataFolder, or keep its state in memory.");
        }

        if (system.Settings.Setup.Get<TableStorageSetup>() is { HasValue: true } setup)
            return setup.Value.Storage;
        var config = system.Settings.Config;
        var journal = settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : config.GetString("akka.persistence.journal.plugin");
        var journalClass = config.GetString($"{journal}.class", "");

        // A file would outlive the journal that refers to it.
        if (Type.GetType(journalClass)?.IsAssignableTo(typeof(MemoryJournal)) == true && settings.Tables.Folder.Length == 0)
            return PerSystem.Get(system, static _ => new MemoryTableStorage());

        var folder = settings.Tables.Folder;
        if (folder.Length == 0 && journalClass.StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal))
        {
            var own = config.GetString($"{journal}.folder", "");
            folder = Path.Combine(string.IsNullOrWhiteSpace(own) ? config.GetString("akka.persistence.log.folder", "") : own, "tables");
        }

        if (string.IsNullOrWhiteSpace(folder))
        {
            throw new ConfigurationException(
                $"The group '{settings.Name}' keeps its state or its idempotency keys on disk, but tables.folder is empty "
                + "and its journal is not the embedded one. "
                + "Set it to a folder on this node's disk, for example: akka.smr.group.tables.folder = \"data/tables\".");
        }

        var engine = Type.GetType(Engine) ?? throw new ConfigurationException(
            $"The group '{settings.Name}' keeps its state or its idempotency keys on disk, but the storage engine is missing. "
            + "Add the package Akka.Smr.Sqlite.");
        return (ITableStorage)Activator.CreateInstance(engine, Path.GetFullPath(ValueText.ExpandHome(folder)))!;
    }

    /// <summary>Returns the storage, or null if the group cannot have tables on this node.</summary>
    public static ITableStorage? Find(ActorSystem system, GroupSettings settings) =>
        ConfigCache.Get(system, (Engine, settings.JournalPluginId, settings.Tables.Folder, settings.FollowMode), _ =>
        {
            try
            {
                return For(system, settings);
            }
            catch (ConfigurationException)
            {
                return null;
            }
        });

    /// <summary>Returns true if the group can have tables on this node, and they are on a real or simulated disk.</summary>
    public static bool SavesMemory(ActorSystem system, GroupSettings settings) =>
        (system.Settings.Setup.Get<TableStorageSetup>().HasValue && settings.FollowMode != FollowMode.Slots)
        || Find(system, settings) is { IsAvailable: true } and not MemoryTableStorage;
}
