using System.Runtime.Serialization;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>
/// Writes a dictionary entry as <c>[key, value]</c>. As JSON property names, keys would have to be strings, and a user-chosen key could be
/// mistaken for type metadata.
/// </summary>
internal sealed class PairConverter<TKey, TValue>(PolymorphicValueConverter polymorphic) : JsonConverter
{
    private static readonly bool IsKeyPolymorphic = PolymorphicValueConverter.AppliesTo(typeof(TKey));
    private static readonly bool IsValuePolymorphic = PolymorphicValueConverter.AppliesTo(typeof(TValue));

    public override bool CanConvert(Type objectType) => objectType == typeof(KeyValuePair<TKey, TValue>);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        var (key, content) = (KeyValuePair<TKey, TValue>)value!;
        writer.WriteStartArray();
        Write(writer, key, IsKeyPolymorphic, serializer);
        Write(writer, content, IsValuePolymorphic, serializer);
        writer.WriteEndArray();
    }

    public override object ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        if (reader.TokenType != JsonToken.StartArray)
            throw new SerializationException($"Expected a key and a value at {reader.Path}, but found {reader.TokenType}.");
        var key = Read<TKey>(reader, IsKeyPolymorphic, serializer);
        var content = Read<TValue>(reader, IsValuePolymorphic, serializer);
        return reader.Read() && reader.TokenType == JsonToken.EndArray
            ? new KeyValuePair<TKey, TValue>(key!, content!)
            : throw new SerializationException($"Unexpected content after the key and the value at {reader.Path}.");
    }

    private static void Write<T>(JsonWriter writer, T part, bool isPolymorphic, JsonSerializer serializer)
    {
        if (isPolymorphic || part is string or null)
            PolymorphicValueConverter.Write(writer, part, serializer);
        else
            serializer.Serialize(writer, part, typeof(T));
    }

    private T? Read<T>(JsonReader reader, bool isPolymorphic, JsonSerializer serializer)
    {
        if (!reader.Read())
            throw new SerializationException("The payload ends too early.");
        var stored = reader.Value;
        var part = isPolymorphic ? polymorphic.Read(reader, serializer) : CollectionConversion.Read(reader, typeof(T), serializer);
        LossyConversions.CheckInteger(stored, part);
        return (T?)part;
    }
}
