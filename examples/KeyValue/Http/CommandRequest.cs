using System.Globalization;
using System.Text.Json;
using KeyValue.Options;
using KeyValue.Store;
using KeyValue.TestHooks;

namespace KeyValue.Http;

/// <summary>A parsed <c>POST /v1/cmd</c> request.</summary>
/// <param name="Command">The state machine's command.</param>
/// <param name="Session">The client's own session, or null.</param>
/// <param name="Sequence">The command's sequence number in the session.</param>
internal sealed record CommandRequest(object Command, string? Session, long Sequence)
{
    private const int MaxSleepMilliseconds = 60_000;

    // A hundred years.
    private const long MaxLifetime = 3_155_760_000_000;

    /// <summary>Parses a request body. Throws <see cref="BadRequestException"/> if it is invalid.</summary>
    public static CommandRequest Read(JsonElement body, NodeOptions options)
    {
        var fields = new Fields(body);
        var key = fields.Required("key");
        if (key.Length == 0 || !Limits.Fits(key, Limits.KeyBytes))
            throw new BadRequestException($"the key must be 1 to {Limits.KeyBytes} bytes long");

        var op = fields.Required("op");
        var command = ReadCommand(op, key, fields) ?? (options.TestHooks ? ReadHook(op, key, fields) : null)
            ?? throw new BadRequestException($"unknown operation [{op}]");
        var session = fields.Optional("session");
        var sequence = fields.Number("seq");
        if (session is null != sequence is null)
            throw new BadRequestException("session and seq must be given together");
        return new CommandRequest(command, session, sequence ?? 0);
    }

    private static object? ReadCommand(string op, string key, Fields fields) => op switch
    {
        "put" when fields.Number("ttl_ms") is { } time => new PutFor(key, Value(fields), Lifetime(time)),
        "put" => new Put(key, Value(fields)),
        "delete" => new Delete(key),
        "append" => new Append(key, Value(fields)),
        "incr" => new Increment(key, Operand(fields)),
        "cas" => new CompareAndSet(key, fields.Optional("expected"), Value(fields)),
        "get" => new Fetch(key),
        _ => null,
    };

    private static object? ReadHook(string op, string key, Fields fields) => op switch
    {
        "throw" => new Throw(key),
        "sleep" => new Sleep(key, Math.Clamp(Operand(fields), 0, MaxSleepMilliseconds)),
        "kill-child" => new KillChild(key),
        _ => null,
    };

    private static string Value(Fields fields)
    {
        var value = fields.Required("value");
        return Limits.Fits(value, Limits.ValueBytes) ? value : throw new BadRequestException(
            $"the value must be at most {Limits.ValueBytes} bytes long", StatusCodes.Status413PayloadTooLarge);
    }

    private static long Lifetime(long milliseconds) =>
        milliseconds is > 0 and <= MaxLifetime
            ? milliseconds
            : throw new BadRequestException($"ttl_ms must be between 1 and {MaxLifetime}");

    /// <summary>Returns the operand in the "value" field, or 1 if the field is missing or empty.</summary>
    private static long Operand(Fields fields)
    {
        if (fields.Optional("value") is not { Length: > 0 } text)
            return 1;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new BadRequestException("the value must be a 64-bit integer");
    }
}
