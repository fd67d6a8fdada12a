using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>Chooses the mode of Akka.NET's replay filter, which looks for events of a writer that another one has replaced.</summary>
/// <remarks>
/// Akka.Persistence.Sql stores the id of the running plugin as the writer, instead of the actor's. If a persistence id moves to another
/// node and returns, the filter therefore takes its valid events for those of a replaced writer.
/// </remarks>
internal static class ReplayFilters
{
    /// <summary>Follows the filter's report of two writers.</summary>
    public const string Advice =
        "That may be false if the group has used follow-cluster on PostgreSQL, and no member runs twice. Then wipe nothing, but set "
        + $"akka.persistence.smr.NAME.journal.{Mode} = {Off} and restart. NAME is the storage-name, or else the group or region.";

    private const string Mode = "replay-filter.mode";
    private const string Fail = "fail";
    private const string Off = "off";

    /// <summary>
    /// Returns the mode of a group's journal instance, unless it has one. Two writers mean that a member runs twice, and the replica must
    /// stop instead of dropping events. A slot may return to a node, however, and its claims exclude a second writer.
    /// </summary>
    public static Config DefaultFor(Config config, GroupSettings settings, string id) =>
        config.HasPath($"{id}.{Mode}") ? Config.Empty : $"{id}.{Mode} = {(settings.FollowMode == FollowMode.Slots ? Off : Fail)}";

    /// <summary>Throws <see cref="ConfigurationException"/> if the mode does not suit a group.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="settings">The group, with the id of its journal instance.</param>
    public static void Check(Config config, GroupSettings settings)
    {
        var key = $"{settings.JournalPluginId}.{Mode}";
        var mode = config.GetString(key, "");
        var mayHaveHadSlots = FollowModes.Of(config, settings with { FollowCluster = true }) == FollowMode.Slots;
        if (mode == Off && mayHaveHadSlots)
            return;
        if (settings.FollowMode == FollowMode.Slots)
        {
            throw new ConfigurationException(
                $"{key} is '{mode}' and must be off with follow-cluster: the filter would reject the journal of a member that has moved "
                + "to another node and back. Set it to off, also if a group without follow-cluster has the same storage-name.");
        }

        if (mode != Fail)
        {
            throw new ConfigurationException(
                $"{key} is '{mode}' and must be fail: any other mode drops or delivers the interleaved events of two writers, so a replica "
                + "would continue with a corrupt journal.");
        }
    }

    /// <summary>
    /// Returns the id of a plugin from which to read an application's events for an import. For Akka.Persistence.Sql, that is a second
    /// instance without the filter.
    /// </summary>
    /// <param name="settings">The settings of the actor system.</param>
    /// <param name="named">The id of the application's journal; empty for the default one.</param>
    public static string ForImport(Settings settings, string named)
    {
        var config = settings.Config;
        var plugin = named.Length > 0 ? named : config.GetString("akka.persistence.journal.plugin", "");
        if (!SqlPlugins.Includes(config, plugin) || config.GetString($"{plugin}.{Mode}", "") == Off)
            return named;
        var copy = $"{plugin}-unfiltered";
        if (!config.HasPath(copy))
        {
            var mode = ConfigurationFactory.ParseString($"{copy}.{Mode} = {Off}");
            settings.InjectTopLevelFallback(new MergedConfig(mode.WithFallback(PluginInstances.CopyOf(config, plugin, copy))));
        }

        return copy;
    }
}
