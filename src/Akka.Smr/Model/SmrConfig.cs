using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Smr.Model.HoconFiles;
using Akka.Smr.Model.Settings;

namespace Akka.Smr;

/// <summary>Parses HOCON that was written in an editor or pasted from a document.</summary>
public static partial class SmrConfig
{
    /// <summary>
    /// Parses like <see cref="ConfigurationFactory.ParseString(string)"/>, with these differences:
    /// <list type="bullet">
    /// <item><c>${NAME}</c> and <c>${?NAME}</c> read an environment variable, unless the text defines the name.</item>
    /// <item>A fault that would drop or misplace settings is refused. A harmless one is logged when the plugin starts.</item>
    /// <item>No-break spaces, zero-width spaces and byte order marks outside quotes are spaces. A carriage return ends a line.</item>
    /// </list>
    /// </summary>
    /// <param name="hocon">The text. It may contain any settings, not only those of this plugin.</param>
    /// <exception cref="FormatException">The text has a fault, or exceeds a limit. The message gives the line.</exception>
    public static Config Parse(string hocon) => Parse(hocon, Environment.GetEnvironmentVariable, hasOtherReaders: true);

    /// <summary>Parses a text with the given environment.</summary>
    /// <param name="hocon">The text.</param>
    /// <param name="variable">Returns an environment variable; null if it is not set.</param>
    /// <param name="hasOtherReaders">False if no application reads sections of its own from the text.</param>
    internal static Config Parse(string hocon, Func<string, string?> variable, bool hasOtherReaders)
    {
        ArgumentNullException.ThrowIfNull(hocon);
        if (hocon.Length > HoconLimits.Length)
        {
            throw new FormatException(
                $"The HOCON text has {hocon.Length} characters, and the limit is {HoconLimits.Length}. Split it, and join the results with "
                + "WithFallback.");
        }

        var text = new HoconText(
            Token().Replace(hocon, static token => token.Groups[1].Success ? " " : token.Value == "\r" ? "\n" : token.Value) + "\n");
        new HoconScanner(text).Scan();
        MisplacedSettings.Check(text, hasOtherReaders);
        return SettingsWarnings.Attach(new SubstitutionResolver(text, variable).Parse(), text.Warnings);
    }

    // A triple-quoted string, a quoted string, a comment, a carriage return that ends a line by itself, or an invisible character.
    // A string need not be closed, because a search from each of its escaped quotes would take quadratic time.
    [GeneratedRegex(""""(?s:""".*?""")|"(?>\\.|[^"\\]+)*"?|(?:#|//)[^\r\n]*|\r(?!\n)|([\p{Zs}\u200B\uFEFF-[ ]])"""")]
    private static partial Regex Token();
}
