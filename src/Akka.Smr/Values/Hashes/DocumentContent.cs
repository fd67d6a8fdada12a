using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Types;
using Newtonsoft.Json.Linq;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Presents one level of a JSON document as a scalar, as items or as key-value pairs, and a text-like value as its text. A document that
/// was built in memory has the same content as its parsed copy. A <see cref="FullFingerprint"/> hashes the result, so it must never change.
/// </summary>
internal static class DocumentContent
{
    private static readonly TypeModel Ordered = TypeModel.Of(typeof(object[]));
    private static readonly TypeModel Unordered = TypeModel.Of(typeof(object));

    public static bool AppliesTo(object value) => value is JsonElement or JsonDocument or JsonNode or JObject or JArray or JValue
        or StringBuilder or XNode or Uri or Regex or CultureInfo or TimeZoneInfo;

    /// <summary>Returns the content, and a declared type that tells whether its order matters.</summary>
    public static (object? Content, TypeModel Declared) Of(object document) => document switch
    {
        JsonElement { ValueKind: JsonValueKind.Object } members =>
            (members.EnumerateObject().Select(static member => Pair(member.Name, member.Value)), Unordered),
        JsonElement { ValueKind: JsonValueKind.Array } items => Items(items.EnumerateArray()),
        JsonElement leaf => (ScalarOf(leaf), Unordered),
        JsonObject members => (members.Select(static member => Pair(member.Key, member.Value)), Unordered),
        JsonArray items => Items(items),
        JsonValue leaf => Of(leaf.TryGetValue(out JsonElement parsed) ? parsed : JsonElement.Parse(leaf.ToJsonString())),
        JObject members => (members.Properties().Select(static member => Pair(member.Name, member.Value)), Unordered),
        JArray items => Items(items.Where(static item => item.Type != JTokenType.Comment)),
        JValue leaf => (ContentOf(leaf), Unordered),
        JsonDocument whole => Of(whole.RootElement),
        XNode node => (node.ToString().ReplaceLineEndings("\n"), Unordered),
        Uri uri => (uri.IsAbsoluteUri ? uri.AbsoluteUri : uri.OriginalString, Unordered),
        TimeZoneInfo zone => (zone.Id, Unordered),
        _ => (document.ToString(), Unordered),
    };

    private static KeyValuePair<string, object?> Pair(string name, object? value) => new(name, value);

    private static (object? Content, TypeModel Declared) Items<T>(IEnumerable<T> items) =>
        (items.Select(static item => (object?)item), Ordered);

    private static object? ScalarOf(JsonElement leaf) => leaf.ValueKind switch
    {
        JsonValueKind.String => leaf.GetString(),
        JsonValueKind.Number when leaf.TryGetDecimal(out var exact) => exact,
        JsonValueKind.Number => leaf.GetDouble(),
        _ => leaf.ValueKind == JsonValueKind.True,
    };

    // Json.NET converts a date with an offset to the time zone of the process.
    private static object? ContentOf(JValue leaf) => LibraryValues.Reparsed(leaf) switch
    {
        JValue { Value: DateTime { Kind: DateTimeKind.Local } time } => time.ToUniversalTime(),
        JValue parsed => parsed.Value,
        var raw => raw,
    };
}
