using System.Globalization;

namespace Akka.Smr.Model.Settings;

/// <summary>Reads and shows the times of <c>restore-at</c>.</summary>
internal static class Timestamps
{
    public const string Example = "2026-12-26T14:30:00Z";

    private const string Utc = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'";

    private static readonly string[] Formats = [Utc, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    /// <summary>Returns null for a time without an offset, which would depend on the node's time zone.</summary>
    public static DateTimeOffset? Parse(string text) => DateTimeOffset.TryParseExact(
        ValueText.Trim(text).Replace(' ', 'T'), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    public static string Show(DateTimeOffset time) => time.UtcDateTime.ToString(Utc, CultureInfo.InvariantCulture);
}
