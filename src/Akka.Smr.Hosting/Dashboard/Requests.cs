using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Requests a leadership transfer, to the best candidate if no member is named.</summary>
internal sealed record TransferRequest(string? To);

/// <summary>Requests one membership change. If several are present, the first is used.</summary>
internal sealed record MembersRequest(
    AddedMember? Add,
    [property: JsonConverter(typeof(NamedMemberConverter))] NamedMember? Promote,
    [property: JsonConverter(typeof(NamedMemberConverter))] NamedMember? Remove,
    PrioritizedMember? Prioritize,
    [property: JsonConverter(typeof(StrictBooleanConverter))] bool? Force);

internal sealed record AddedMember(string? Name, string? Address, string? Kind);

internal sealed record PrioritizedMember(string? Name, long? Priority);

internal sealed record NamedMember(string? Name);

internal sealed record DiscardReplicaRequest(
    string? Address, [property: JsonConverter(typeof(StrictBooleanConverter))] bool? DiscardLostCommands);

internal sealed record LeaseRequest(long? DurationMs, long? MaxDriftMs);

/// <summary>The number of voters that must store a command; zero for a majority.</summary>
internal sealed record CommitQuorumRequest(int? Size);

internal sealed record SessionsRequest(
    long? MaxSessions, long? WindowCommands, long? MaxReplyBytes, long? ExpireAfterMs, long? MaxNameBytes, long? MaxExpiredNames);

/// <summary>Reads a member by its name: <c>{"name":"n4"}</c>, or <c>"n4"</c>.</summary>
internal sealed class NamedMemberConverter : JsonConverter<NamedMember>
{
    public override NamedMember? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String
            ? new NamedMember(reader.GetString())
            : JsonSerializer.Deserialize(ref reader, DashboardJson.Default.NamedMember);

    public override void Write(Utf8JsonWriter writer, NamedMember value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Name);
}

/// <summary>Reads strings. A number is read as its text, because a member may be named 4.</summary>
internal sealed class TextConverter : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            if (reader.TokenType == JsonTokenType.String)
                return reader.GetString();
        }
        catch (InvalidOperationException)
        {
            // The string contains an unpaired surrogate.
            throw new UnexpectedValueException("valid Unicode");
        }

        if (reader.TokenType != JsonTokenType.Number)
            throw new UnexpectedValueException("a string");
        using var number = JsonDocument.ParseValue(ref reader);
        return number.RootElement.GetRawText();
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);

    /// <summary>A converter of strings also has to write the keys of dictionaries, such as an event's metadata.</summary>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value);
}

/// <summary>Reads whole numbers.</summary>
internal sealed class NumberConverter : JsonConverter<long>
{
    public override long Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out var number)
            ? number
            : throw new UnexpectedValueException("a whole number");

    public override void Write(Utf8JsonWriter writer, long value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
}

/// <summary>Reads true or false.</summary>
internal sealed class StrictBooleanConverter : JsonConverter<bool?>
{
    public override bool? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType is JsonTokenType.True or JsonTokenType.False
            ? reader.GetBoolean()
            : throw new UnexpectedValueException("true or false");

    public override void Write(Utf8JsonWriter writer, bool? value, JsonSerializerOptions options) =>
        writer.WriteBooleanValue(value == true);
}

/// <summary>A converter's error. The field's name is inserted before the message.</summary>
internal sealed class UnexpectedValueException(string expected) : JsonException($"must be {expected}");

/// <summary>One of the protobuf messages of an import from etcd.</summary>
internal sealed record ImportRequest(byte[]? Step, byte[]? Compare);

/// <summary>The request body of <c>admin/discard-call</c>.</summary>
internal sealed record DiscardCallRequest(string? Name);
