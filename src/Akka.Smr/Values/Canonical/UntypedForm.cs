using System.Buffers;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// The form in which replicas compare a reply under <see cref="Feature.UntypedReplies"/>. It omits what only shows the type of a member,
/// so replicas agree although a deployment has changed that type: the class of a collection, the quotes around a number, the
/// zeros at the end of a fraction, and the difference between <c>Z</c> and <c>+00:00</c>. Hashes of this form are stored, so the algorithm
/// cannot change.
/// </summary>
internal static class UntypedForm
{
    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789+-.E"u8);

    private static ReadOnlySpan<byte> TypeLabel => "{\"$type\":"u8;

    private static ReadOnlySpan<byte> ItemsLabel => ",\"$values\":"u8;

    private static ReadOnlySpan<byte> UtcEnding => "+00:00\""u8;

    /// <summary>Returns the untyped form of a <see cref="ComparisonForm"/>. A payload of another format is its own untyped form.</summary>
    /// <param name="payload">The comparison form.</param>
    /// <param name="level">The feature level. Below that of the feature, the payload is returned unchanged.</param>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> payload, int level)
    {
        if (level < Feature.UntypedReplies.Level || !UserPayload.HasAllMembers(payload.Span))
            return payload;
        var json = payload.Span;
        var (result, length, depth) = (new byte[json.Length], 0, 0);

        // The depths of the open objects that only wrap the items of a collection.
        Stack<int>? wrappers = null;
        while (json.IndexOfAny("\"{}."u8) is >= 0 and var next)
        {
            Append(json[..next]);
            json = json[next..];
            var taken = 1;
            switch ((char)json[0])
            {
                case '"':
                    AppendText(json[..(taken = LengthOfText(json))]);
                    break;
                case '.' when json is [_, (byte)'0', not (>= (byte)'0' and <= (byte)'9'), ..]:
                    taken = 2;
                    break;
                case '{' when LengthOfWrapper(json) is > 0 and var head:
                    (wrappers ??= []).Push(++depth);
                    taken = head;
                    break;
                case '}' when wrappers is { Count: > 0 } && wrappers.Peek() == depth:
                    depth = wrappers.Pop() - 1;
                    break;
                case var other:
                    depth += other switch { '{' => 1, '}' => -1, _ => 0 };
                    Append(json[..1]);
                    break;
            }

            json = json[taken..];
        }

        Append(json);
        return result.AsMemory(0, length);

        void AppendText(ReadOnlySpan<byte> quoted)
        {
            if (quoted is [_, _, .., _] && !quoted[1..^1].ContainsAnyExcept(NumberBytes))
            {
                Append(WithoutTrailingZeros(quoted[1..^1]));
            }
            else if (quoted.EndsWith(UtcEnding))
            {
                Append(quoted[..^UtcEnding.Length]);
                Append("Z\""u8);
            }
            else
            {
                Append(quoted);
            }
        }

        void Append(ReadOnlySpan<byte> part)
        {
            part.CopyTo(result.AsSpan(length));
            length += part.Length;
        }
    }

    private static ReadOnlySpan<byte> WithoutTrailingZeros(ReadOnlySpan<byte> number) =>
        number.Count((byte)'.') == 1 && !number.Contains((byte)'E') ? number.TrimEnd((byte)'0').TrimEnd((byte)'.') : number;

    /// <summary>Returns the length of the string that starts the JSON, with its quotes.</summary>
    private static int LengthOfText(ReadOnlySpan<byte> json)
    {
        for (var at = 1; at < json.Length && json[at..].IndexOfAny("\"\\"u8) is >= 0 and var next; at += next + 2)
        {
            if (json[at + next] == '"')
                return at + next + 1;
        }

        return json.Length;
    }

    /// <summary>Returns the length of what precedes the items of a collection with a class name; zero for any other object.</summary>
    private static int LengthOfWrapper(ReadOnlySpan<byte> json) =>
        json.StartsWith(TypeLabel) && TypeLabel.Length + LengthOfText(json[TypeLabel.Length..]) is var name
        && json[name..].StartsWith(ItemsLabel)
            ? name + ItemsLabel.Length
            : 0;
}
