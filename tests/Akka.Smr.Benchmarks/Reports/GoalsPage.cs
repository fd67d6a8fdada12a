using System.Globalization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>Renders the results of the verb <c>goals</c> as Markdown.</summary>
internal static class GoalsPage
{
    public static string Of(GoalResults results)
    {
        using var page = new StringWriter(CultureInfo.InvariantCulture);
        page.WriteLine("## Goals");
        page.WriteLine();
        page.WriteLine("A ratio is the median of the rounds, with their range in parentheses.");
        page.WriteLine();
        Findings.WriteGoals(page, Goal.OfSpeed, [.. results.Sections.Values.SelectMany(section => section.Findings)]);
        if (results.Sections.TryGetValue("writes", out var writes))
            WriteGroups(page, writes);
        if (results.Sections.TryGetValue("aggregates", out var aggregates))
        {
            Heading(page, "Aggregates");
            WriteTable(page, "writes a second", Report.Of(aggregates.Rounds).Rows, row => Whole(row.PerSecond));
        }

        Heading(page, "Runs");
        foreach (var (name, section) in results.Sections)
            WriteRun(page, name, section);
        return page.ToString();
    }

    private static void WriteGroups(TextWriter page, SectionResult writes)
    {
        var rows = Report.Of(writes.Rounds).Rows;
        Heading(page, "One group");
        WritesTable.Print(page, rows, writes.LeftOut);

        var groups = rows.Where(row => RowNames.Groups.Contains(row.What)).ToList();
        page.WriteLine();
        WriteTable(page, "to the best rival", groups, row => Ratio(writes, row, RowNames.Rivals));
        page.WriteLine();
        WriteTable(
            page, "to the default group", groups.Where(row => row.What != RowNames.Writes), row => Ratio(writes, row, [RowNames.Writes]));
        page.WriteLine();
        WriteTable(page, "reads a second", rows.Where(row => row.What == RowNames.Linearizable), row => Whole(row.PerSecond));
        page.WriteLine();
        var single = rows.Where(row => row is { Clients: 1, What: RowNames.Flush or RowNames.RoundTrip or RowNames.Writes });
        WriteTable(page, "median latency in µs", single, row => Whole(row.P50));

        Heading(page, "Latency of open-loop clients");
        page.WriteLine("| system | offered a second | done a second | p50, ms | p99, ms | p99.9, ms | refused or failed |");
        page.WriteLine("|---|---|---|---|---|---|---|");
        foreach (var row in Report.Of(writes.Latencies).Rows.OrderBy(row => row.Offered))
        {
            page.WriteLine(
                $"| {WritesTable.NameOf(row.What)} | {Whole(row.Offered)} | {Whole(row.PerSecond)} | {Milliseconds(row.P50)} "
                + $"| {Milliseconds(row.P99)} | {Milliseconds(row.P999)} | {row.Failures} |");
        }
    }

    private static void WriteRun(TextWriter page, string name, SectionResult section)
    {
        var at = section.At.ToString("u", CultureInfo.InvariantCulture);
        page.WriteLine($"- `{name}`: {at}, {section.Machine}, `{$"goals {section.Arguments}".TrimEnd()}`");
        if (section.Note.Length > 0)
            page.WriteLine($"  - {section.Note}");
        foreach (var (system, reason) in section.LeftOut)
            page.WriteLine($"  - {system} is left out: {reason}");
        foreach (var row in Report.Of(section.Rounds).Rows.Where(row => row.Failures > 0))
            page.WriteLine($"  - {row.What}, {row.Clients} clients: {row.Failures} requests failed");
    }

    /// <summary>Writes a table with a line for each system and a column for each number of clients.</summary>
    private static void WriteTable(TextWriter page, string title, IEnumerable<Row> rows, Func<Row, string> cell)
    {
        var systems = rows.GroupBy(row => row.What).ToList();
        var clients = systems.SelectMany(system => system).Select(row => row.Clients).Distinct().Order().ToList();
        if (systems.Count == 0)
            return;
        page.WriteLine($"| {title}, by clients | {string.Join(" | ", clients.Select(count => Whole(count)))} |");
        page.WriteLine($"|---|{string.Concat(clients.Select(_ => "---|"))}");
        foreach (var system in systems)
        {
            var cells = clients.Select(count => system.FirstOrDefault(row => row.Clients == count) is { } row ? cell(row) : "");
            page.WriteLine($"| {WritesTable.NameOf(system.Key)} | {string.Join(" | ", cells)} |");
        }
    }

    /// <summary>Compares a row with the fastest of the other systems in each round.</summary>
    private static string Ratio(SectionResult section, Row of, IReadOnlyList<string> others)
    {
        var ratios = section.Rounds
            .Select(round => Fastest(round, [of.What]) / Fastest(round, others))
            .Where(double.IsFinite)
            .Select(ratio => new Finding(of.What, ratio, "", 0, IsLimit: false))
            .ToList();
        return ratios.Count == 0 ? "" : Aims.Median(ratios).MeasuredShown;

        double Fastest(IReadOnlyList<Row> round, IReadOnlyList<string> systems) =>
            round.Where(row => row.Clients == of.Clients && systems.Contains(row.What))
                .Select(row => row.PerSecond).DefaultIfEmpty(0).Max();
    }

    private static void Heading(TextWriter page, string title) => page.WriteLine($"{page.NewLine}## {title}{page.NewLine}");

    private static string Whole(double? figure) => string.Create(CultureInfo.InvariantCulture, $"{figure:N0}");

    private static string Milliseconds(double? microseconds) => string.Create(CultureInfo.InvariantCulture, $"{microseconds / 1000:N1}");
}
