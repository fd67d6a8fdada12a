using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration.Hocon;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Names the plugin instances that groups on the embedded journal share. The groups of a folder share its threads and flushes anyway, so
/// separate instances would isolate little, and each would reload Akka's serializers. Nothing that is stored depends on the name.
/// </summary>
internal static class SharedInstance
{
    private const string Folder = "folder";

    /// <summary>Returns a name that is equal for equal folders and plugin settings; null if the group needs instances of its own.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="journal">The id of the journal plugin.</param>
    /// <param name="store">The id of the snapshot store plugin.</param>
    /// <param name="own">The application's settings for the group's own instances. Akka.Hosting puts a data folder there.</param>
    public static string? NameFor(ActorSystem system, string journal, string store, HoconValue? own)
    {
        if (own is not null && !HasOnlyFolders(own))
            return null;
        var folders = own?.ToString() ?? "";
        return ConfigCache.Get(system, (typeof(SharedInstance), journal, store, folders), config =>
        {
            if (config.GetString($"{journal}.class") != PluginInstances.EmbeddedJournal
                || config.GetString($"{store}.class") != PluginInstances.EmbeddedSnapshotStore)
                return null;
            var settings = string.Join(
                '\n', folders, config.GetString(JournalGuard.CommonFolder), config.GetValue(journal), config.GetValue(store));

            // No group name starts with a tilde.
            return $"~shared-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(settings)), 0, 8)}";
        });
    }

    private static bool HasOnlyFolders(HoconValue instances) => instances.GetObject() is { } plugins
        && plugins.Items.Values.All(static plugin => plugin.GetObject()?.Items.Keys.All(static key => key == Folder) == true);
}
