using Akka.Actor;
using Akka.Configuration;
using Akka.Shared;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Checks a replica's storage before it starts, while the host can still report what is missing.</summary>
internal static class StorageCheck
{
    private const string Journal = "akka.persistence.journal.plugin";

    /// <summary>
    /// Throws a <see cref="ConfigurationException"/> that states the remedy if there is no journal or the folder cannot be used.
    /// </summary>
    public static void Check(ExtendedActorSystem system, GroupSettings settings, ReplicatedActorOptions options)
    {
        if (settings.JournalPluginId.Length == 0 && !settings.AllowVolatileJournal
            && system.Settings.Config.GetString(Journal, "") is null or "" or "akka.persistence.journal.inmem")
        {
            throw new ConfigurationException(
                $"The replicated actor \"{settings.Name}\" has no persistent storage. "
                + $"Set a folder on this node's disk, as in options.DataFolder = \"data\", " +
                $"or a journal, with {Journal} or options.JournalPluginId. In tests, set options.InMemory = true.");
        }

        if (options.DataFolder is { } folder)
            Create(system, $"The replicated actor \"{settings.Name}\"", folder);
    }

    /// <summary>Checks the <c>DataFolder</c> of a region or of the leases. An empty one is valid if the common folder is set.</summary>
    public static void CheckFolder(ActorSystem system, string owner, string? folder)
    {
        var common = system.Settings.Config.GetString("akka.persistence.log.folder", "");
        if (folder is not null && (!string.IsNullOrWhiteSpace(folder) || string.IsNullOrWhiteSpace(common)))
            Create(system, owner, folder);
    }

    /// <summary>Checks the storage of the site's role. The groups' own folders and plugins do not apply to it.</summary>
    public static void CheckSite(ActorSystem system, string? folder)
    {
        CheckFolder(system, "The site", folder);
        var config = system.Settings.Config;
        string[] keys = ["akka.smr.site.snapshot-plugin-id", "akka.smr.group.snapshot-plugin-id", "akka.persistence.snapshot-store.plugin"];
        if (config.GetString("akka.smr.site.name", "") is { Length: > 0 } && !config.GetBoolean("akka.smr.group.allow-local-snapshot-store")
            && keys.Select(key => config.GetString(key, "")).FirstOrDefault(static id => !string.IsNullOrEmpty(id))
                is null or "akka.persistence.snapshot-store.local")
        {
            throw new ConfigurationException(
                "This node has no persistent storage for the role of its site. In WithSite, set options.DataFolder to the folder of its "
                + $"groups, or set {keys[0]}.");
        }
    }

    private static void Create(ActorSystem system, string owner, string folder)
    {
        if (TestNodeSetup.IsIn(system))
            return;
        try
        {
            PrivateFiles.CreateFolder(ValueText.ExpandHome(folder.Trim()));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            var cause = string.IsNullOrWhiteSpace(folder) ? "It is empty." : refused.Message;
            throw new ConfigurationException(
                $"{owner} can't use its DataFolder, \"{folder}\": {cause} Choose a folder that this process can write to.", refused);
        }
    }
}
