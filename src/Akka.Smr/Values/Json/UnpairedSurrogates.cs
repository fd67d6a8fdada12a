using System.Globalization;
using System.Text;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Json;

/// <summary>
/// Keeps unpaired surrogates, which UTF-8 cannot encode, in <see cref="PayloadFormatVersion.Fourth"/>. They are written as escapes, and a
/// tab follows such JSON. Json.NET reads these escapes as U+FFFD, so they are resolved before it parses the text.
/// </summary>
internal static class UnpairedSurrogates
{
    private const int EscapeLength = 6;

    /// <summary>True if JSON has such escapes.</summary>
    public static bool AreIn(ReadOnlySpan<byte> json) =>
        json is [.., ComparisonForm.UnsetMark] or [.., ComparisonForm.UnsetMark, UnknownMembers.StateMark];

    /// <summary>Escapes the unpaired surrogates of JSON, if it has any.</summary>
    public static ReadOnlySpan<char> Escape(ReadOnlySpan<char> json)
    {
        var (escaped, copied) = (default(StringBuilder), 0);
        for (var i = json.IndexOfAnyInRange('\uD800', '\uDFFF'); i >= 0 && i < json.Length; i++)
        {
            if (i + 1 < json.Length && char.IsSurrogatePair(json[i], json[i + 1]))
            {
                i++;
            }
            else if (char.IsSurrogate(json[i]))
            {
                (escaped ??= new StringBuilder()).Append(json[copied..i]).Append(CultureInfo.InvariantCulture, $"\\u{(int)json[i]:X4}");
                copied = i + 1;
            }
        }

        return escaped is null ? json : escaped.Append(json[copied..]).Append((char)ComparisonForm.UnsetMark).ToString();
    }

    /// <summary>Returns the text that was passed to <see cref="Escape"/>.</summary>
    public static string Unescape(ReadOnlySpan<byte> json)
    {
        var text = Encoding.UTF8.GetString(json);
        if (!AreIn(json))
            return text;
        var result = new StringBuilder(text.Length);
        var rest = text.AsSpan().TrimEnd();
        for (int at; (at = rest.IndexOf('\\')) >= 0 && at + EscapeLength <= rest.Length;)
        {
            if (rest[at + 1] == 'u'
                && ushort.TryParse(rest.Slice(at + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code)
                && char.IsSurrogate((char)code))
            {
                result.Append(rest[..at]).Append((char)code);
                rest = rest[(at + EscapeLength)..];
            }
            else
            {
                result.Append(rest[..(at + 2)]);
                rest = rest[(at + 2)..];
            }
        }

        return result.Append(rest).ToString();
    }

    /// <summary>Returns JSON with U+FFFD for each unpaired surrogate, which is how earlier versions store and read it.</summary>
    public static byte[] Replace(ReadOnlySpan<byte> json) => Encoding.UTF8.GetBytes(Unescape(json));
}
