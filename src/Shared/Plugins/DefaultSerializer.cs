using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Akka.Shared;

/// <summary>
/// A plugin's serializer for the types that have no binding. Akka.NET caches the first serializer that it has found for a type, whichever
/// default was asked for. A type that was sent as a message before would therefore keep the serializer of <see cref="object"/>.
/// </summary>
internal sealed class DefaultSerializer
{
    private const string Key = "serializer";
    private const string Fallback = "json";

    private static readonly Dictionary<string, Type> UnboundTypes = new(StringComparer.Ordinal);

    private readonly Akka.Serialization.Serialization _serialization;
    private readonly string _name;
    private readonly Serializer _named;
    private readonly Serializer _ofObject;
    private readonly Type[] _bound;

    /// <summary>Finds the serializer of a name. Throws <see cref="ConfigurationException"/> with the key if there is none.</summary>
    public DefaultSerializer(ExtendedActorSystem system, string name, string key)
    {
        (_serialization, _name) = (system.Serialization, name);
        _named = _serialization.FindSerializerForType(UnboundTypeFor(name), name);
        _ofObject = _serialization.FindSerializerForType(typeof(object), name);
        var config = system.Settings.Config;
        if (_named == _ofObject && !config.HasPath($"akka.actor.serializers.\"{name}\""))
            throw new ConfigurationException($"{key} = \"{name}\": no serializer has that name. Add it to akka.actor.serializers.");
        _bound =
        [
            .. config.GetConfig("akka.actor.serialization-bindings").AsEnumerable().Select(static binding => Type.GetType(binding.Key))
                .OfType<Type>().Where(static type => type != typeof(object)),
        ];
    }

    /// <summary>Returns the serializer that a plugin's section chooses; null if it chooses none.</summary>
    public static DefaultSerializer? Of(IActorContext plugin, Config section) =>
        Of((ExtendedActorSystem)plugin.System, plugin.Self.Path.Name, section);

    public static DefaultSerializer? Of(ExtendedActorSystem system, string plugin, Config section)
    {
        // Akka.Persistence names a plugin's actor after its section, and adds its fallback values to the section that it passes.
        var (key, name) = ($"{plugin}.{Key}", section.GetString(Key, ""));
        return string.IsNullOrEmpty(name) || (name == Fallback && !system.Settings.Config.HasPath(key))
            ? null
            : new DefaultSerializer(system, name, key);
    }

    /// <summary>Returns the serializer of an event or snapshot.</summary>
    public Serializer For(object value)
    {
        var found = _serialization.FindSerializerFor(value, _name);
        return found == _ofObject && !Array.Exists(_bound, type => type.IsInstanceOfType(value)) ? _named : found;
    }

    // Akka.NET finds a serializer by its name only as the default for a type. Because of the cache, each name needs a type of its own.
    private static Type UnboundTypeFor(string name)
    {
        lock (UnboundTypes)
        {
            if (!UnboundTypes.TryGetValue(name, out var type))
            {
                type = UnboundTypes.Aggregate(typeof(DefaultSerializer), static (inner, _) => typeof(Lazy<>).MakeGenericType(inner));
                UnboundTypes.Add(name, type);
            }

            return type;
        }
    }
}
