using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Smr.Ledger.Verification.Json;

/// <summary>Deserializes the JSON of contracts in both of its formats, for members and for auditors.</summary>
internal static class ContractReader
{
    private static readonly ConcurrentDictionary<Type, Type> StoredTypes = new();

    /// <summary>
    /// The options of the plain format. They refuse unknown members, because an older contract would otherwise drop what a newer one has
    /// stored, and endorse the result.
    /// </summary>
    public static JsonSerializerOptions Plain { get; } = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        IncludeFields = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>Creates the options of the stable format, with which <see cref="Read"/> reads both formats.</summary>
    public static JsonSerializerOptions Stable(EnumNameConverter enums) => new(Plain)
    {
        Converters = { enums },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { MemberNames.Apply } },
    };

    /// <summary>Deserializes a value as the <see cref="StoredTypeOf"/> a type.</summary>
    public static object? Read(ReadOnlySpan<byte> json, Type type, JsonSerializerOptions stable)
    {
        var contract = stable.GetTypeInfo(StoredTypeOf(type));
        return JsonSerializer.Deserialize(MemberRenamer.Rewrite(json, contract), contract);
    }

    /// <summary>Returns the polymorphic base that lists a type, or the type itself. Only the base writes the discriminator.</summary>
    public static Type StoredTypeOf(Type type) => StoredTypes.GetOrAdd(type, static derived => derived.GetInterfaces()
        .Concat(BasesOf(derived))
        .LastOrDefault(one => one.GetCustomAttributes<JsonDerivedTypeAttribute>().Any(listed => listed.DerivedType == derived), derived));

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } parent ? BasesOf(parent).Prepend(parent) : [];
}
