using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Smr.Ledger.Verification.Json;

/// <summary>Writes enums under their stored names, and reads names and numbers. A user's converter takes precedence.</summary>
/// <param name="nameOf">Returns the stored name of a value, or null if it has none.</param>
/// <param name="valueOf">Returns the value of an enum with a stored name, or null if there is none.</param>
internal sealed class EnumNameConverter(Func<Enum, string?> nameOf, Func<Type, string, object?> valueOf) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsEnum && !typeToConvert.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter?)Activator.CreateInstance(
            typeof(Converter<>).MakeGenericType(typeToConvert), new JsonStringEnumConverter().CreateConverter(typeToConvert, options),
            nameOf, valueOf);

    // The library's converter handles numbers, and the names that JsonStringEnumMemberNameAttribute declares.
    private sealed class Converter<T>(JsonConverter<T> library, Func<Enum, string?> nameOf, Func<Type, string, object?> valueOf)
        : JsonConverter<T>
        where T : struct, Enum
    {
        private readonly bool _hasLibraryNames =
            Array.Exists(typeof(T).GetFields(), static member => member.IsDefined(typeof(JsonStringEnumMemberNameAttribute)));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.String ? ReadName(ref reader, options) : library.Read(ref reader, typeToConvert, options);

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            ReadName(ref reader, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            if (NameOf(value) is { } name)
                writer.WriteStringValue(name);
            else
                library.Write(writer, value, options);
        }

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            if (NameOf(value) is { } name)
                writer.WritePropertyName(name);
            else
                library.WriteAsPropertyName(writer, value, options);
        }

        private string? NameOf(T value) => _hasLibraryNames ? null : nameOf(value);

        private T ReadName(ref Utf8JsonReader reader, JsonSerializerOptions options)
        {
            var name = reader.GetString()!;
            var declared = (T?)valueOf(typeof(T), name);
            if (declared is { } value && !_hasLibraryNames)
                return value;
            try
            {
                return reader.TokenType == JsonTokenType.PropertyName
                    ? library.ReadAsPropertyName(ref reader, typeof(T), options)
                    : library.Read(ref reader, typeof(T), options);
            }
            catch (JsonException unknown)
            {
                return declared ?? throw new JsonException(
                    $"The enum {typeof(T)} has no member for the stored name \"{name}\". If the member was renamed, put [FormerName] with "
                    + "its old name on it. If it was removed, restore it. If newer code added it, deploy that code on this node.",
                    unknown);
            }
        }
    }
}
