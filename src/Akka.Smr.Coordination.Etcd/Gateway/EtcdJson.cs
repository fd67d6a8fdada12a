using System.Collections;
using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Converts messages to and from protobuf's JSON, with etcd's spelling of the field names.</summary>
/// <remarks>
/// Clients send unknown fields. Protobuf's own parser ignores them only together with unknown enum values, and a misspelled target of a
/// comparison would then silently mean another.
/// </remarks>
internal static class EtcdJson
{
    /// <summary>Sets the fields of a message. Throws <see cref="JsonException"/> for a value that does not fit its field.</summary>
    public static void Read(JsonElement json, IMessage message)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw new JsonException($"A {message.Descriptor.Name} must be an object, but is {json.ValueKind}.");
        foreach (var property in json.EnumerateObject())
        {
            var name = property.Name;
            var field = message.Descriptor.Fields.InFieldNumberOrder().FirstOrDefault(field => IsNameOf(field, name));
            if (field is null || property.Value.ValueKind == JsonValueKind.Null)
                continue;
            try
            {
                Set(message, field, property.Value);
            }
            catch (Exception invalid) when (invalid is FormatException or OverflowException or InvalidOperationException)
            {
                var expected = field.FieldType switch
                {
                    FieldType.Bytes => "base64",
                    FieldType.Enum => string.Join(" or ", field.EnumType.Values.Select(static value => value.Name)),
                    var type => type.ToString(),
                };
                throw new JsonException($"\"{name}\" must be {(field.IsRepeated ? "an array of " : "")}{expected}.", invalid);
            }
        }
    }

    /// <summary>Writes a message without the fields that have their default value.</summary>
    public static void Write(Utf8JsonWriter json, IMessage message)
    {
        json.WriteStartObject();
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (value is null or false or "" or 0 or 0U or 0L or 0UL or ByteString { IsEmpty: true } or IList { Count: 0 }
                || (value is Enum && (int)value == 0))
                continue;
            json.WritePropertyName(NameOf(field));
            WriteValue(json, field, value);
        }

        json.WriteEndObject();
    }

    private static string NameOf(FieldDescriptor field) => (field.ContainingType.Name, field.Name) switch
    {
        ("ResponseHeader", _) => field.Name,
        ("WatchRequest", _) => $"{field.Name}_request",
        ("StatusResponse", _) or (_, "is_learner" or "perm_type" or "auth_revision") => field.JsonName,
        (_, "id") => "ID",
        (_, "ttl") => "TTL",
        (_, "granted_ttl") => "grantedTTL",
        (_, "member_id") => "memberID",
        (_, "peer_urls") => "peerURLs",
        (_, "client_urls") => "clientURLs",
        _ => field.Name,
    };

    // Both range_end and rangeEnd are valid.
    private static bool IsNameOf(FieldDescriptor field, string name) => NameOf(field).Replace("_", "", StringComparison.Ordinal)
        .Equals(name.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);

    private static void Set(IMessage message, FieldDescriptor field, JsonElement json)
    {
        if (!field.IsRepeated)
        {
            field.Accessor.SetValue(message, ValueOf(field, json));
            return;
        }

        foreach (var item in json.EnumerateArray())
            ((IList)field.Accessor.GetValue(message)).Add(ValueOf(field, item));
    }

    private static object ValueOf(FieldDescriptor field, JsonElement json) => field.FieldType switch
    {
        FieldType.Message => MessageOf(field.MessageType, json),
        FieldType.Bytes => ByteString.FromBase64(json.GetString() ?? ""),
        FieldType.String => json.GetString() ?? "",
        FieldType.Bool => json.GetBoolean(),
        FieldType.Enum => field.EnumType.FindValueByName(json.ToString())?.Number ?? json.GetInt32(),

        // Lua's cjson rounds to 14 digits. A watch from the rounded revision would miss or repeat changes.
        FieldType.Int64 when field.Name.EndsWith("revision", StringComparison.Ordinal) && HasExponent(json) => throw new JsonException(
            $"\"{field.Name}\" is {json}, which may be rounded. Revisions have 16 digits after a restore, recovery or promotion. Send all "
            + "digits; in OpenResty and APISIX, call require('cjson.safe').encode_number_precision(16)."),
        FieldType.Int64 => long.Parse(json.ToString(), CultureInfo.InvariantCulture),
        FieldType.UInt64 => ulong.Parse(json.ToString(), CultureInfo.InvariantCulture),
        FieldType.Int32 => int.Parse(json.ToString(), CultureInfo.InvariantCulture),
        _ => throw new JsonException($"\"{field.Name}\" is not a field of etcd's requests."),
    };

    private static bool HasExponent(JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.GetRawText().Contains('e', StringComparison.OrdinalIgnoreCase);

    private static IMessage MessageOf(MessageDescriptor type, JsonElement json)
    {
        var message = type.Parser.ParseFrom(ByteString.Empty);
        Read(json, message);
        return message;
    }

    private static void WriteValue(Utf8JsonWriter json, FieldDescriptor field, object value)
    {
        switch (value)
        {
            case IMessage message:
                Write(json, message);
                break;
            case ByteString bytes:
                json.WriteBase64StringValue(bytes.Span);
                break;
            case IList items:
                json.WriteStartArray();
                foreach (var item in items)
                    WriteValue(json, field, item);
                json.WriteEndArray();
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case Enum when field.EnumType.FindValueByNumber((int)value) is { } known:
                json.WriteStringValue(known.Name);
                break;
            case int or uint or Enum:
                json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            default:
                // Numbers of 64 bits are strings too.
                json.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
        }
    }
}
