using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>Chooses the mode of Akka.NET's replay filter, which looks for events of a writer that another one has replaced.</summary>
/// <remarks>
/// Akka.Persistence.Sql stores the id of the running plugin as the writer, instead of the actor's. If a persistence id moves to another node
/// and returns, the filter therefore takes its valid events for those of a replaced writer.
/// </remarks>
internal static class ReplayFilters
{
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
                + "to another node and back.");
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
    public static string ForImport(Settings settings, string plugin)
    {
        var config = settings.Config;
        var isSql = config.GetString($"{plugin}.class", "").StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal);
        if (!isSql || config.GetString($"{plugin}.{Mode}", "") == Off)
            return plugin;
        var copy = $"{plugin}-unfiltered";
        if (!config.HasPath(copy))
        {
            var section = ConfigurationFactory.ParseString($"{copy}.{Mode} = {Off}").WithFallback(PluginInstances.CopyOf(config, plugin, copy));
            settings.InjectTopLevelFallback(new MergedConfig(section));
        }

        return copy;
    }
}
