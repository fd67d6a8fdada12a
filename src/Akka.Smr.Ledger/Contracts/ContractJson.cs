using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines.Fidelity;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Contracts;

/// <summary>Serializes arguments, values and replies as plain JSON, which an auditor can read without the application's types.</summary>
internal static class ContractJson
{
    private static readonly ConcurrentDictionary<Type, Type> StoredTypes = new();

    // An older contract would otherwise drop what a newer one has stored, and endorse the result.
    private static readonly JsonSerializerOptions Plain = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        IncludeFields = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private static readonly JsonSerializerOptions Stable = new(Plain)
    {
        Converters = { new EnumNameConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { MemberNames.Apply, SortingWriter.Apply } },
    };

    /// <summary>Serializes a value, and throws unless it can be read back unchanged.</summary>
    public static ByteString Write(object? value, ContractFormat format)
    {
        var type = StoredTypeOf(value?.GetType() ?? typeof(object));
        var (bytes, options) = format == ContractFormat.Plain
            ? (JsonSerializer.SerializeToUtf8Bytes(value, type, Plain), Plain)
            : (SortingWriter.Serialize(value, type, Stable), Stable);
        return StateComparison.Find(value, JsonSerializer.Deserialize(bytes, type, options), ComparisonRule.Request) is { } loss
            ? throw new ArgumentException(
                $"{type.Name} would lose content in System.Text.Json: {loss.Description} Use public, settable members and valid Unicode.")
            : UnsafeByteOperations.UnsafeWrap(bytes);
    }

    /// <summary>Deserializes a value of either format. Empty input is the default value.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> json)
    {
        if (json.IsEmpty)
            return default;
        var contract = Stable.GetTypeInfo(StoredTypeOf(typeof(T)));
        return (T?)JsonSerializer.Deserialize(MemberRenamer.Rewrite(json, contract), contract);
    }

    /// <summary>Returns the simple names under which a transaction type is proposed in the stable format. The first is written.</summary>
    public static IEnumerable<string> StoredNamesOf(Type transaction) =>
        FormerTypeNames.Of(transaction.IsGenericType ? transaction.GetGenericTypeDefinition() : transaction)
            .Select(static name => name.FullName[(name.FullName.AsSpan().LastIndexOfAny('.', '+') + 1)..]).DefaultIfEmpty(transaction.Name);

    /// <summary>Returns the polymorphic base that lists a type, or the type itself. Only the base writes the discriminator.</summary>
    private static Type StoredTypeOf(Type type) => StoredTypes.GetOrAdd(type, static derived => derived.GetInterfaces()
        .Concat(BasesOf(derived))
        .LastOrDefault(one => one.GetCustomAttributes<JsonDerivedTypeAttribute>().Any(listed => listed.DerivedType == derived), derived));

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } parent ? BasesOf(parent).Prepend(parent) : [];
}
