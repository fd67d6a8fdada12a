using System.Globalization;
using System.Numerics;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Reads a number or a time that was stored as another type, if the declared type holds exactly that value. See
/// <see cref="ChangedTypes"/>.
/// <para>States and replies are also converted to a narrower type, which older code has. A message for a handler is not. A leader asks the
/// members about one command or event of each type, and a member that could read only some of them would stop at a later one.</para>
/// </summary>
/// <param name="type">The declared type, without <see cref="Nullable{T}"/>.</param>
/// <param name="usual">The converter for the values of that type; null for <see cref="int"/>.</param>
internal sealed class ScalarConversion(Type type, JsonConverter? usual) : JsonConverter
{
    private const string UtcOffset = "+00:00";
    private const string DefaultTime = "0001-01-01T00:00:00";
    private const string DateFormat = "yyyy-MM-dd";

    private static readonly JsonSerializer Plain = JsonSerializer.Create();
    private static readonly Type[] LargeIntegers = [typeof(Int128), typeof(UInt128), typeof(BigInteger)];

    public override bool CanWrite => false;

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    private static bool MayNarrow => !PayloadSession.Rules.RequiresWiderTypes;

    /// <summary>Returns the converter for a contract; null unless it is of a number or time that has no converter of the user.</summary>
    public static ScalarConversion? For(JsonContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var applies = IsInteger(type) || IsFraction(type) || type == typeof(DateTime) || type == typeof(DateTimeOffset);
        return applies && contract.Converter == (LossyConversions.ConverterFor(type) ?? LosslessScalarConverter.For(type))
            ? new ScalarConversion(type, contract.Converter)
            : null;
    }

    public override bool CanConvert(Type objectType) => (Nullable.GetUnderlyingType(objectType) ?? objectType) == type;

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var converted = reader.Value switch
        {
            string text when type == typeof(DateTimeOffset) => ToOffset(text),
            string text when type == typeof(DateTime) => ToTime(text),
            string text when IsInteger(type) => ToInteger(text),
            double number when type == typeof(int) || LargeIntegers.Contains(type) => ToInteger(TextOf(number)),
            string text when type == typeof(decimal) && text.Contains('E', StringComparison.Ordinal) => ToFraction(text),
            double number when type == typeof(decimal) || (IsFraction(type) && MayNarrow) => ToFraction(TextOf(number)),
            long or BigInteger when IsFraction(type) || LargeIntegers.Contains(type) => Parse(TextOf(reader.Value!)),
            _ => null,
        };
        if (converted is not null)
            return converted;
        if (usual is not null)
            return usual.ReadJson(reader, objectType, existingValue, serializer);

        // Json.NET would round a fraction, because it has not read the token itself.
        return reader.TokenType is JsonToken.Integer or JsonToken.String or JsonToken.Null
            ? Plain.Deserialize(reader, objectType)
            : throw new JsonSerializationException($"{TextOf(reader.Value ?? reader.TokenType)} is not a valid integer, at {reader.Path}.");
    }

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

    private static bool IsInteger(Type type) =>
        (type.IsPrimitive && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64) || LargeIntegers.Contains(type);

    private static bool IsFraction(Type type) => type == typeof(decimal) || type == typeof(float) || type == typeof(Half);

    private static string TextOf(object stored) => Convert.ToString(stored, Invariant)!;

    private static DateTime? ToTime(string text) => text switch
    {
        _ when text.Length == DateFormat.Length => DateTime.ParseExact(text, DateFormat, Invariant),
        DefaultTime + UtcOffset when MayNarrow => default(DateTime),
        _ when MayNarrow && text.EndsWith(UtcOffset, StringComparison.Ordinal) => LocalTime.Read($"{text[..^UtcOffset.Length]}Z"),
        _ => null,
    };

    // A local time is stored as its UTC instant, so the reader's time zone plays no part.
    private DateTimeOffset? ToOffset(string text) => text switch
    {
        [.., 'Z' or 'L'] => new DateTimeOffset(LocalTime.Read($"{text[..^1]}Z")),
        DefaultTime => default(DateTimeOffset),
        [.., '+' or '-', _, _, ':', _, _] => null,
        _ => throw ChangedTypes.Misfit(type, "the stored value has no time zone, so its instant is unknown"),
    };

    /// <summary>Converts a whole number that has decimal places, such as 5.00. Returns null for any other.</summary>
    private object? ToInteger(string text)
    {
        // Parsing would round a tiny number to zero.
        if (!MayNarrow || text.Contains("E-", StringComparison.Ordinal)
            || !decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) || !decimal.IsInteger(number))
        {
            return null;
        }

        return type.IsPrimitive ? Convert.ChangeType(number, type, Invariant) : Parse(number.ToString("0", Invariant));
    }

    private object ToFraction(string text)
    {
        var value = type != typeof(decimal) ? Parse(text)
            : decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number
            : throw ChangedTypes.Misfit(type, "the stored number is out of its range");

        // The rounding error of a sum, such as 5.551115123125783E-17, has more places than a decimal.
        return value is decimal and not 0m || double.Parse(TextOf(value), Invariant).Equals(double.Parse(text, Invariant))
            ? value
            : throw ChangedTypes.Misfit(type, $"the stored number would be read as {TextOf(value)}");
    }

    private object Parse(string text) =>
        ((LosslessScalarConverter)usual!).ReadIfLossless(text) ?? throw ChangedTypes.Misfit(type, "the stored number has more digits");
}
