using System.Globalization;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Formats dates as text that is independent of the time zone. A local time is written as its UTC instant and read as the reader's local
/// time. In a request, members in different time zones would then see different values, so there it is written as its clock reading without
/// a zone.
/// </summary>
internal static class LocalTime
{
    private const string Format = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";
    private const char Utc = 'Z';
    private const char Local = 'L';

    /// <summary>
    /// Converts a local time for a request to an unspecified time with the same clock reading, which every member sees regardless of its
    /// time zone.
    /// </summary>
    public static DateTime WithoutLocalZone(DateTime time) =>
        time.Kind == DateTimeKind.Local ? DateTime.SpecifyKind(time, DateTimeKind.Unspecified) : time;

    public static string Write(DateTime time) => time.Kind switch
    {
        DateTimeKind.Unspecified => Text(time),
        DateTimeKind.Utc => Text(time) + Utc,
        _ => Text(time.ToUniversalTime()) + Local,
    };

    public static DateTime Read(string text) => text.AsSpan() switch
    {
        [.. var moment, Utc] => DateTime.SpecifyKind(Parsed(moment), DateTimeKind.Utc),
        [.. var moment, Local] => DateTime.SpecifyKind(Parsed(moment), DateTimeKind.Utc).ToLocalTime(),
        var hour => Parsed(hour),
    };

    private static string Text(DateTime time) => time.ToString(Format, CultureInfo.InvariantCulture);

    private static DateTime Parsed(ReadOnlySpan<char> text) => DateTime.ParseExact(text, Format, CultureInfo.InvariantCulture);

    /// <summary>Applies <see cref="WithoutLocalZone"/> to dates written in Akka.NET's JSON format, and changes nothing else.</summary>
    public sealed class RequestDateConverter : JsonConverter
    {
        public override bool CanRead => false;

        public override bool CanConvert(Type objectType) => objectType == typeof(DateTime) || objectType == typeof(DateTime?);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
            writer.WriteValue(WithoutLocalZone((DateTime)value!));

        public override object ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }
}
