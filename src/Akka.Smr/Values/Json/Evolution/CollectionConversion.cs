using System.Collections;
using System.Collections.Immutable;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Names;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Reads a stored collection as the type that is declared now. Its items may be preceded by its class, which that type need not accept,
/// and by a reference id, which Json.NET accepts only for a mutable collection. See <see cref="ChangedTypes"/>.
/// </summary>
internal sealed class CollectionConversion : JsonConverter
{
    private static readonly Type[] Sorted =
        [typeof(SortedSet<>), typeof(ImmutableSortedSet<>), typeof(SortedDictionary<,>), typeof(ImmutableSortedDictionary<,>)];

    private CollectionConversion()
    {
    }

    public static CollectionConversion Instance { get; } = new();

    public override bool CanWrite => false;

    /// <summary>Reads the value at the current token. Only a serializer of <see cref="ChangedTypes"/> converts it.</summary>
    public static object? Read(JsonReader reader, Type declared, JsonSerializer serializer)
    {
        if (reader is not PayloadReader { TokenType: JsonToken.StartObject } payload
            || serializer.ReferenceResolver is not SharedObjects shared
            || serializer.ContractResolver.ResolveContract(declared) is not JsonArrayContract { Converter: null } contract)
        {
            return serializer.Deserialize(reader, declared);
        }

        var rest = payload.Rest;
        if (Take(ref rest, "\"$ref\":\"") is not null)
        {
            return serializer.Deserialize(reader, declared) is var value && (value is null || declared.IsInstanceOfType(value))
                ? value
                : throw ChangedTypes.Misfit(declared, $"it shares its collection with another member, which has a {value.GetType()}");
        }

        var (id, name) = (Take(ref rest, "\"$id\":\""), Take(ref rest, "\"$type\":\""));
        var stored = name is null ? contract.CreatedType : TryBind(name, serializer);
        if (stored is null || !rest.StartsWith("\"$values\":[", StringComparison.Ordinal))
            return serializer.Deserialize(reader, declared);
        var fits = stored.IsAssignableTo(declared);
        return fits && (id is null || CollectionTypes.IsFilledAfterwards(stored))
            ? serializer.Deserialize(reader, declared)
            : ReadItems(reader, fits ? stored : Closest(stored, declared, contract.CreatedType), id, shared, serializer);
    }

    public override bool CanConvert(Type objectType) => objectType != typeof(string) && objectType != typeof(byte[])
        && (Nullable.GetUnderlyingType(objectType) ?? objectType).IsAssignableTo(typeof(IEnumerable));

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        Read(reader, objectType, serializer);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

    private static object ReadItems(JsonReader reader, Type type, string? id, SharedObjects shared, JsonSerializer serializer)
    {
        while (reader.TokenType != JsonToken.StartArray)
            reader.Read();
        if (id is not null)
            shared.Reserve(id);
        var collection = serializer.Deserialize(reader, type)!;
        if (id is not null)
            shared.AddReference(serializer, id, collection);
        return reader.Read() && reader.TokenType == JsonToken.EndObject
            ? collection
            : throw new JsonSerializationException($"Unexpected content after the items at {reader.Path}.");
    }

    /// <summary>Returns the class for a set or dictionary that is declared as an interface. A sorted one must stay sorted.</summary>
    private static Type Closest(Type stored, Type declared, Type created)
    {
        if (!declared.IsInterface || ComparerAccess.Of(created).ComparerType is null || !IsSorted(stored))
            return declared;
        var arguments = created.GenericTypeArguments;
        return Sorted.Where(sorted => sorted.GetGenericArguments().Length == arguments.Length)
            .Select(sorted => sorted.MakeGenericType(arguments)).FirstOrDefault(declared.IsAssignableFrom) ?? declared;
    }

    private static bool IsSorted(Type type) => ComparerAccess.Of(type).ComparerType?.GetGenericTypeDefinition() == typeof(IComparer<>);

    private static Type? TryBind(string name, JsonSerializer serializer)
    {
        try
        {
            return ((UserTypeNames)serializer.SerializationBinder).TypeOf(name);
        }
        catch (Exception unknown) when (unknown is not OutOfMemoryException)
        {
            // Json.NET reports the name.
            return null;
        }
    }

    /// <summary>Advances past a member with a text value if the JSON starts with its label, and returns that text.</summary>
    private static string? Take(ref ReadOnlySpan<char> json, string label)
    {
        if (!json.StartsWith(label, StringComparison.Ordinal) || json[label.Length..].IndexOf('"') is not (>= 0 and var length))
            return null;
        var text = json.Slice(label.Length, length).ToString();
        json = json[(label.Length + length + 1)..].TrimStart(',');
        return text;
    }
}
