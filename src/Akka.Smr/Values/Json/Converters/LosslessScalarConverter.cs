using System.Globalization;
using System.Numerics;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Converts values that JSON numbers and Newtonsoft.Json's date handling would alter. Decimals keep their scale, and dates keep their kind
/// and offset, regardless of the reader's culture and time zone.
/// </summary>
internal sealed class LosslessScalarConverter : JsonConverter
{
    private static readonly Dictionary<Type, LosslessScalarConverter> Known = new()
    {
        [typeof(decimal)] = Of<decimal>(),
        [typeof(float)] = Of<float>("R"),
        [typeof(Half)] = Of<Half>("R"),
        [typeof(BFloat16)] = OfFormerObject<BFloat16>("R"),
        [typeof(Decimal32)] = OfFormerObject<Decimal32>(),
        [typeof(Decimal64)] = OfFormerObject<Decimal64>(),
        [typeof(Decimal128)] = OfFormerObject<Decimal128>(),
        [typeof(Int128)] = Of<Int128>(),
        [typeof(UInt128)] = Of<UInt128>(),
        [typeof(BigInteger)] = Of<BigInteger>(),
        [typeof(TimeSpan)] = Of<TimeSpan>("c"),
        [typeof(DateOnly)] = Of<DateOnly>("O"),
        [typeof(TimeOnly)] = Of<TimeOnly>("O"),
        [typeof(DateTimeOffset)] = new(
            value => ((DateTimeOffset)value).ToString(OffsetFormat, Invariant), text =>
                DateTimeOffset.ParseExact(text, OffsetFormat, Invariant)),
        [typeof(DateTime)] = new(value => LocalTime.Write((DateTime)value), text => LocalTime.Read(text)),
        [typeof(TimeZoneInfo)] = new(value => TextValues.TextOfZone((TimeZoneInfo)value), TextValues.ZoneOf),

        // A path without an address would refer to a different actor on each node.
        [typeof(ActorPath)] = new(
            value => ((ActorPath)value).ToSerializationFormatWithAddress(
                Akka.Serialization.Serialization.GetCurrentTransportInformation().Address),
            ActorPath.Parse),
    };

    private const string OffsetFormat = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz";

    private readonly Func<object, string> _write;
    private readonly Func<string, object> _read;

    // The value of an object without members; null if no version has stored the type that way.
    private readonly object? _ofEmptyObject;

    private LosslessScalarConverter(Func<object, string> write, Func<string, object> read, object? ofEmptyObject = null)
    {
        _write = write;
        _read = read;
        _ofEmptyObject = ofEmptyObject;
    }

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>The converter of a type that needs one, or null.</summary>
    public static LosslessScalarConverter? For(Type type) =>
        Known.TryGetValue(type, out var known) ? known : typeof(ActorPath).IsAssignableFrom(type) ? Known[typeof(ActorPath)] : null;

    public override bool CanConvert(Type objectType) => For(objectType) == this;

    /// <summary>Returns the stored text of a value.</summary>
    public string TextOf(object value, PayloadUse use) =>
        _write(value is DateTime time && use == PayloadUse.Request ? LocalTime.WithoutLocalZone(time) : value);

    /// <summary>Parses a stored text. Returns null if <see cref="LossyConversions"/> would report it.</summary>
    public object? ReadIfLossless(string text) => _read(text) is var value && !LossyConversions.IsLossy(text, value) ? value : null;

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        writer.WriteValue(TextOf(value!, (writer as PayloadWriter)?.Use ?? PayloadUse.State));

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        reader.TokenType switch
        {
            JsonToken.String => Read((string)reader.Value!),
            JsonToken.Null when !objectType.IsValueType || Nullable.GetUnderlyingType(objectType) is not null => null,
            JsonToken.StartObject when _ofEmptyObject is not null && SkipsEmptyObject(reader) => _ofEmptyObject,
            var token => throw new SerializationException($"{token} is not a valid {objectType}, at {reader.Path}."),
        };

    private object Read(string text)
    {
        var value = _read(text);
        LossyConversions.CheckText(text, value);
        return value;
    }

    /// <summary>Advances to the end of an object. Returns false at a member other than its id or its type.</summary>
    private static bool SkipsEmptyObject(JsonReader reader)
    {
        while (reader.Read() && reader is { TokenType: JsonToken.PropertyName, Value: "$id" or "$type" })
            reader.Skip();
        return reader.TokenType == JsonToken.EndObject;
    }

    /// <summary>Versions up to 1.4.0 store these types as objects without members, and read those as the default.</summary>
    private static LosslessScalarConverter OfFormerObject<T>(string? format = null)
        where T : struct, IFormattable, IParsable<T> => Of<T>(format, default(T));

    private static LosslessScalarConverter Of<T>(string? format = null, object? ofEmptyObject = null)
        where T : IFormattable, IParsable<T> =>
        new(value => ((T)value).ToString(format, Invariant), text => T.Parse(text, Invariant), ofEmptyObject);
}
