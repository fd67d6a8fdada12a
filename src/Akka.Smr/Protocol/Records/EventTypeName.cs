using System.Text;
using System.Text.Json;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Protocol.Records;

/// <summary>Finds the stored type name of an event that cannot be deserialized.</summary>
[ExtensionApi]
internal static class EventTypeName
{
    private const string DataKey = "Akka.Smr.EventType";

    // The format byte, the serializer's id and the length of the manifest; see UserPayload.
    private const int BytesBeforeManifest = 1 + sizeof(int) + sizeof(ushort);

    /// <summary>Lets the serializer of an envelope name the type of the event inside it, in the exception that it throws.</summary>
    public static Exception Attach(Exception failure, ReadOnlyMemory<byte> payload)
    {
        failure.Data[DataKey] = Of(payload, failure);
        return failure;
    }

    /// <summary>Returns the attached name, the serializer's manifest, the type in the JSON, or "unknown".</summary>
    public static string Of(ReadOnlyMemory<byte> payload, Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause.Data[DataKey] is string attached)
                return attached;
        }

        var head = UserPayload.HeadOf(payload.Span);
        return head.Length > BytesBeforeManifest
            ? Encoding.UTF8.GetString(head[BytesBeforeManifest..])
            : FindInJson(payload.Span[head.Length..]) ?? "unknown";
    }

    /// <summary>Objects have a property "$type" at their start. Other values are written as <c>[type, value]</c>.</summary>
    private static string? FindInJson(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            if (reader.Read() && reader.TokenType == JsonTokenType.StartArray)
                return reader.Read() ? reader.GetString() : null;
            while (reader.Read() && reader.CurrentDepth == 1)
            {
                if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("$type"u8))
                    return reader.Read() ? reader.GetString() : null;
            }

            return null;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
