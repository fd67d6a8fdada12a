using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.StateMachines.Fidelity;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Contracts;

/// <summary>Serializes arguments, values and replies as plain JSON, which an auditor can read without the application's types.</summary>
internal static class ContractJson
{
    private static readonly ConcurrentDictionary<Type, Type> StoredTypes = new();

    // An older contract would otherwise drop what a newer one has stored, and endorse the result.
    private static readonly JsonSerializerOptions Options = new()
    {
        IncludeFields = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>Serializes a value, and throws unless it can be read back unchanged.</summary>
    public static ByteString Write(object? value)
    {
        var type = StoredTypeOf(value?.GetType() ?? typeof(object));
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, type, Options);
        return StateComparison.Find(value, JsonSerializer.Deserialize(bytes, type, Options), ComparisonRule.Request) is { } loss
            ? throw new ArgumentException(
                $"{type.Name} would lose content in System.Text.Json: {loss.Description} Use public, settable members and valid Unicode.")
            : UnsafeByteOperations.UnsafeWrap(bytes);
    }

    public static T? Read<T>(ReadOnlySpan<byte> json) =>
        json.IsEmpty ? default : (T?)JsonSerializer.Deserialize(json, StoredTypeOf(typeof(T)), Options);

    /// <summary>Returns the polymorphic base that lists a type, or the type itself. Only the base writes the discriminator.</summary>
    private static Type StoredTypeOf(Type type) => StoredTypes.GetOrAdd(type, static derived => derived.GetInterfaces()
        .Concat(BasesOf(derived))
        .LastOrDefault(one => one.GetCustomAttributes<JsonDerivedTypeAttribute>().Any(listed => listed.DerivedType == derived), derived));

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } parent ? BasesOf(parent).Prepend(parent) : [];
}
