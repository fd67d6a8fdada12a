using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Shared;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>Reads the keys that Akka.Persistence gives every journal and snapshot store, and leaves to the plugin.</summary>
internal static class PluginSettings
{
    // None of them changes what is stored or recovered, so they do not keep a program from starting.
    private static readonly string[] UnusedKeys = ["circuit-breaker", "replay-dispatcher", "max-message-batch-size"];

    /// <summary>
    /// Returns the serializer that the section chooses for types without a binding, or null if it chooses none. Logs a warning for each key
    /// that has no effect.
    /// </summary>
    public static DefaultSerializer? Read(IActorContext plugin, Config section)
    {
        var (system, path) = (plugin.System, plugin.Self.Path.Name);
        foreach (var key in UnusedKeys.Where(key => system.Settings.Config.HasPath($"{path}.{key}")))
        {
            system.Log.Warning(
                "{0}.{1} has no effect on the replicated journal. Remove it. The group's request-timeout limits each request.", path, key);
        }

        return DefaultSerializer.Of(plugin, section);
    }
}
