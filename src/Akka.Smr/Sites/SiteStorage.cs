using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Shared;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Sites;

/// <summary>
/// Chooses the store for the role of a site if the configuration names none: the embedded store, in the folder that the node's groups and
/// regions have, for example through Akka.Hosting's <c>DataFolder</c>. Finds a role that a change of the configuration has left behind.
/// </summary>
internal static class SiteStorage
{
    private const string Embedded = "akka.persistence.snapshot-store.files";
    private const string Instances = "akka.persistence.smr";
    private const string FolderKey = $"{Instances}.{GroupPaths.Site}.snapshot-store.folder";

    /// <summary>Returns the settings with that store. Throws a <see cref="ConfigurationException"/> if there are several folders.</summary>
    public static GroupSettings UseDataFolder(ExtendedActorSystem system, GroupSettings settings)
    {
        Persistence.Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        if (settings.SnapshotPluginId.Length > 0 || settings.AllowLocalSnapshotStore || !config.HasPath(Embedded)
            || config.GetString("akka.persistence.snapshot-store.plugin", "") != "akka.persistence.snapshot-store.local")
            return settings;
        var embedded = settings with { SnapshotPluginId = Embedded };
        if (!string.IsNullOrWhiteSpace(config.GetString(FolderKey, "")))
            return embedded;

        var folders = FoldersOf(config, "snapshot-store")
            .DistinctBy(static folder => Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder.GetString()))).ToList();
        if (folders.Count == 0)
            return settings;

        // Any choice among them could change when a group is added, and the node would then forget that its site has halted.
        if (folders.Count > 1)
        {
            throw new ConfigurationException(
                "This node's groups have several folders, so it cannot choose one for the role of its site: "
                + $"{string.Join(", ", folders.Select(static folder => folder.GetString()).Order(StringComparer.Ordinal))}. Set "
                + $"{FolderKey}, or DataFolder in WithSite. If the node has belonged to a site before, name the folder that it had then.");
        }

        // The instance's section has an empty folder, so it must be added first.
        PluginInstances.Declare(system, embedded);
        var section = FolderKey.Split('.').Reverse().Aggregate(folders[0], static (value, key) => value.AtKey(key).Root);
        system.Settings.InjectTopLevelFallback(section.ToConfig());
        return embedded;
    }

    /// <summary>
    /// For a node whose store has no role: returns the error if one of its data folders has it, and otherwise null. Throws
    /// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if a folder cannot be read.
    /// </summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="id">The persistence id of the role.</param>
    public static string? FindAbandonedRole(Config config, string id)
    {
        // The embedded store keeps snapshots/ID-HASH/NUMBER.snapshot. A plugin instance would create and lock each folder that it reads.
        var pattern = $"*-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)).AsSpan(0, 16))}";
        var found = FoldersOf(config, "snapshot-store").Concat(FoldersOf(config, "journal")).Select(static folder => folder.GetString())
            .Concat([config.GetString($"{Embedded}.folder", ""), config.GetString("akka.persistence.log.folder", "")])
            .Where(static folder => !string.IsNullOrWhiteSpace(folder)).Distinct().FirstOrDefault(HasRole);
        return found is null ? null
            : $"This node has stored the role of its site in the folder \"{found}\", but is now configured with a store that has no role. "
                + "Its groups do not start, because it could forget that its site has halted. Set DataFolder in WithSite to that folder, "
                + $"or set akka.smr.site.snapshot-plugin-id = \"{Embedded}\" and {FolderKey}. Then restart the node.";

        bool HasRole(string folder)
        {
            var snapshots = Path.Combine(ValueText.ExpandHome(folder), "snapshots");
            return Paths.IsFolder(snapshots)
                && Directory.EnumerateDirectories(snapshots, pattern).Any(static role => Directory.GetFiles(role, "*.snapshot").Length > 0);
        }
    }

    private static IEnumerable<HoconValue> FoldersOf(Config config, string plugin) => (config.GetValue(Instances)?.GetObject()?.Items ?? [])
        .Select(instance => instance.Value.GetChildObject(plugin)?.GetChildObject("folder"))
        .OfType<HoconValue>().Where(static folder => !string.IsNullOrWhiteSpace(folder.GetString()));
}
