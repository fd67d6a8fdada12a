using System.Text.Json;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Values.Keys;

/// <summary>Normalizes the text of a JSON document in a request. Its hash is stored, so the result cannot change.</summary>
internal static class DocumentText
{
    private static readonly JsonDocumentOptions Options = new()
    {
        MaxDepth = UserJson.MaxNestingDepth,
        CommentHandling = JsonCommentHandling.Skip,
    };

    /// <summary>Sorts the properties of each object by name. Duplicates keep their order, because the last one counts.</summary>
    public static string Sorted(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Options);
            return Sorted(document.RootElement);
        }
        catch (JsonException)
        {
            // Json.NET also writes tokens that are not JSON, such as undefined.
            return json;
        }
    }

    private static string Sorted(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            $"{{{string.Join(',', value.EnumerateObject().OrderBy(static member => member.Name, StringComparer.Ordinal).Select(Sorted))}}}",
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(Sorted))}]",
        _ => value.GetRawText(),
    };

    private static string Sorted(JsonProperty member) =>
        $"{JsonSerializer.Serialize(member.Name, ReflectedJson.Options)}:{Sorted(member.Value)}";
}
