using System.Runtime.Serialization;
using Akka.Serialization;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// Finds the serializer of a payload. Akka.NET refuses a type without a binding if <c>allow-unregistered-types</c> is off, or if
/// <see cref="object"/> has none. That applies to the application's values. Those of the packages still get <see cref="FallbackOf"/>, so
/// that their bytes, and with them digests and receipts, stay the same. No binding is added, because it would apply to the whole system.
/// </summary>
internal static class PayloadSerializers
{
    private const string Aggregates = "Akka.Smr.Aggregates";

    /// <summary>Returns the serializer. Throws <see cref="SerializationException"/> if the application must bind one.</summary>
    public static Serializer For(Akka.Serialization.Serialization serialization, object value)
    {
        try
        {
            return DefaultBinding.Of(serialization).Choose(value.GetType(), serialization.FindSerializerFor(value));
        }
        catch (SerializationException) when (NeedsNoBinding(value))
        {
            return FallbackOf(serialization);
        }
    }

    /// <inheritdoc cref="DefaultBinding.Fallback" />
    public static Serializer FallbackOf(Akka.Serialization.Serialization serialization) => DefaultBinding.Of(serialization).Fallback;

    /// <summary>Rejects a request in Hyperion's format if this node stores its type as JSON, because the sender lacks a setting.</summary>
    public static void ThrowIfJsonIsExpected(Akka.Serialization.Serialization serialization, Type type)
    {
        if (DefaultBinding.Of(serialization) is { IsReplaced: true } binding && binding.IsUnbound(type))
        {
            throw new SerializationException(
                $"Its sender has serialized {type} with Hyperion, but this member uses JSON. Set akka.smr.json-by-default = on there too.");
        }
    }

    // The primitive results of the application's own commands must keep failing, because a log may have recorded that outcome.
    private static bool NeedsNoBinding(object value) => (value, PayloadSession.Rules.Command) switch
    {
        // Akka.Remote binds these, and a node without remoting must run the same groups.
        (int or long or string, var command) => command is null || IsOfPackage(command),
        (bool, var command) => AssemblyOf(command) == Aggregates,
        _ => IsOfPackage(value),
    };

    private static bool IsOfPackage(object value) => AssemblyOf(value) is "Akka.Smr" or Aggregates;

    private static string? AssemblyOf(object? value) => value?.GetType().Assembly.GetName().Name;
}
