using System.Globalization;
using Newtonsoft.Json;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// Dates as text that is the same in every time zone. A local one is written as the moment that it is, and read as the reader's local
/// time for it. In a request that would be another hour on a member in another time zone: there it goes as the hour as such.
/// </summary>
internal static class LocalTime
{
    private const string Form = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";
    private const char Utc = 'Z';
    private const char Local = 'L';

    /// <summary>What goes into a request: of a local time the hour that it shows, which every member then sees, whatever its time zone.</summary>
    public static DateTime ForAll(DateTime time) => time.Kind == DateTimeKind.Local ? DateTime.SpecifyKind(time, DateTimeKind.Unspecified) : time;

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

    private static string Text(DateTime time) => time.ToString(Form, CultureInfo.InvariantCulture);

    private static DateTime Parsed(ReadOnlySpan<char> text) => DateTime.ParseExact(text, Form, CultureInfo.InvariantCulture);

    /// <summary>Does so in what is written as Akka's own JSON, and changes nothing else.</summary>
    public sealed class Guard : JsonConverter
    {
        public override bool CanRead => false;

        public override bool CanConvert(Type objectType) => objectType == typeof(DateTime) || objectType == typeof(DateTime?);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => writer.WriteValue(ForAll((DateTime)value!));

        public override object ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }
}
