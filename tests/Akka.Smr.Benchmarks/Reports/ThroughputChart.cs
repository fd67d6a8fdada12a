using System.Globalization;
using System.Security;
using System.Text;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>
/// Draws the writes per second of the group and its rivals as SVG, with one panel of bars for each number of clients. The background is
/// transparent, and the colours have about the same contrast on white and on black.
/// </summary>
internal static class ThroughputChart
{
    private const string Ink = "#737d88";
    private const string Accent = "#2f81f7";
    private const string Neutral = "#8c959f";
    private const int Columns = 2;
    private const int PanelWidth = 400;
    private const int NameWidth = 98;
    private const int MaxBarWidth = 220;
    private const int BarHeight = 16;
    private const int LineHeight = 23;
    private const int HeadHeight = 58;

    private static readonly (string What, string Name)[] Systems =
    [
        (RowNames.Writes, "Akka.Smr"), (RowNames.KommanderWrites, "Kommander"), (RowNames.DotNextWrites, "DotNext"),
        (RowNames.EtcdWrites, "etcd"),
    ];

    public static string Of(SectionResult writes)
    {
        var panels = Report.Of(writes.Rounds).Rows.Where(row => Array.Exists(Systems, system => system.What == row.What))
            .GroupBy(row => row.Clients).OrderBy(panel => panel.Key).ToList();
        var panelHeight = (panels.Max(panel => panel.Count()) + 2) * LineHeight;
        var (width, height) = (Columns * PanelWidth, HeadHeight + ((panels.Count + Columns - 1) / Columns * panelHeight) + LineHeight);
        var svg = new StringBuilder();
        Line(svg, $"""<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" """);
        Line(svg, $"""  role="img" font-family="system-ui, 'Segoe UI', Helvetica, Arial, sans-serif" font-size="14" fill="{Ink}">""");
        Line(svg, $"""<title>Replicated writes per second, by number of clients</title>""");
        Line(svg, $"""<text x="4" y="20" font-size="18" font-weight="700">Replicated writes per second</text>""");
        var bytes = panels[0].First().Bytes;
        Line(svg, $"""<text x="4" y="41">Three nodes on one machine, {bytes}-byte commands. Each panel has its own scale.</text>""");
        foreach (var (place, panel) in panels.Index())
        {
            var (x, y) = (4 + (place % Columns * PanelWidth), HeadHeight + (place / Columns * panelHeight));
            Line(svg, $"""<g transform="translate({x} {y})">""");
            DrawPanel(svg, panel.Key, [.. panel]);
            Line(svg, $"</g>");
        }

        var rounds = writes.Rounds.Count == 1 ? "One round" : $"Medians of {writes.Rounds.Count} rounds";
        Line(svg, $"""<text x="4" y="{height - 10}" font-size="12">{rounds}. {SecurityElement.Escape(writes.Machine)}</text>""");
        Line(svg, $"</svg>");
        return svg.ToString();
    }

    private static void DrawPanel(StringBuilder svg, int clients, List<Row> rows)
    {
        Line(svg, $"""<text y="16" font-weight="700">{clients:N0} {(clients == 1 ? "client" : "clients")}</text>""");
        var (y, highest) = (LineHeight + 4, Math.Max(1, rows.Max(row => row.PerSecond)));
        foreach (var (what, name) in Systems)
        {
            if (rows.Find(row => row.What == what) is not { } row)
                continue;
            var (length, isOwn) = (MaxBarWidth * row.PerSecond / highest, what == RowNames.Writes);
            var (colour, style) = isOwn ? (Accent, $" fill=\"{Accent}\" font-weight=\"700\"") : (Neutral, "");
            Line(svg, $"""<text y="{y + 13}"{style}>{name}</text>""");
            Line(svg, $"""<rect x="{NameWidth}" y="{y}" width="{length:0.#}" height="{BarHeight}" rx="2" fill="{colour}"/>""");
            Line(svg, $"""<text x="{NameWidth + length + 6:0.#}" y="{y + 13}"{style}>{row.PerSecond:N0}</text>""");
            y += LineHeight;
        }
    }

    private static void Line(StringBuilder svg, FormattableString line) =>
        svg.Append(line.ToString(CultureInfo.InvariantCulture).TrimEnd()).Append('\n');
}
