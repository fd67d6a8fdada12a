using System.Globalization;
using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The stored texts of a <see cref="ProjectionRow"/>, which a projection's table and a subscriber's region share.</summary>
internal static class RowText
{
    private const string Failing = "failing=";
    private const string ToSkip = "skip=";
    private const string Paused = "paused=";
    private const string Failed = "failed=";
    private const string Skips = "skips=";
    private const string Retired = "retired=";
    private const string OfOneRegion = "the feeds of the region ";
    private const string OfRegions = "the feeds of the regions ";

    public static string Of(IEnumerable<ExportMark> marks) => string.Join(' ', marks.Select(Of));

    public static string Of(ExportMark mark) => mark.Region is { } region
        ? mark.KeyIn(region)
        : string.Create(CultureInfo.InvariantCulture, $"{mark.Feed}:{mark.Sequence}:{mark.Timestamp}");

    public static List<ExportMark> MarksOf(string text) => [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(MarkOf)];

    public static ExportMark MarkOf(string text) =>
        text.Split('/') is [var region, var rest] ? NumbersOf(rest) with { Region = region } : NumbersOf(text);

    /// <summary>Returns the regions in the key of a <see cref="FeedSource"/>; null for the key of any other source.</summary>
    public static string[]? RegionsOf(string source) =>
        source.StartsWith(OfOneRegion, StringComparison.Ordinal) ? [source[OfOneRegion.Length..]]
        : source.StartsWith(OfRegions, StringComparison.Ordinal) ? ProjectionIdentity.NamesIn(source[OfRegions.Length..])
        : null;

    public static long[] IntegersOf(string text) =>
        Array.ConvertAll(text.Split(':'), static part => long.Parse(part, CultureInfo.InvariantCulture));

    /// <summary>Returns the problem, followed by a line for each property that has no column. So no table must be altered.</summary>
    public static string ProblemOf(ProjectionRow row) => string.Concat(
        row.Problem.ReplaceLineEndings(" "),
        row.FailingEvent.Length > 0 ? $"\n{Failing}{row.FailingEvent}" : "",
        row.EventToSkip.Length > 0 ? $"\n{ToSkip}{row.EventToSkip}" : "",
        row.Failure is var (attempts, since, isLasting)
            ? string.Create(CultureInfo.InvariantCulture, $"\n{Failed}{attempts}:{since}:{(isLasting ? 1 : 0)}")
            : "",
        row.Skips.Text.Length > 0 ? $"\n{Skips}{row.Skips.Text}" : "",
        row.PausedAt is { } ticks ? string.Create(CultureInfo.InvariantCulture, $"\n{Paused}{ticks}") : "");

    /// <summary>Reverses <see cref="ProblemOf"/>.</summary>
    public static ProjectionRow WithProblem(ProjectionRow row, string text)
    {
        var lines = text.Split('\n');
        var failed = ValueOf(lines, Failed);
        return row with
        {
            Problem = lines[0],
            FailingEvent = ValueOf(lines, Failing),
            EventToSkip = ValueOf(lines, ToSkip),
            Failure = failed.Length > 0 && IntegersOf(failed) is [var attempts, var since, var lasts]
                ? new FailureStreak(attempts, since, IsLasting: lasts == 1)
                : null,
            Skips = new SkipStreaks(ValueOf(lines, Skips)),
            PausedAt = TicksOf(lines, Paused),
        };
    }

    /// <summary>Adds a line to a stored problem. <see cref="ProblemOf"/> omits it, so the next write of a runner removes it.</summary>
    public static string WithRetirement(string text, long ticks) =>
        string.Create(CultureInfo.InvariantCulture, $"{text}\n{Retired}{ticks}");

    /// <summary>Returns the ticks of <see cref="WithRetirement"/>; null for none.</summary>
    public static long? RetiredAt(string text) => TicksOf(text.Split('\n'), Retired);

    private static string ValueOf(string[] lines, string name) =>
        lines.Skip(1).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal))?[name.Length..] ?? "";

    private static long? TicksOf(string[] lines, string name) =>
        long.TryParse(ValueOf(lines, name), CultureInfo.InvariantCulture, out var ticks) ? ticks : null;

    private static ExportMark NumbersOf(string text) =>
        IntegersOf(text) is [var feed, var at, var time]
            ? new ExportMark((int)feed, at, time)
            : throw new FormatException($"smr_projections has the invalid position \"{text}\". Delete the row to rebuild the projection.");
}
