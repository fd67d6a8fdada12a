using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Remote.Serialization;
using Akka.Smr.Values.Names;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// The serializers of Akka's own messages in an actor system. A request can name one by its id, and most read nested objects of any type,
/// without the checks of <see cref="AllowedTypes"/>.
/// </summary>
internal sealed class AkkaSerializers
{
    private static readonly string[] Namespaces =
    [
        "Akka.Remote.Serialization.", "Akka.Cluster.", "Akka.Persistence.Serialization.", "Akka.Streams.", "Akka.DistributedData.",
    ];

    private static readonly ConditionalWeakTable<Akka.Serialization.Serialization, AkkaSerializers> OfSystems = [];

    private readonly Dictionary<int, (Type Serializer, Type[] Bound)> _byId = [];

    private AkkaSerializers(Akka.Serialization.Serialization serialization)
    {
        // A node without remoting reads Akka.Remote's formats too.
        Config[] sources = [serialization.System.Settings.Config.GetConfig("akka.actor"), RemotingSerializers.Defaults.Value];
        var classes = Entries("serializers").ToDictionary(static entry => entry.Key, static entry => Type.GetType(entry.Value));
        var bound = Entries("serialization-bindings")
            .ToLookup(entry => classes.GetValueOrDefault(entry.Value), static entry => Type.GetType(entry.Key));
        foreach (var (name, value) in Entries("serialization-identifiers").Where(static entry => IsAkkas(entry.Key)))
        {
            if (Type.GetType(name) is { } type && type != typeof(PrimitiveSerializers) && int.TryParse(value, out var id))
                _byId[id] = (type, [.. bound[type].OfType<Type>()]);
        }

        // An application's serializer may have taken such an id.
        foreach (var type in bound.Where(static same => !IsAkkas(same.Key?.FullName)).SelectMany(static same => same.OfType<Type>()))
        {
            if (serialization.FindSerializerForType(type) is var own && !IsAkkas(own.GetType().FullName))
                _byId.Remove(own.Identifier);
        }

        IEnumerable<(string Key, string Value)> Entries(string section) => sources
            .SelectMany(source => source.GetConfig(section).AsEnumerable()).DistinctBy(static entry => entry.Key)
            .Select(static entry => (entry.Key, entry.Value.GetString() ?? ""));
    }

    /// <summary>Returns the class of one of these serializers and the types that are bound to it; null for any other id.</summary>
    public static (Type Serializer, Type[] Bound)? Find(Akka.Serialization.Serialization serialization, int id) =>
        OfSystems.GetValue(serialization, static of => new(of))._byId.TryGetValue(id, out var found) ? found : null;

    private static bool IsAkkas(string? className) =>
        Array.Exists(Namespaces, prefix => className?.StartsWith(prefix, StringComparison.Ordinal) == true);
}
