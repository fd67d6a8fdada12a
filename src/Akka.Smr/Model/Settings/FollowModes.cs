using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>Selects the mechanism of <c>follow-cluster</c> from a group's journal.</summary>
internal static class FollowModes
{
    /// <summary>The key with which a simulated journal declares that all nodes share it.</summary>
    public const string SharedKey = "simulated-shared";

    /// <summary>Returns <see cref="FollowMode.None"/> without the setting, and for a journal that supports neither mechanism.</summary>
    public static FollowMode Of(Config config, GroupSettings settings)
    {
        if (!settings.FollowCluster)
            return FollowMode.None;
        var journal = JournalOf(config, settings);
        var type = config.GetString($"{journal}.class", "") ?? "";
        if (Is("Akka.Smr.TestKit."))
            return config.GetBoolean($"{journal}.{SharedKey}") ? FollowMode.Slots : FollowMode.Moves;
        if (Is("Akka.Persistence.Log."))
            return FollowMode.Moves;
        return MayUsePostgreSql(config, journal) ? FollowMode.Slots : FollowMode.None;

        bool Is(string package) => type.StartsWith(package, StringComparison.Ordinal);
    }

    /// <summary>Returns true for a plugin of Akka.Persistence.Sql that names no other database.</summary>
    public static bool MayUsePostgreSql(Config config, string plugin)
    {
        // An application that sets the connection in code names no provider.
        var provider = config.GetString($"{plugin}.provider-name", "") ?? "";
        return SqlPlugins.Includes(config, plugin)
            && (provider.Length == 0 || provider.Contains("PostgreSQL", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the id of the journal plugin that a group names, or else of the default one.</summary>
    public static string JournalOf(Config config, GroupSettings settings) => settings.JournalPluginId.Length > 0
        ? settings.JournalPluginId
        : config.GetString("akka.persistence.journal.plugin", "akka.persistence.journal.inmem");
}
