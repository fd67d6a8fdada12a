using System.Net;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Names;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Converts values whose type does not follow from their context: the root of a payload, and members declared as <c>object</c> or as an
/// interface that numbers or strings implement. Null, booleans, strings and <see cref="int"/> values are written directly. Objects and
/// collections carry their type name, as everywhere in this format. Any other value is written as <c>[type, value]</c>.
/// </summary>
internal sealed class PolymorphicValueConverter(ExtendedActorSystem system) : JsonConverter
{
    // A member declared as a base type or interface of these types may hold a scalar value.
    private static readonly Type[] Plain =
        [typeof(string), typeof(int), typeof(double), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DayOfWeek)];

    /// <summary>Returns true if a member of this declared type can hold a scalar value.</summary>
    public static bool AppliesTo(Type declared) =>
        declared == typeof(object) || ((declared.IsInterface || declared.IsAbstract) && Plain.Any(declared.IsAssignableFrom));

    public override bool CanConvert(Type objectType) => AppliesTo(objectType);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => Write(writer, value, serializer);

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        Read(reader, serializer);

    public static void Write(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        switch (value)
        {
            case null:
                writer.WriteNull();
                return;
            case string text:
                writer.WriteValue(text);
                return;
            case bool isTrue:
                writer.WriteValue(isTrue);
                return;
            case int number:
                writer.WriteValue(number);
                return;
        }

        var type = value.GetType();
        var contract = serializer.ContractResolver.ResolveContract(type);
        if (contract is JsonObjectContract or JsonArrayContract or JsonDictionaryContract or JsonISerializableContract
            && contract.Converter is null or TextValues { CanWrite: false })
        {
            serializer.Serialize(writer, value, typeof(object));
            return;
        }

        // The surrogate carries a type name, so the original needs none. Converters are called directly, because the serializer would
        // report a reference loop for an object that it is already writing.
        if (contract.Converter is SurrogateConverter surrogates)
        {
            surrogates.WriteJson(writer, value, serializer);
            return;
        }

        if (contract.Converter is JsonDomConverter)
            type = JsonDomConverter.StoredTypeOf(value);
        else if (contract.Converter is TextValues && value is IPAddress)
            type = typeof(IPAddress);
        writer.WriteStartArray();
        writer.WriteValue(((UserTypeNames)serializer.SerializationBinder).NameOf(type));
        if (contract.Converter is { CanWrite: true } converter)
            converter.WriteJson(writer, value, serializer);
        else
            serializer.Serialize(writer, value, type);
        writer.WriteEndArray();
    }

    public object? Read(JsonReader reader, JsonSerializer serializer)
    {
        switch (reader.TokenType)
        {
            case JsonToken.Null or JsonToken.String or JsonToken.Boolean:
                return reader.Value;
            case JsonToken.Integer when reader.Value is long number and >= int.MinValue and <= int.MaxValue:
                return (int)number;
            case JsonToken.StartObject:
                var value = serializer.Deserialize<object>(reader);
                return value is ISurrogate surrogate ? Resolve(surrogate, serializer) : value;
            case JsonToken.StartArray when reader.Read() && reader.TokenType == JsonToken.String:
                return ReadTyped(reader, serializer);
            default:
                throw new SerializationException($"Unexpected token {reader.TokenType} at {reader.Path}.");
        }
    }

    // Akka.NET resolves this node's own root, which anchors every absolute selection, to dead letters.
    private object Resolve(ISurrogate surrogate, JsonSerializer serializer)
    {
        object resolved = surrogate.FromSurrogate(system);
        return resolved is DeadLetterActorRef && serializer.ContractResolver is CompleteContracts
            && surrogate is ActorRefBase.Surrogate stored && ActorPath.TryParse(stored.Path, out var path) && path.Elements.Count == 0
                ? system.Provider.RootGuardianAt(path.Address)
                : resolved;
    }

    private static object? ReadTyped(JsonReader reader, JsonSerializer serializer)
    {
        var type = ((UserTypeNames)serializer.SerializationBinder).TypeOf((string)reader.Value!);
        reader.Read();
        var value = serializer.Deserialize(reader, type);
        return reader.Read() && reader.TokenType == JsonToken.EndArray
            ? value
            : throw new SerializationException($"Unexpected content after the type and the value at {reader.Path}.");
    }
}
