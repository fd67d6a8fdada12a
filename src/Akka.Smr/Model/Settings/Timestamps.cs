using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Settings;

/// <summary>Reads times with the parser of .NET, also from the names of backups, and shows them in one form.</summary>
[ExtensionApi]
internal static partial class Timestamps
{
    public const string Example = "2026-12-26T14:30:00Z";

    private const string Utc = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'";

    // With this style, only a time without an offset keeps the kind Unspecified.
    private const DateTimeStyles Style = DateTimeStyles.AdjustToUniversal | DateTimeStyles.AllowWhiteSpaces;

    // The basic format of ISO 8601, which .NET reads only by an exact pattern. A segment's name has no point before the milliseconds.
    private static readonly string[] BasicFormats =
    [
        .. from clock in new[] { "HHmmss.FFFFFFF", "HHmmss,FFFFFFF", "HHmmssfff", "HHmm" }
           from offset in new[] { "K", "zz" }
           select $"yyyyMMdd'T'{clock}{offset}",
    ];

    private static readonly DateTimeFormatInfo DayFirst = DateTimeFormatInfo.ReadOnly(new() { ShortDatePattern = "dd/MM/yyyy" });

    /// <summary>Returns null unless the text names exactly one instant. A time without an offset would depend on the node's zone.</summary>
    public static DateTimeOffset? Parse(string text) => Readings(text) is [{ Kind: DateTimeKind.Utc } time] ? time : null;

    /// <summary>Returns a sentence, with a leading space, that says why a time is ambiguous; otherwise nothing.</summary>
    public static string Explain(string text) => Readings(text) switch
    {
        [var one, var other] => $" Either {one.Month} or {other.Month} could be the month. Start with the year.",
        [{ Kind: DateTimeKind.Unspecified }] =>
            " It has no offset, so it is a different instant in each time zone. Add Z for UTC, or an offset such as +01:00.",
        _ => "",
    };

    public static string Show(DateTimeOffset time) => time.UtcDateTime.ToString(Utc, CultureInfo.InvariantCulture);

    /// <summary>Returns the distinct results of reading the month first and the day first.</summary>
    private static DateTime[] Readings(string text)
    {
        text = ValueText.Trim(text);
        text = FileName().Match(text) is { Success: true } file
            ? file.Groups[1].Value
            : text.Replace("UTC", "Z", StringComparison.OrdinalIgnoreCase);
        return [.. new[] { Read(text, DateTimeFormatInfo.InvariantInfo), Read(text, DayFirst) }.OfType<DateTime>().Distinct()];
    }

    private static DateTime? Read(string text, DateTimeFormatInfo order) =>
        DateTime.TryParseExact(text, BasicFormats, order, Style, out var time)
        || (YearAndClock().IsMatch(text) && DateTime.TryParse(text, order, Style, out time))
            ? time
            : null;

    // The parser would take a missing year or date from the node's clock.
    [GeneratedRegex(@"\d{4}.*[\sTt]\d\d?:\d\d")]
    private static partial Regex YearAndClock();

    [GeneratedRegex(@"-([0-9]{8}T[0-9]{6,9}Z)[^/\\]*\.(?:backup|segment)$")]
    private static partial Regex FileName();
}
