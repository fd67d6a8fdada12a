using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Transport.Addressing;

namespace Akka.Smr.Node.Validation;

/// <summary>Tells the owner of an actor system what <see cref="SmrDefaults.Config"/> has changed in it.</summary>
internal static class DefaultsReport
{
    // No application has this key without the defaults.
    private const string Marker = "akka.remote.adapters.check-address";

    private static readonly TimeSpan AkkaHeartbeatInterval = TimeSpan.FromSeconds(4);

    public static void Log(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        if (!config.HasPath(Marker))
            return;
        var usesRemoting = system.Provider.DefaultAddress.Host is not null;
        if (system.Log.IsInfoEnabled)
        {
            system.Log.Info(
                "Akka.Smr has changed these settings of Akka.NET for the whole actor system. A value of your own replaces each; see "
                + "\"What the defaults change\" in docs/reference/configuration.md. {0}",
                string.Join("; ", Changes(config, usesRemoting, usesCluster: system.Settings.HasCluster)));
        }

        if (usesRemoting && HeartbeatWarning(config) is { } warning)
            system.Log.Warning("{0}", warning);
    }

    /// <summary>Returns the defaults that are in effect, as <c>key = value</c>.</summary>
    public static IEnumerable<string> Changes(Config config, bool usesRemoting, bool usesCluster)
    {
        foreach (var key in Keys(SmrDefaults.Config.GetValue("akka"), "akka"))
        {
            var isUnused = (!usesRemoting && key.StartsWith("akka.remote.", StringComparison.Ordinal))
                || (!usesCluster && key.Contains(".cluster", StringComparison.Ordinal));
            if (isUnused || Text(config, key) != Text(SmrDefaults.Config, key))
                continue;
            if (key != HeartbeatPause.Key)
                yield return $"{key} = {Text(config, key)}";
            else if (HeartbeatPause.IsShortened(config))
                yield return $"{key} = {ValidationErrors.Show(HeartbeatPause.Short)}";
        }
    }

    /// <summary>Akka.Remote adds the interval to the pause, so the default interval shortens the application's own pause.</summary>
    public static string? HeartbeatWarning(Config config)
    {
        var interval = config.GetTimeSpan(HeartbeatPause.IntervalKey);
        var pause = config.GetTimeSpan(HeartbeatPause.Key);
        if (interval != SmrDefaults.Config.GetTimeSpan(HeartbeatPause.IntervalKey) || interval + pause > AkkaHeartbeatInterval)
            return null;
        return $"{HeartbeatPause.Key} = {ValidationErrors.Show(pause)} is too short for the heartbeat-interval of "
            + $"{ValidationErrors.Show(interval)}, which Akka.Smr's defaults set: idle connections close if the other node has Akka.NET's "
            + $"interval. Set {HeartbeatPause.IntervalKey} = {ValidationErrors.Show(AkkaHeartbeatInterval)}, or a longer pause.";
    }

    private static IEnumerable<string> Keys(HoconValue value, string path) =>
        value.GetObject() is { } section ? section.Items.SelectMany(child => Keys(child.Value, $"{path}.{child.Key}")) : [path];

    private static string Text(Config config, string key) => config.GetValue(key) is { } value && value.IsString()
        ? $"\"{value.GetString()}\""
        : $"[{string.Join(", ", config.GetStringList(key, []))}]";
}
