using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Model;

/// <summary>
/// Reads the settings of Akka.NET's replay filter. Fencing prevents interleaved writers, but imported histories may have them. The filter
/// then decides which events an actor recovers.
/// </summary>
internal static class ReplayFilterSettings
{
    public const string Key = "replay-filter";
    public const string PluginFallback = "akka.persistence.journal-plugin-fallback";

    /// <summary>Returns the filter of a journal's section, with the fallback that Akka.Persistence gives it.</summary>
    public static ReplayFilterRow Of(ActorSystem system, Config plugin)
    {
        var config = system.Settings.Config.SafeWithFallback(Akka.Persistence.Persistence.DefaultConfig());
        var filter = plugin.SafeWithFallback(config.GetConfig(PluginFallback)).GetConfig(Key);
        var mode = filter.GetString("mode").ToLowerInvariant();
        _ = ModeOf(mode);
        return new ReplayFilterRow
        {
            Mode = mode,
            WindowSize = filter.GetInt("window-size"),
            MaxOldWriters = filter.GetInt("max-old-writers"),
        };
    }

    /// <summary>Returns the filter of a journal plugin that the system's configuration may have.</summary>
    public static ReplayFilterRow Of(ActorSystem system, string pluginId) => Of(system, SectionOf(system.Settings.Config, pluginId));

    public static Config SectionOf(Config config, string path) => config.HasPath(path) ? config.GetConfig(path) : Config.Empty;

    /// <summary>Returns true if a journal's own section has a mode, which takes precedence over that of an import's source.</summary>
    public static bool HasOwnMode(ActorSystem system, string pluginId) => system.Settings.Config.HasPath($"{pluginId}.{Key}.mode");

    /// <summary>Returns the props of the filter for one recovery; null if it is off.</summary>
    public static Props? PropsOf(ReplayFilterRow filter, IActorRef actor, bool debug) =>
        ModeOf(filter.Mode) is not ReplayFilterMode.Disabled and var mode
            ? ReplayFilter.Props(actor, mode, filter.WindowSize, filter.MaxOldWriters, debug)
            : null;

    private static ReplayFilterMode ModeOf(string text) => text switch
    {
        "off" => ReplayFilterMode.Disabled,
        "repair-by-discard-old" => ReplayFilterMode.RepairByDiscardOld,
        "fail" => ReplayFilterMode.Fail,
        "warn" => ReplayFilterMode.Warn,
        _ => throw new ConfigurationException($"replay-filter.mode = \"{text}\": it must be off, repair-by-discard-old, fail or warn."),
    };
}
