using System.Runtime.Serialization;
using System.Text.Json.Nodes;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using TextJson = System.Text.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Stores System.Text.Json's elements, documents and nodes as a string with their JSON. Numbers then keep their digits, and a property such
/// as <c>$type</c> is never taken for a type name.
/// </summary>
internal sealed class JsonDomConverter : JsonConverter
{
    // An element's text keeps the comments and commas that its own parser allowed.
    private static readonly TextJson.JsonDocumentOptions Options = new()
    {
        MaxDepth = UserJson.MaxNestingDepth,
        AllowTrailingCommas = true,
        CommentHandling = TextJson.JsonCommentHandling.Skip,
    };

    public static JsonDomConverter Instance { get; } = new();

    /// <summary>Returns the type under which a value is stored. The subclasses of <see cref="JsonValue"/> are internal to .NET.</summary>
    public static Type StoredTypeOf(object value) => value is JsonValue ? typeof(JsonNode) : value.GetType();

    public override bool CanConvert(Type objectType) =>
        objectType == typeof(TextJson.JsonElement) || objectType == typeof(TextJson.JsonElement?)
        || objectType == typeof(TextJson.JsonDocument) || typeof(JsonNode).IsAssignableFrom(objectType);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        var json = value switch
        {
            TextJson.JsonElement { ValueKind: TextJson.JsonValueKind.Undefined } => "",
            TextJson.JsonElement element => element.GetRawText(),
            TextJson.JsonDocument document => document.RootElement.GetRawText(),
            _ => ((JsonNode?)value)?.ToJsonString(),
        };
        PayloadSession.Current.HasExtendedContent |= json is not null;
        writer.WriteValue(json);
    }

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        if (reader.TokenType == JsonToken.Null && objectType != typeof(TextJson.JsonElement))
            return null;
        if (reader is not { TokenType: JsonToken.String, Value: string json })
            throw new SerializationException($"{reader.TokenType} is not a valid {objectType}, at {reader.Path}.");
        if (objectType.IsValueType)
            return json.Length == 0 ? default : TextJson.JsonElement.Parse(json, Options);
        return objectType == typeof(TextJson.JsonDocument)
            ? TextJson.JsonDocument.Parse(json, Options)
            : JsonNode.Parse(json, documentOptions: Options);
    }
}
