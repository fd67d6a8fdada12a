using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Serialization;
using Akka.Smr.Values.Json;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// An actor system's binding of <see cref="object"/>, and the serializer that payloads get in its place with <c>json-by-default</c>. Akka's
/// own bindings stay unchanged, so the application's other messages and events keep their serializer. It is thread-safe.
/// </summary>
internal sealed class DefaultBinding
{
    private static readonly ConditionalWeakTable<AkkaSerialization, DefaultBinding> OfSystems = [];

    private readonly AkkaSerialization _serialization;

    // It has no more types than Akka's own cache.
    private readonly ConcurrentDictionary<Type, bool> _isUnbound = new();

    private DefaultBinding(AkkaSerialization serialization)
    {
        _serialization = serialization;
        try
        {
            OfObject = serialization.FindSerializerForType(typeof(object));
        }
        catch (SerializationException)
        {
            // The application has removed the binding.
        }

        var system = serialization.System;
        IsReplaced = OfObject is not (null or NewtonSoftJsonSerializer) && SmrSettings.ReadJsonByDefault(system.Settings.Config);
        Fallback = IsReplaced ? UserJson.CreateAkkaSerializer(system) : OfObject ?? new NewtonSoftJsonSerializer(system);
    }

    /// <summary>The serializer that is bound to <see cref="object"/>; null if there is none.</summary>
    public Serializer? OfObject { get; }

    /// <summary>True if payloads without a binding of their own get JSON instead of <see cref="OfObject"/>.</summary>
    public bool IsReplaced { get; }

    /// <summary>The serializer of payloads without a binding of their own.</summary>
    public Serializer Fallback { get; }

    // Akka.NET adds the result of every lookup to its bindings, so only the settings show which ones the application has made.
    private Type[] BoundTypes => field ??= [.. ConfiguredTypes().Where(static type => type != typeof(object))];

    /// <summary>Returns the instance of an actor system.</summary>
    public static DefaultBinding Of(AkkaSerialization serialization) =>
        OfSystems.GetValue(serialization, static of => new DefaultBinding(of));

    /// <summary>Returns true if no binding but that of <see cref="object"/> covers a type.</summary>
    public bool IsUnbound(Type type) =>
        _isUnbound.GetOrAdd(type, static (one, self) => !Array.Exists(self.BoundTypes, one.IsAssignableTo), this);

    /// <summary>Returns the serializer of a payload, given Akka.NET's serializer for its type.</summary>
    public Serializer Choose(Type type, Serializer found) => IsReplaced && found == OfObject && IsUnbound(type) ? Fallback : found;

    private IEnumerable<Type> ConfiguredTypes()
    {
        var system = _serialization.System;
        var setup = system.Settings.Setup.Get<SerializationSetup>();
        var fromCode = setup.HasValue ? setup.Value.CreateSerializers(system).SelectMany(static one => one.UseFor) : [];
        return system.Settings.Config.GetConfig("akka.actor.serialization-bindings").AsEnumerable()
            .Select(static binding => Type.GetType(binding.Key)).OfType<Type>().Concat(fromCode);
    }
}
