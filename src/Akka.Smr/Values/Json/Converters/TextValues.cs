using System.Net;
using System.Net.Mail;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Stores the values of .NET that their members do not restore as texts, from <see cref="Feature.DomainValues"/> on. Version 1.3.0 fails
/// to read such a text, so it needs no mark.
/// </summary>
internal sealed class TextValues : JsonConverter
{
    private static readonly ConditionalWeakTable<TimeZoneInfo, string> ZoneTexts = [];

    public static TextValues Instance { get; } = new();

    public override bool CanWrite => !PayloadSession.Rules.PrecedesDomainValues;

    public override bool CanRead => !PayloadSession.Rules.RefusesDomainValues;

    /// <summary>Returns the text of a value; null for the default of a memory, which every version stores as an empty object.</summary>
    public static string? TextOf(object? value) => value switch
    {
        ReadOnlyMemory<byte> bytes => bytes.Equals(default) ? null : Convert.ToBase64String(bytes.Span),

        // .NET does not parse every display name that it prints.
        MailAddress { DisplayName: not "" } mail => $"{mail.Address}\n{mail.DisplayName}",
        _ => value!.ToString(),
    };

    /// <summary>Returns a zone with its rules, or only its id if they make no valid custom zone, as for most zones on Linux.</summary>
    public static string TextOfZone(TimeZoneInfo zone) => ZoneTexts.GetValue(zone, ReadableTextOf);

    public static TimeZoneInfo ZoneOf(string text) => Instance.CanRead && !text.Contains(';', StringComparison.Ordinal)
        ? TimeZoneInfo.FindSystemTimeZoneById(text)
        : TimeZoneInfo.FromSerializedString(text);

    // IPAddress.Loopback and the other constants have a nested class.
    public override bool CanConvert(Type objectType) => (objectType.DeclaringType ?? objectType) == typeof(IPAddress)
        || objectType == typeof(MailAddress) || objectType == typeof(ReadOnlyMemory<byte>);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        if (TextOf(value) is { } text)
            writer.WriteValue(text);
        else
            writer.WriteRawValue("{}");
    }

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        reader.Value is not string text ? JsonSerializer.Create().Deserialize(reader, objectType)
        : objectType == typeof(MailAddress) ? new MailAddress(text.Split('\n')[0], text.Split('\n', 2).ElementAtOrDefault(1))
        : objectType.IsValueType ? new ReadOnlyMemory<byte>(Convert.FromBase64String(text))
        : IPAddress.Parse(text);

    private static string ReadableTextOf(TimeZoneInfo zone)
    {
        try
        {
            // Results are compared by their hashes, and the serialized string of a system zone differs between versions of .NET.
            var text = TimeZoneInfo.CreateCustomTimeZone(
                zone.Id, zone.BaseUtcOffset, zone.DisplayName, zone.StandardName, zone.DaylightName, zone.GetAdjustmentRules())
                .ToSerializedString();
            _ = TimeZoneInfo.FromSerializedString(text);
            return text;
        }
        catch (Exception unreadable) when (unreadable is SerializationException or InvalidTimeZoneException)
        {
            return zone.Id;
        }
    }
}
