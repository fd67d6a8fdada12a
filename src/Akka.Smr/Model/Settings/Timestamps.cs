using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Settings;

/// <summary>Reads times as logs, databases and file names print them, and shows them in one form.</summary>
[ExtensionApi]
internal static partial class Timestamps
{
    public const string Example = "2026-12-26T14:30:00Z";

    private const string Utc = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'";

    private const string Year = "(?<year>[0-9]{4})";
    private const string Day = "(?<day>[0-9]{1,2})";
    private const string MonthName = "(?<month>jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*";
    private const string Weekday = "((mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";

    private const string Date =
        $"({Year}[-/.](?<month>[0-9]{{1,2}})[-/.]{Day}|{Year}(?<month>[0-9]{{2}})(?<day>[0-9]{{2}})" +
        $"|{Day}[-/ ]{MonthName}[-/ ]{Year}|{MonthName} {Day},? {Year}|{Day}[-/.](?<either>[0-9]{{1,2}})[-/.]{Year})";

    // A file name has hyphens or nothing in place of the colons. That of an archive's segment has no point before the milliseconds.
    private const string Clock =
        "((?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})([.,](?<fraction>[0-9]*))?)?( ?(?<half>[ap])m\\b)?" +
        "|(?<hour>[0-9]{2})-(?<minute>[0-9]{2})-(?<second>[0-9]{2})([.,](?<fraction>[0-9]+)|[-_](?<fraction>([0-9]{3})+))?" +
        "|(?<hour>[0-9]{2})(?<minute>[0-9]{2})((?<second>[0-9]{2})([.,]?(?<fraction>[0-9]+)|[-_](?<fraction>([0-9]{3})+))?)?)";

    // Go, Java and JavaScript print the name of the zone after the offset. Go may add a reading of the monotonic clock.
    private const string Zone =
        "( ?(utc|gmt)?(?<sign>[-+])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-9]{2}))?" +
        "( [a-z]{2,5}| \\k<sign>\\k<hours>\\k<minutes>?| \\([a-z ]+\\))?( m=[-+][0-9.]+)?| ?(?<zone>[a-z][a-z/_]*))?";

    /// <summary>Returns null unless the text names exactly one instant. A time without an offset would depend on the node's zone.</summary>
    public static DateTimeOffset? Parse(string text) => Read(text).Time;

    /// <summary>Returns a sentence, with a leading space, that says why a time is ambiguous or impossible; otherwise nothing.</summary>
    public static string Explain(string text) => Read(text).Problem is { } problem ? $" {problem}" : "";

    public static string Show(DateTimeOffset time) => time.UtcDateTime.ToString(Utc, CultureInfo.InvariantCulture);

    private static (DateTimeOffset? Time, string? Problem) Read(string text)
    {
        text = string.Join(' ', ValueText.Trim(text).Trim('"', '\'', '[', ']').Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        text = FileName().Match(text) is { Success: true } file ? file.Groups[1].Value : text.Replace('\u2212', '-');
        if (Time().Match(text) is not { Success: true, Groups: var parts })
            return (null, text.Length > 8 && text.All(char.IsAsciiDigit) ? "A number has neither a unit nor an offset." : null);

        var (day, either) = (Number("day"), Number("either"));
        if (!parts["hour"].Success)
            return (null, "It has no time of day.");
        if (either is > 0 and <= 12 && day <= 12 && day != either)
            return (null, $"Either {day} or {either} could be the month. Start with the year.");
        if (!parts["sign"].Success && !parts["zone"].Success)
            return (null, "It has no offset, so it is a different instant in each time zone. Add Z for UTC, or an offset such as +01:00.");
        if (Counter().Match(text) is { Success: true } counter)
            return (null, $"Its end, {counter.Groups[1].Value}, may be a counter. Replace it with Z for UTC, or an offset such as -05:00.");
        if (parts["zone"].Value.ToUpperInvariant() is not ("" or "Z" or "UTC" or "GMT"))
            return (null, $"The name {parts["zone"].Value} can stand for several offsets. Replace it with an offset such as +01:00.");

        (var month, day) = parts["either"].Success ? (Math.Min(day, either), Math.Max(day, either)) : (Month(parts["month"].Value), day);
        var hour = parts["half"].Success && Number("hour") <= 12
            ? (Number("hour") % 12) + (parts["half"].Value is "p" or "P" ? 12 : 0)
            : Number("hour");
        var offset = parts["sign"].Success ? $"{parts["sign"].Value}{Number("hours"):d2}:{Number("minutes"):d2}" : "+00:00";
        var fraction = parts["fraction"].Value.PadRight(7, '0')[..7];
        var standard = $"{Number("year"):d4}-{month:d2}-{day:d2}T{hour:d2}:{Number("minute"):d2}:{Number("second"):d2}.{fraction}{offset}";
        return DateTimeOffset.TryParseExact(standard, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? (time, null)
            : (null, "Its date, time of day or offset does not exist.");

        int Number(string name) => parts[name].Success ? int.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    private static int Month(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number)
        ? number
        : 1 + Array.FindIndex(
            DateTimeFormatInfo.InvariantInfo.AbbreviatedMonthNames, name => name.Equals(text, StringComparison.OrdinalIgnoreCase));

    // The second form is that of the programs date and git. The closing bracket after a zone's name has been trimmed.
    [GeneratedRegex(
        $"^{Weekday}({Date}((,? |[t_:-]){Clock}{Zone}(\\[[a-z/_]+)?)?|{MonthName} {Day} {Clock}({Zone} {Year}| {Year}{Zone}))$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Time();

    // A number after the time in a file name, unless it has the form of -0500, or the whole text is in the basic format of ISO 8601.
    [GeneratedRegex("^(?![0-9]{8}T[0-9.,]+-[0-9]{2}$)[^:]*[0-9](-(?![0-9]{2}[03]0$)[0-9]+)$")]
    private static partial Regex Counter();

    [GeneratedRegex(@"-([0-9]{8}T[0-9]{6,9}Z)[^/\\]*\.(?:backup|segment)$")]
    private static partial Regex FileName();
}
