using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Applies a <c>DataFolder</c> to the journal and snapshot store that groups share through <c>storage-name</c>. The options can only
/// configure the plugin instances named after their group, because the storage name may be set later and is not known until the actor
/// system exists.
/// </summary>
internal static class SharedStorage
{
    private const string CommonFolder = "akka.persistence.log.folder";

    /// <summary>
    /// Sets the folder. Must be called before the first replica starts. A storage that already has another folder keeps it, and a warning
    /// is logged.
    /// </summary>
    public static void ApplyDataFolder(ExtendedActorSystem system, GroupSettings settings, string? dataFolder)
    {
        if (dataFolder is null || settings.StorageName.Length == 0 || settings.StorageName == settings.Name || TestNodeSetup.IsIn(system))
            return;

        // A missing plugin is reported when the replica starts.
        string[] plugins = [settings.JournalPluginId, settings.SnapshotPluginId];
        if (!plugins.All(id => Has(id, "class")) || !plugins.Any(id => Has(id, "folder")))
            return;
        var shared = PluginInstances.Declare(system, settings);
        string[] instances = [.. new[] { shared.JournalPluginId, shared.SnapshotPluginId }.Where(id => Has(id, "folder"))];
        foreach (var instance in instances)
        {
            // A folder set by one of these keys has always held the data, so it takes precedence: an existing node must find its data
            // again.
            var key = new[] { $"{instance}.folder", CommonFolder }.FirstOrDefault(
                key => !string.IsNullOrWhiteSpace(system.Settings.Config.GetString(key, "")));
            if (key is null)
            {
                var section = new HoconSection(instance);
                section.Add("folder", dataFolder);
                system.Settings.InjectTopLevelFallback(section.ToConfig());
            }
            else if (system.Settings.Config.GetString(key) is var other && Normalize(other) != Normalize(dataFolder))
            {
                system.Log.Warning(
                    "The DataFolder of \"{0}\", {1}, is not used: its storage-name, {2}, is kept in {3}, as set by {4} or by the "
                    + "DataFolder of another group that shares the storage. "
                    + "If its data is in the DataFolder, stop the node and set {5}.folder to that folder.",
                    settings.Name, dataFolder, settings.StorageName, other, key, instance);
            }
        }

        bool Has(string id, string key) => system.Settings.Config.HasPath($"{id}.{key}");
    }

    private static string Normalize(string folder) =>
        string.IsNullOrWhiteSpace(folder) ? "" : Path.TrimEndingDirectorySeparator(Path.GetFullPath(ValueText.ExpandHome(folder)));
}
