using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Rejects, at start-up, storage that cannot keep a replica's acknowledged data: a volatile journal, and a snapshot store in the
/// working directory.
/// </summary>
internal static class JournalGuard
{
    /// <summary>The key of the folder for all embedded plugins that have none of their own.</summary>
    public const string CommonFolder = "akka.persistence.log.folder";

    private const string Journal = "akka.persistence.journal.plugin";
    private const string SnapshotStore = "akka.persistence.snapshot-store.plugin";

    /// <summary>Throws a <see cref="ConfigurationException"/> that names the key and the remedy.</summary>
    /// <param name="config">The configuration of the actor system, with the defaults of Akka.Persistence and of the plugins.</param>
    /// <param name="settings">The group.</param>
    public static void Check(Config config, GroupSettings settings)
    {
        CheckJournal(config, settings);
        CheckSnapshotStore(config, settings);
    }

    /// <summary>Like <see cref="Check"/>, but skips storage that has passed for another group.</summary>
    public static void CheckOnce(ActorSystem system, GroupSettings settings) =>
        ConfigCache.Get(system, (typeof(JournalGuard), InputsOf(settings)), config =>
        {
            Check(config, settings);
            return true;
        });

    /// <summary>Returns the settings of a group that decide whether its storage passes.</summary>
    public static (string, string, bool, bool) InputsOf(GroupSettings settings) =>
        (settings.JournalPluginId, settings.SnapshotPluginId, settings.AllowVolatileJournal, settings.AllowLocalSnapshotStore);

    /// <summary>Throws <see cref="ConfigurationException"/> if an instance of the embedded journal or store has no folder.</summary>
    public static void CheckFolders(Config config, GroupSettings settings)
    {
        foreach (var id in new[] { settings.JournalPluginId, settings.SnapshotPluginId })
        {
            if (config.GetString($"{id}.class", "").StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal)
                && string.IsNullOrWhiteSpace(config.GetString($"{id}.folder", ""))
                && string.IsNullOrWhiteSpace(config.GetString(CommonFolder, "")))
            {
                throw new ConfigurationException(
                    $"The group '{settings.Name}' uses the embedded storage, but {CommonFolder} is empty. "
                    + $"Set it to the folder for this node's events and snapshots, for example: {CommonFolder} = \"data\".");
            }
        }
    }

    private static void CheckJournal(Config config, GroupSettings settings)
    {
        var id = PluginId(config, settings.JournalPluginId, Journal, settings, "journal-plugin-id");
        var plugin = config.GetConfig(id);
        var type = ClassOf(plugin, id);
        CheckNotReplicated(plugin, id, settings, "journal-plugin-id", "akka.persistence.journal.log");
        if (!settings.AllowVolatileJournal && IsVolatile(id, type, plugin))
        {
            throw new ConfigurationException(
                $"The journal of group '{settings.Name}', {id}, loses all data when the process ends, including this replica's votes and "
                + $"acknowledged entries. " +
                $"Set {KeyOf(settings, "journal-plugin-id")} to a journal on disk, or, for tests only, "
                + $"{KeyOf(settings, "allow-volatile-journal")} = on.");
        }
    }

    public static void CheckSnapshotStore(Config config, GroupSettings settings)
    {
        var id = PluginId(config, settings.SnapshotPluginId, SnapshotStore, settings, "snapshot-plugin-id");
        var plugin = config.GetConfig(id);
        var type = ClassOf(plugin, id);
        CheckNotReplicated(plugin, id, settings, "snapshot-plugin-id", "akka.persistence.snapshot-store.files");
        if (!settings.AllowLocalSnapshotStore && (type == "LocalSnapshotStore" || id == "akka.persistence.snapshot-store.local"))
        {
            throw new ConfigurationException(
                $"The snapshot store of group '{settings.Name}', {id}, is Akka's default: files in a folder under the working directory, "
                + $"written without a " +
                $"flush. Set {KeyOf(settings, "snapshot-plugin-id")} to a store in a database, or "
                + $"{KeyOf(settings, "allow-local-snapshot-store")} = on.");
        }

        if (!settings.AllowVolatileJournal && IsVolatile(id, type, plugin))
        {
            throw new ConfigurationException(
                $"The snapshot store of group '{settings.Name}', {id}, loses all data when the process ends, but the journal is trimmed up "
                + $"to each snapshot. " +
                $"Set {KeyOf(settings, "snapshot-plugin-id")} to a store on disk, or, for tests only, "
                + $"{KeyOf(settings, "allow-volatile-journal")} = on.");
        }
    }

    private static void CheckNotReplicated(Config plugin, string id, GroupSettings settings, string key, string embedded)
    {
        if (plugin.GetString("class", "").StartsWith("Akka.Smr.Persistence.Plugins.", StringComparison.Ordinal))
        {
            throw new ConfigurationException(
                $"The group '{settings.Name}' cannot store its log in {id}, which is a replicated journal: a replica needs storage of "
                + $"its own. Set {KeyOf(settings, key)} = \"{embedded}\" and {CommonFolder}.");
        }
    }

    private static string PluginId(Config config, string own, string defaultKey, GroupSettings settings, string key)
    {
        var id = own.Length > 0 ? own : config.GetString(defaultKey, "") ?? "";
        if (id.Length == 0)
            throw new ConfigurationException($"Neither {KeyOf(settings, key)} nor {defaultKey} names a plugin.");
        if (!config.HasPath(id))
            throw new ConfigurationException(
                $"{(own.Length > 0 ? KeyOf(settings, key) : defaultKey)} names {id}, but the configuration has no such section.");
        return id;
    }

    /// <summary>Returns the simple name of the plugin's class.</summary>
    private static string ClassOf(Config plugin, string id)
    {
        var name = plugin.GetString("class", "") ?? "";
        if (name.Length == 0)
            throw new ConfigurationException($"{id}.class is missing.");
        var typeName = name.Split(',')[0].Trim();
        return typeName[(typeName.LastIndexOf('.') + 1)..];
    }

    private static bool IsVolatile(string id, string type, Config plugin)
    {
        if (type is "MemoryJournal" or "SharedMemoryJournal" or "MemorySnapshotStore" or "NoSnapshotStore"
            || id.EndsWith(".inmem", StringComparison.Ordinal))
            return true;
        var connection = (plugin.GetString("connection-string", "") ?? "").Replace(" ", "", StringComparison.Ordinal);
        return connection.Contains(":memory:", StringComparison.OrdinalIgnoreCase)
            || connection.Contains("mode=memory", StringComparison.OrdinalIgnoreCase);
    }

    private static string KeyOf(GroupSettings settings, string key) => (settings.Name, key) is (GroupPaths.Site, "snapshot-plugin-id")
        ? $"akka.smr.site.{key}"
        : $"akka.smr.groups.{settings.Name}.{key}";
}
