using System.Text.Json.Serialization;

namespace KeyValue.Http;

/// <summary>The response to an applied command. <paramref name="Result"/> is null, a string or a Boolean.</summary>
internal sealed record CommandDone(object? Result, long Index, long Term);

/// <summary>The response to a command that was not applied ("no"), or whose outcome is unknown ("unknown").</summary>
internal sealed record CommandNotDone(string Applied, string Error, string? Leader, string? Detail);

/// <summary>The response to a read: a value, and the log index that it reflects.</summary>
internal sealed record ValueRead(string? Value, long Index);

/// <summary>The response to any other failure.</summary>
internal sealed record Failure(string Error, string? Leader, string? Detail);

/// <summary>Serializes responses to JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CommandDone))]
[JsonSerializable(typeof(CommandNotDone))]
[JsonSerializable(typeof(ValueRead))]
[JsonSerializable(typeof(Failure))]
[JsonSerializable(typeof(Launching.NodeStatus))]
[JsonSerializable(typeof(TestHooks.Faults))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(string))]
internal sealed partial class AnswerJson : JsonSerializerContext
{
    /// <summary>Creates a response with a JSON body.</summary>
    public static IResult Of<T>(T body, int status = StatusCodes.Status200OK) => Results.Json(body, Default, statusCode: status);
}
