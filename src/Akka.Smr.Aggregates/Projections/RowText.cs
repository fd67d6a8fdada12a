using System.Globalization;
using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The stored texts of a <see cref="ProjectionRow"/>, which a projection's table and a subscriber's region share.</summary>
internal static class RowText
{
    private const string Failing = "failing=";
    private const string ToSkip = "skip=";
    private const string Paused = "paused=";

    public static string Of(IEnumerable<ExportMark> marks) => string.Join(' ', marks.Select(Of));

    public static string Of(ExportMark mark) => mark.Region is { } region
        ? mark.KeyIn(region)
        : string.Create(CultureInfo.InvariantCulture, $"{mark.Feed}:{mark.Sequence}:{mark.Timestamp}");

    public static List<ExportMark> MarksOf(string text) => [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(MarkOf)];

    public static ExportMark MarkOf(string text) =>
        text.Split('/') is [var region, var rest] ? NumbersOf(rest) with { Region = region } : NumbersOf(text);

    /// <summary>Returns the problem, followed by a line for each property that has no column. So no table must be altered.</summary>
    public static string ProblemOf(ProjectionRow row) => string.Concat(
        row.Problem.ReplaceLineEndings(" "),
        row.FailingEvent.Length > 0 ? $"\n{Failing}{row.FailingEvent}" : "",
        row.EventToSkip.Length > 0 ? $"\n{ToSkip}{row.EventToSkip}" : "",
        row.PausedAt is { } ticks ? string.Create(CultureInfo.InvariantCulture, $"\n{Paused}{ticks}") : "");

    /// <summary>Reverses <see cref="ProblemOf"/>.</summary>
    public static ProjectionRow WithProblem(ProjectionRow row, string text)
    {
        var lines = text.Split('\n');
        return row with
        {
            Problem = lines[0],
            FailingEvent = ValueOf(Failing),
            EventToSkip = ValueOf(ToSkip),
            PausedAt = long.TryParse(ValueOf(Paused), CultureInfo.InvariantCulture, out var ticks) ? ticks : null,
        };

        string ValueOf(string name) =>
            lines.Skip(1).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal))?[name.Length..] ?? "";
    }

    private static ExportMark NumbersOf(string text) =>
        Array.ConvertAll(text.Split(':'), static part => long.Parse(part, CultureInfo.InvariantCulture)) is [var feed, var at, var time]
            ? new ExportMark((int)feed, at, time)
            : throw new FormatException($"smr_projections has the invalid position \"{text}\". Delete the row to rebuild the projection.");
}
