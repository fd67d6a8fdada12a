using System.Collections.Immutable;
using Akka.Actor.Setup;
using Akka.Serialization;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Stores the changed types of a <see cref="SimulatedRelease"/> under the names of their originals.</summary>
internal sealed class ChangedTypeBinder(ImmutableDictionary<Type, Type> originals) : DefaultSerializationBinder
{
    private readonly ImmutableDictionary<Type, Type> _changed =
        originals.ToImmutableDictionary(static pair => pair.Value, static pair => pair.Key);

    /// <summary>Returns the setup of an actor system that runs the release.</summary>
    public static ActorSystemSetup SetupFor(SimulatedRelease release) => release.ReplacedTypes.IsEmpty
        ? ActorSystemSetup.Empty
        : ActorSystemSetup.Create(
            NewtonSoftJsonSerializerSetup.Create(settings => settings.SerializationBinder = new ChangedTypeBinder(release.ReplacedTypes)));

    public override void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
        base.BindToName(Replace(serializedType, originals), out assemblyName, out typeName);

    public override Type BindToType(string? assemblyName, string typeName) => Replace(base.BindToType(assemblyName, typeName), _changed);

    private static Type Replace(Type type, ImmutableDictionary<Type, Type> replacements) => type switch
    {
        _ when replacements.TryGetValue(type, out var replacement) => replacement,
        { IsSZArray: true } => Replace(type.GetElementType()!, replacements).MakeArrayType(),
        { IsConstructedGenericType: true } => type.GetGenericTypeDefinition().MakeGenericType(
            Array.ConvertAll(type.GenericTypeArguments, argument => Replace(argument, replacements))),
        _ => type,
    };
}
