using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// The form in which replicas compare a payload of <see cref="PayloadFormatVersion.Fourth"/>: its bytes without the members that the writer
/// marked as unset. Replicas whose types differ by an unset member store different bytes, but have the same comparison form. Hashes of this
/// form are stored, so the algorithm cannot change.
/// </summary>
internal static class ComparisonForm
{
    /// <summary>Precedes an unset member and its comma. It is white space for a reader, and is escaped inside strings.</summary>
    public const byte UnsetMark = (byte)'\t';

    /// <summary>Returns the comparison form. A payload of another format is its own comparison form.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> payload) => WithoutUnset(payload.Span) ?? payload;

    /// <inheritdoc cref="Of(ReadOnlyMemory{byte})" />
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> payload) => WithoutUnset(payload) is { } form ? form.Span : payload;

    /// <summary>Returns JSON without its marked members.</summary>
    public static ReadOnlyMemory<byte> OfJson(ReadOnlySpan<byte> json)
    {
        // A replica whose state was stored by an earlier version has U+FFFD instead.
        if (UnpairedSurrogates.AreIn(json))
            json = UnpairedSurrogates.Replace(json);
        var (result, length) = (new byte[json.Length], 0);
        for (int mark; (mark = json.IndexOf(UnsetMark)) >= 0;)
        {
            json[..mark].CopyTo(result.AsSpan(length));
            length += mark;

            // A tab before spaces names a comparer, which a replica that has restored a lossy state may lack.
            json = json[(mark + 1)..];
            json = length > 0 && result[length - 1] == '[' && json is [(byte)' ', ..] ? ComparerMarks.Skip(json) : AfterMember(json);

            // The next member has become the first one.
            if (length > 0 && result[length - 1] == '{' && json is [(byte)',', ..])
                json = json[1..];
        }

        json.CopyTo(result.AsSpan(length));
        return result.AsMemory(0, length + json.Length);
    }

    /// <summary>Returns null if the payload has no unset member. That of a call to an aggregate ends with its command.</summary>
    private static ReadOnlyMemory<byte>? WithoutUnset(ReadOnlySpan<byte> payload)
    {
        var start = AggregateCallCodec.StartOfContent(payload);
        if (!HasUnset(payload[start..]))
            return null;
        var json = OfJson(payload[start..]);
        return start == 0 ? json : (byte[])[.. payload[..start], .. json.Span];
    }

    private static bool HasUnset(ReadOnlySpan<byte> payload) => UserPayload.HasAllMembers(payload) && payload.Contains(UnsetMark);

    private static ReadOnlySpan<byte> AfterMember(ReadOnlySpan<byte> json)
    {
        var (depth, isInString) = (0, false);
        for (var i = json is [(byte)',', ..] ? 1 : 0; i < json.Length; i++)
        {
            switch ((char)json[i])
            {
                case '\\':
                    i++;
                    break;
                case '"':
                    isInString = !isInString;
                    break;
                case ',' or '}' or (char)UnsetMark when !isInString && depth == 0:
                    return json[i..];
                case '[' or '{' when !isInString:
                    depth++;
                    break;
                case ']' or '}' when !isInString:
                    depth--;
                    break;
            }
        }

        return [];
    }
}
