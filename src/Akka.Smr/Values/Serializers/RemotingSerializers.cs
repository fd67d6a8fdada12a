using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Remote;
using Akka.Serialization;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// The serializers that Akka.Remote binds to common types such as <see cref="int"/> and <see cref="string"/>. A node without remoting
/// lacks them, and writes those types as JSON. Stored data moves between both kinds of node, so each must be able to read and to reproduce
/// the bytes of the other.
/// </summary>
internal sealed class RemotingSerializers
{
    private const string ShortManifests = "serialization-settings.primitive.use-legacy-behavior = off";

    private static readonly ConditionalWeakTable<Akka.Serialization.Serialization, RemotingSerializers[]> OfSystems = [];

    public static readonly Lazy<Config> Defaults = new(static () =>
        ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf").GetConfig("akka.actor"));

    private readonly Akka.Serialization.Serialization _serialization;
    private readonly List<(Type Type, Serializer Serializer, int Id)> _bindings = [];
    private readonly Dictionary<int, Serializer> _unregistered = [];

    /// <summary>Creates the serializers of a configuration; none if it is null.</summary>
    private RemotingSerializers(Akka.Serialization.Serialization serialization, Config? actor)
    {
        _serialization = serialization;
        if (actor is null)
            return;
        var ids = actor.GetConfig("serialization-identifiers").AsEnumerable().ToDictionary(static id => id.Key, static id => id.Value);
        foreach (var (name, className) in actor.GetConfig("serializers").AsEnumerable())
        {
            var (type, id) = (Type.GetType(className.GetString(), throwOnError: true)!, ids[className.GetString()].GetInt());
            object[] arguments = actor.GetConfig($"serialization-settings.{name}") is { IsEmpty: false } settings
                ? [serialization.System, settings]
                : [serialization.System];
            var serializer = (Serializer)Activator.CreateInstance(type, arguments)!;
            if (!serialization.System.Settings.Config.HasPath($"akka.actor.serializers.{name}"))
                _unregistered[id] = serializer;
            foreach (var (bound, _) in actor.GetConfig("serialization-bindings").AsEnumerable().Where(to => to.Value.GetString() == name))
            {
                if (Type.GetType(bound) is { } boundType)
                    _bindings.Add((boundType, serializer, id));
            }
        }
    }

    /// <summary>Returns what a node can have: remoting, remoting with short manifests for primitive types, and no remoting.</summary>
    public static IReadOnlyList<RemotingSerializers> VariantsOf(Akka.Serialization.Serialization serialization) =>
        OfSystems.GetValue(serialization, static of =>
        [
            new(of, Defaults.Value),
            new(of, ConfigurationFactory.ParseString(ShortManifests).WithFallback(Defaults.Value)),
            new(of, null),
        ]);

    /// <summary>Returns true for a serializer of Akka.Remote.</summary>
    public static bool Contains(Serializer serializer) => serializer.GetType().Assembly == typeof(RemoteSettings).Assembly;

    /// <summary>Deserializes a payload, with a serializer of Akka.Remote if it needs one that this node lacks.</summary>
    public static object? Deserialize(Akka.Serialization.Serialization serialization, byte[] body, int id, string manifest)
    {
        try
        {
            return serialization.Deserialize(body, id, manifest);
        }
        catch (SerializationException) when (VariantsOf(serialization)[0]._unregistered.TryGetValue(id, out var serializer))
        {
            return serializer is SerializerWithStringManifest named
                ? named.FromBinary(body, manifest)
                : serializer.FromBinary(body, manifest.Length == 0 ? null : Type.GetType(manifest, throwOnError: true));
        }
    }

    /// <summary>Returns the serializer that a node of this variant would use for an object, and its id.</summary>
    public (Serializer Serializer, int Id) For(object message)
    {
        var own = PayloadSerializers.For(_serialization, message);
        var fallback = PayloadSerializers.FallbackOf(_serialization);
        if (own != fallback && !Contains(own))
            return (own, own.Identifier);
        return _bindings.Find(binding => binding.Type.IsInstanceOfType(message)) is { Serializer: not null } found
            ? (found.Serializer, found.Id)
            : (fallback, fallback.Identifier);
    }
}
