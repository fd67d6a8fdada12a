using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Brings a <c>DataFolder</c> to the journal and snapshot store that groups share by <c>storage-name</c>. Options can name it only for the instances that are called as
/// their group: a storage's name may be set after them, and is known when the actor system is.
/// </summary>
internal static class SharedStorage
{
    private const string CommonFolder = "akka.persistence.log.folder";

    /// <summary>Before the first replica starts. A storage that has another folder keeps it, and a warning says so.</summary>
    public static void Place(ExtendedActorSystem system, GroupSettings settings, string? dataFolder)
    {
        if (dataFolder is null || settings.StorageName.Length == 0 || settings.StorageName == settings.Name)
            return;

        // A plugin that is missing is complained of by the replica's start.
        string[] plugins = [settings.JournalPluginId, settings.SnapshotPluginId];
        if (!plugins.All(id => Has(id, "class")) || !plugins.Any(id => Has(id, "folder")))
            return;
        var shared = PluginInstances.Declare(system, settings);
        string[] instances = [.. new[] { shared.JournalPluginId, shared.SnapshotPluginId }.Where(id => Has(id, "folder"))];
        foreach (var instance in instances)
        {
            // Whichever of these is set has always had the data, and a node that has run so must find it again.
            var key = new[] { $"{instance}.folder", CommonFolder }.FirstOrDefault(key => !string.IsNullOrWhiteSpace(system.Settings.Config.GetString(key, "")));
            if (key is null)
            {
                var section = new HoconSection(instance);
                section.Add("folder", dataFolder);
                system.Settings.InjectTopLevelFallback(section.ToConfig());
            }
            else if (system.Settings.Config.GetString(key) is var other && Spell(other) != Spell(dataFolder))
            {
                system.Log.Warning(
                    "The DataFolder of \"{0}\", {1}, is not used: its storage-name, {2}, is kept in {3}, by {4} or by the DataFolder of another one that shares it. "
                    + "If its data is in the DataFolder, stop the node, and have {5}.folder name that.",
                    settings.Name, dataFolder, settings.StorageName, other, key, instance);
            }
        }

        bool Has(string id, string key) => system.Settings.Config.HasPath($"{id}.{key}");
    }

    private static string Spell(string folder) =>
        string.IsNullOrWhiteSpace(folder) ? "" : Path.TrimEndingDirectorySeparator(Path.GetFullPath(ValueText.ExpandHome(folder)));
}
