using Newtonsoft.Json.Linq;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>Recognizes the JSON of an unset value without knowing its type, in both JSON formats.</summary>
internal static class StoredDefaults
{
    // The defaults of the types that are written as text: decimal, char, Guid, dates and times.
    private static readonly HashSet<string> Texts = new(StringComparer.Ordinal)
    {
        "", "0", "\0", "00000000-0000-0000-0000-000000000000", "00:00:00", "00:00:00.0000000", "0001-01-01", "0001-01-01T00:00:00",
        "0001-01-01T00:00:00+00:00",
    };

    /// <summary>True for null, zero, false, the default of a scalar type, an empty string and an empty collection.</summary>
    public static bool IsUnset(JToken? stored) => stored switch
    {
        null => true,
        JValue { Value: null or false or 0L or 0.0 } => true,
        JValue { Value: string text } => Texts.Contains(text) || text.TrimEnd('0') == "0.",
        JArray items => items.All(static item => item.Type == JTokenType.Comment),
        JObject members when members["$values"] is JArray items => items.All(static item => item.Type == JTokenType.Comment),

        // Any other object has content, if only that it is not null. The first format writes a dictionary as an object.
        JObject members => members.Properties().All(member => member.Name is "$id" or "$type")
            && members["$type"] is JValue { Value: string type } && type.StartsWith("System.Collections.", StringComparison.Ordinal),
        _ => false,
    };
}
