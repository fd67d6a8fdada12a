using System.Runtime.Serialization;
using Akka.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Reflection;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// Finds the serializer of a declared type, which may have subtypes. Akka.NET's own lookup stores its result as a binding, and takes the
/// first matching binding in a hash table. After a question about an interface, a subtype would get either serializer, by chance.
/// </summary>
[ExtensionApi]
internal static class DeclaredSerializers
{
    /// <summary>Returns the serializer and adds no binding. Like Akka.NET, it throws for a sealed type that has none.</summary>
    public static Serializer Of(AkkaSerialization serialization, Type declared)
    {
        if (declared.IsSealed || AkkaInternals.Current.BoundTypesOf(serialization) is not { } boundTypes)
            return declared.IsAbstract ? PayloadSerializers.FallbackOf(serialization) : Find(serialization, declared);
        var matching = boundTypes.Where(bound => bound != typeof(object) && bound.IsAssignableFrom(declared)).ToList();
        var nearest = matching.Where(bound => !matching.Exists(other => other != bound && bound.IsAssignableFrom(other)))
            .MinBy(static bound => bound.FullName, StringComparer.Ordinal);
        return nearest is null ? PayloadSerializers.FallbackOf(serialization) : Find(serialization, nearest);
    }

    /// <summary>Returns false for a type that needs a binding and has none. Its objects can only be part of other payloads.</summary>
    public static bool Exists(AkkaSerialization serialization, Type declared)
    {
        try
        {
            Of(serialization, declared);
            return true;
        }
        catch (SerializationException)
        {
            return false;
        }
    }

    private static Serializer Find(AkkaSerialization serialization, Type type) =>
        DefaultBinding.Of(serialization).Choose(type, serialization.FindSerializerForType(type));
}
