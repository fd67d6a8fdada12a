using System.Globalization;
using Akka.Smr.Runtime;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace Akka.Smr.Values.Json;

/// <summary>
/// Renders a user's object as plain JSON for operators, whatever serializer is bound to its type. The output has no type names and is never
/// read back.
/// </summary>
[ExtensionApi]
internal static class DisplayJson
{
    // JSON readers accept 64 levels by default, and responses embed the object.
    private const int MaxDepth = 56;

    /// <summary>Renders the public members of an object. If that fails, the result is a JSON string with the reason.</summary>
    public static string Of(object? value)
    {
        if (value is null)
            return "null";
        try
        {
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            using (var writer = new DepthLimitedWriter(text, MaxDepth))
                writer.Write(CreateSerializer(), value);
            return text.ToString();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return JsonConvert.ToString($"The {value.GetType().Name} cannot be shown as JSON: {failure.Message}");
        }
    }

    private static JsonSerializer CreateSerializer() => JsonSerializer.Create(new JsonSerializerSettings
    {
        ReferenceLoopHandling = ReferenceLoopHandling.Ignore,
        EqualityComparer = ReferenceEqualityComparer.Instance,
        Converters = [new StringEnumConverter(), new SurrogatedAsText()],
    });

    /// <summary>Writes actor refs, paths and addresses as text, because their members lead to the whole actor system.</summary>
    private sealed class SurrogatedAsText : JsonConverter
    {
        public override bool CanRead => false;

        public override bool CanConvert(Type objectType) => typeof(ISurrogated).IsAssignableFrom(objectType);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => writer.WriteValue(value?.ToString());

        public override object ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }
}
