using System.Runtime.Serialization;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>Reads enum values from names or numbers, and writes them as <see cref="PayloadRules.WritesEnumNames"/> selects.</summary>
internal sealed class EnumConverter : JsonConverter
{
    // Hostile messages can have names of any length.
    private const int MaxNameCharacters = 200;

    private static readonly JsonSerializer Plain = JsonSerializer.Create();

    public static EnumConverter Instance { get; } = new();

    private static bool WritesNames => PayloadSession.Rules.WritesEnumNames;

    /// <summary>
    /// Applies the converter to a contract of Akka.NET's JSON, wherever an enum is declared and the user has no converter for it. A value
    /// that is declared as <c>object</c> has no type name in that format, and stays a number.
    /// </summary>
    public static void ApplyToDeclared(JsonContract contract, IContractResolver resolver, IEnumerable<JsonConverter> converters)
    {
        if (contract is not JsonContainerContract { ItemConverter: null } container)
            return;
        if (Applies((contract as JsonArrayContract)?.CollectionItemType ?? (contract as JsonDictionaryContract)?.DictionaryValueType))
            container.ItemConverter = Instance;
        if (contract is not JsonObjectContract members)
            return;
        foreach (var property in members.Properties.Concat(members.CreatorParameters).Where(property => Applies(property.PropertyType)))
            property.Converter ??= Instance;

        bool Applies(Type? declared) => declared is not null && Instance.CanConvert(declared)
            && resolver.ResolveContract(declared).Converter is null
            && !converters.Any(one => one.CanConvert(declared) || one.CanConvert(Nullable.GetUnderlyingType(declared) ?? declared));
    }

    /// <summary>Makes a contract of a serializer that omits default values write the name of an enum's zero value.</summary>
    public static void IncludeZero(JsonObjectContract contract)
    {
        foreach (var property in contract.Properties)
        {
            if (property is not { PropertyType.IsEnum: true, DefaultValue: null, DefaultValueHandling: null, Converter: EnumConverter })
                continue;
            var (condition, zero) = (property.ShouldSerialize, Enum.ToObject(property.PropertyType, 0));
            property.DefaultValueHandling = DefaultValueHandling.Include;
            property.ShouldSerialize = owner =>
                condition?.Invoke(owner) != false && (WritesNames || !zero.Equals(property.ValueProvider!.GetValue(owner)));
        }
    }

    public override bool CanConvert(Type objectType) => (Nullable.GetUnderlyingType(objectType) ?? objectType).IsEnum;

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        writer.WriteValue(WritesNames && value is Enum member ? EnumNames.StoredNameOf(member) ?? value : value);

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var type = Nullable.GetUnderlyingType(objectType) ?? objectType;
        if (reader.Value is long number)
            return Enum.ToObject(type, number);
        if (reader is not { TokenType: JsonToken.String, Value: string name })
            return Plain.Deserialize(reader, objectType);
        try
        {
            // Json.NET also accepts another case, the value of an [EnumMember], and digits.
            return EnumNames.ValueOf(type, name) ?? Plain.Deserialize(reader, objectType);
        }
        catch (JsonSerializationException)
        {
            name = name.Length <= MaxNameCharacters ? name : name[..MaxNameCharacters];
            throw new SerializationException(
                $"The enum {type} has no member for the stored name \"{name}\". If the member was renamed, put [FormerName] with its old "
                + "name on it. If it was removed, restore it. If newer code added it, deploy that code on this node.");
        }
    }
}
