using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Persistence.Serialization;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>Reads the keys that Akka.Persistence gives every journal and snapshot store, and leaves to the plugin.</summary>
internal static class PluginSettings
{
    private const string SerializerKey = "serializer";
    private const string FallbackSerializer = "json";

    private static readonly string[] UnusedKeys = ["circuit-breaker", "replay-dispatcher", "max-message-batch-size"];

    /// <summary>
    /// Returns the serializer that the section chooses for types without a binding, or null if it chooses none. Logs a warning for each key
    /// that has no effect.
    /// </summary>
    public static DefaultSerializer? Read(IActorContext plugin, Config section)
    {
        // Akka.Persistence names a plugin's actor after its section, and adds its fallback values to the section that it passes.
        var (system, path) = ((ExtendedActorSystem)plugin.System, plugin.Self.Path.Name);
        foreach (var key in UnusedKeys.Where(IsSet))
        {
            system.Log.Warning(
                "{0}.{1} has no effect on the replicated journal. Remove it. The group's request-timeout limits each request.", path, key);
        }

        var name = section.GetString(SerializerKey, "");
        return string.IsNullOrEmpty(name) || (name == FallbackSerializer && !IsSet(SerializerKey))
            ? null
            : new DefaultSerializer(system, name, $"{path}.{SerializerKey}");

        bool IsSet(string key) => system.Settings.Config.HasPath($"{path}.{key}");
    }
}
