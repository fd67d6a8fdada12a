using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Marks;

/// <summary>
/// The <see cref="RequestMark"/> of an actor's command in its entry, from <see cref="Feature.WholeRequests"/> on. A replica that the leader
/// could not ask then stops at a property that its code lacks, instead of ignoring it. The command's JSON is followed by the mark, the
/// number of its properties (one byte), and the byte 0, which occurs in no JSON.
/// </summary>
internal static class LoggedMark
{
    private const byte End = 0;
    private const int TailBytes = 2;

    private static readonly RequestMark OfAnyProperty = RequestMark.Of([RequestMark.AnyProperty]);

    /// <summary>Appends a mark to an entry's payload, which ends with the command's JSON.</summary>
    /// <param name="payload">The entry's payload.</param>
    /// <param name="mark">The command's mark.</param>
    /// <param name="maxBytes">The largest payload. A list that does not fit is shortened, because the command is valid.</param>
    public static ReadOnlyMemory<byte> Append(ReadOnlyMemory<byte> payload, RequestMark mark, int maxBytes)
    {
        if (mark.IsNone || mark.Count == 0)
            return payload;
        var room = maxBytes - payload.Length - TailBytes;
        if (BytesOf(mark.Count) > room)
            mark = OfAnyProperty;
        return BytesOf(mark.Count) > room
            ? payload
            : (byte[])[.. payload.Span, .. mark.Bytes.Span[..BytesOf(mark.Count)], (byte)mark.Count, End];
    }

    /// <summary>Returns the number of bytes that a mark takes at the end of a payload in JSON; zero if it has none.</summary>
    public static int LengthIn(ReadOnlySpan<byte> payload) =>
        payload is [.., var count, End] && BytesOf(count) + TailBytes < payload.Length ? BytesOf(count) + TailBytes : 0;

    /// <summary>Deserializes a payload that has a mark. Throws if this code lacks a property that the command fills.</summary>
    public static object? Read(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var command = payload[..^LengthIn(payload.Span)];
        if (PayloadSession.Rules.IsFromClient || LengthIn(command.Span) > 0)
            throw new InvalidDataException("The payload has extra content after the JSON value.");
        return new RequestMark(payload[command.Length..^TailBytes]).ReadWhole(serialization, command);
    }

    private static int BytesOf(int properties) => 1 + (properties * sizeof(ulong));
}
