using System.Text.RegularExpressions;
using Akka.Configuration;

namespace Akka.Smr;

/// <summary>Parses HOCON that was written in an editor or pasted from a document.</summary>
public static partial class SmrConfig
{
    /// <summary>
    /// Parses like <see cref="ConfigurationFactory.ParseString(string)"/>, but treats no-break spaces, zero-width spaces and byte order
    /// marks outside quotes as spaces. Akka.NET's parser drops the unit of <c>30 d</c> after a no-break space, and ignores the first
    /// block of a text that starts with a byte order mark.
    /// </summary>
    /// <param name="hocon">The text. It may contain any settings, not only those of this plugin.</param>
    public static Config Parse(string hocon)
    {
        ArgumentNullException.ThrowIfNull(hocon);
        return ConfigurationFactory.ParseString(Token().Replace(hocon, static token => token.Groups[1].Success ? " " : token.Value));
    }

    // A triple-quoted string, a quoted string, a comment, or an invisible character.
    [GeneratedRegex(""""(?s:""".*?""")|"(?:\\.|[^"\\])*"|(?:#|//)[^\n]*|([\p{Zs}\u200B\uFEFF])"""")]
    private static partial Regex Token();
}
