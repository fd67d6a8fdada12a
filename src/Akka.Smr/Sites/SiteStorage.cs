using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Sites;

/// <summary>
/// Chooses the store for the role of a site if the configuration names none: the embedded store, in the folder that the node's groups and
/// regions have, for example through Akka.Hosting's <c>DataFolder</c>.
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

        var folders = (config.GetValue(Instances)?.GetObject()?.Items ?? [])
            .Select(static instance => instance.Value.GetChildObject("snapshot-store")?.GetChildObject("folder"))
            .OfType<HoconValue>().Where(static folder => !string.IsNullOrWhiteSpace(folder.GetString()))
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
}
