namespace Akka.Smr.Benchmarks.Reports;

/// <summary>Draws the writes per second of the group and its rivals, with one panel of bars for each number of clients.</summary>
internal static class ThroughputChart
{
    private const int Columns = 2;
    private const int PanelWidth = Svg.Width / Columns;
    private const int NameWidth = 98;
    private const int MaxBarWidth = 220;
    private const int BarHeight = 16;
    private const int LineHeight = 23;
    private const int HeadHeight = 58;

    public static string Of(SectionResult writes)
    {
        var panels = Report.Of(writes.Rounds).Rows.Where(row => Svg.Systems.Any(system => system.What == row.What))
            .GroupBy(row => row.Clients).OrderBy(panel => panel.Key).ToList();
        var panelHeight = (panels.Max(panel => panel.Count()) + 2) * LineHeight;
        var svg = new Svg(
            HeadHeight + ((panels.Count + Columns - 1) / Columns * panelHeight) + LineHeight,
            "Replicated writes per second",
            $"Three nodes on one machine, {panels[0].First().Bytes}-byte commands. Each panel has its own scale.");
        foreach (var (place, panel) in panels.Index())
        {
            var (x, y) = (4 + (place % Columns * PanelWidth), HeadHeight + (place / Columns * panelHeight));
            svg.Add($"""<g transform="translate({x} {y})">""");
            DrawPanel(svg, panel.Key, [.. panel]);
            svg.Add($"</g>");
        }

        return svg.Finish(writes);
    }

    private static void DrawPanel(Svg svg, int clients, List<Row> rows)
    {
        svg.Add($"""<text y="16" font-weight="700">{clients:N0} {(clients == 1 ? "client" : "clients")}</text>""");
        var (y, highest) = (LineHeight + 4, Math.Max(1, rows.Max(row => row.PerSecond)));
        foreach (var (what, name, _) in Svg.Systems)
        {
            if (rows.Find(row => row.What == what) is not { } row)
                continue;
            var (length, isOwn) = (MaxBarWidth * row.PerSecond / highest, what == RowNames.Writes);
            var (colour, style) = isOwn ? (Svg.Accent, $" fill=\"{Svg.Accent}\" font-weight=\"700\"") : (Svg.Neutral, "");
            svg.Add($"""<text y="{y + 13}"{style}>{name}</text>""");
            svg.Add($"""<rect x="{NameWidth}" y="{y}" width="{length:0.#}" height="{BarHeight}" rx="2" fill="{colour}"/>""");
            svg.Add($"""<text x="{NameWidth + length + 6:0.#}" y="{y + 13}"{style}>{row.PerSecond:N0}</text>""");
            y += LineHeight;
        }
    }
}
