using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Detects stored values that lose content because their member now has another type, and passes them to <see cref="UnknownMembers"/>. The
/// values that are read stay those of version 1.0.0.
/// </summary>
internal static class LossyConversions
{
    // Hostile messages can have values of any length.
    private const int MaxValueCharacters = 60;

    private static readonly NumberConverter Numbers = new();

    /// <summary>Checks an <see cref="int"/> in tokens that another converter has buffered, where Json.NET rounds a fraction.</summary>
    public static JsonConverter BufferedIntegers { get; } = new IntegerConverter();

    /// <summary>Returns the converter that checks a primitive type, or null. Json.NET checks <see cref="int"/> itself.</summary>
    public static JsonConverter? ConverterFor(Type type) => Numbers.CanConvert(type) ? Numbers : null;

    /// <summary>Makes the contract of a set or an immutable dictionary detect dropped items. Mutable dictionaries throw instead.</summary>
    public static void Detect(JsonArrayContract contract)
    {
        if (contract.CollectionItemType is not { } item)
            return;
        var definition = contract.CreatedType.IsGenericType ? contract.CreatedType.GetGenericTypeDefinition() : null;
        if (definition == typeof(ImmutableHashSet<>) || definition == typeof(ImmutableSortedSet<>))
        {
            var create = typeof(LossyConversions).GetMethod(nameof(ImmutableSet), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(item).CreateDelegate<Func<object, bool, object>>();
            contract.OverrideCreator = items => create(items[0]!, definition == typeof(ImmutableSortedSet<>));
            contract.HasParameterizedCreator = true;
        }

        if (contract is { OverrideCreator: { } creator, HasParameterizedCreator: true })
        {
            contract.OverrideCreator = items =>
            {
                var created = creator(items);
                if (items[0] is ICollection stored && created is ICollection collection)
                    CheckCount(stored.Count, collection);
                return created;
            };
        }
        else if (typeof(ISet<>).MakeGenericType(item).IsAssignableFrom(contract.CreatedType))
        {
            contract.OnDeserializingCallbacks.Add(static (set, _) => PayloadReader.Current?.Fill((IEnumerable)set));
        }
    }

    /// <summary>Reports a collection that has fewer items than were stored.</summary>
    public static void CheckCount(int stored, IEnumerable collection)
    {
        if (stored > 1 && ((collection as ICollection)?.Count ?? collection.Cast<object>().Count()) is var count && count < stored)
            Report(collection.GetType(), $"{stored} items were stored, but only {count} of them are distinct");
    }

    /// <summary>Reports a fraction that was read as an <see cref="int"/>. Json.NET rounds it if a converter has read the token.</summary>
    public static void CheckInteger(object? stored, object? value)
    {
        if (value is int && stored is double number && !double.IsInteger(number))
            ReportValue(stored, value);
    }

    /// <summary>Reports a value that was parsed from a text, if it has lost digits, its time or its date.</summary>
    public static void CheckText(string stored, object value)
    {
        if (IsLossy(stored, value))
            ReportValue(stored, value);
    }

    /// <summary>True if <see cref="CheckText"/> reports the value.</summary>
    public static bool IsLossy(string stored, object value) => value switch
    {
        float or Half or double or BFloat16 or Decimal32 or Decimal64 or Decimal128 =>
            LosesDigits(stored, ((IFormattable)value).ToString("R", CultureInfo.InvariantCulture)),
        DateOnly => stored.Contains('T', StringComparison.Ordinal) && !stored.TrimEnd('Z').EndsWith("T00:00:00", StringComparison.Ordinal),
        TimeOnly => stored.Contains('T', StringComparison.Ordinal),
        _ => false,
    };

    private static bool LosesDigits(string stored, string read) =>
        stored != read && AsDecimal(stored) is { } exact && exact != AsDecimal(read);

    private static decimal? AsDecimal(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static object ImmutableSet<T>(object items, bool isSorted) =>
        isSorted ? ImmutableSortedSet.CreateRange((IEnumerable<T>)items) : ImmutableHashSet.CreateRange((IEnumerable<T>)items);

    private static void ReportValue(object stored, object value)
    {
        var text = Convert.ToString(stored, CultureInfo.InvariantCulture)!;
        text = text.Length <= MaxValueCharacters ? text : text[..MaxValueCharacters];
        Report(value.GetType(), string.Create(CultureInfo.InvariantCulture, $"{text} was stored, but is read as {value}"));
    }

    private static void Report(Type type, string loss) => UnknownMembers.AddConversion(type, loss);

    private sealed class IntegerConverter : NumberConverter
    {
        public override bool CanConvert(Type objectType) => objectType == typeof(int) || objectType == typeof(int?);
    }

    /// <summary>Reads numbers and booleans as Json.NET does, and reports those that it rounds.</summary>
    private class NumberConverter : JsonConverter
    {
        private static readonly JsonSerializer Plain = JsonSerializer.Create();

        public override bool CanWrite => false;

        public override bool CanConvert(Type objectType) => objectType.IsPrimitive
            && Type.GetTypeCode(objectType) is not (TypeCode.Int32 or TypeCode.Char or TypeCode.Single or TypeCode.Object);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            var stored = reader.Value;
            if (stored?.GetType() == (Nullable.GetUnderlyingType(objectType) ?? objectType))
                return stored;
            var value = Plain.Deserialize(reader, objectType);
            var isLossy = (stored, value) switch
            {
                (long number, bool) => number is not (0 or 1),
                (double number, bool) => number is not (0 or 1),
                (double number, not null) => !double.IsInteger(number),
                (long number, double read) => new BigInteger(read) != number,
                (BigInteger number, double read) => !double.IsFinite(read) || new BigInteger(read) != number,
                _ => false,
            };
            if (isLossy)
                ReportValue(stored!, value!);
            else if (stored is string text && value is not null)
                CheckText(text, value);
            return value;
        }
    }
}
