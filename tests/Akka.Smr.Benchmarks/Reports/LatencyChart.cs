namespace Akka.Smr.Benchmarks.Reports;

/// <summary>Draws the p99 of open-loop clients against the offered rate, with a line for each system and the range of the rounds.</summary>
internal sealed class LatencyChart
{
    private const int Height = 420;
    private const int Left = 92;
    private const int Right = Svg.Width - 40;
    private const int Top = 92;
    private const int Bottom = Height - 76;
    private const int LegendWidth = 130;

    private readonly Svg _svg = new(
        Height, "p99 latency of writes, by offered rate", "Open-loop clients; lower is better. A line ends below its system's peak.");

    private readonly List<Row> _rows;
    private readonly double _maxRate;
    private readonly int _decades;

    private LatencyChart(SectionResult writes)
    {
        _rows = [.. writes.Latencies.SelectMany(static round => round).Where(static row => Svg.Systems.Any(one => one.What == row.What))];
        _maxRate = _rows.Max(static row => row.Offered ?? 0);
        _decades = Math.Max(1, (int)Math.Ceiling(Math.Log10(_rows.Max(static row => row.P99) / 1000)));
    }

    public static string Of(SectionResult writes)
    {
        var chart = new LatencyChart(writes);
        chart.DrawAxes();
        foreach (var (place, (what, name, colour)) in Svg.Systems.Index().Reverse())
            chart.DrawSystem(place, what, name, colour);
        return chart._svg.Finish(writes);
    }

    private void DrawAxes()
    {
        foreach (var milliseconds in Enumerable.Range(0, _decades + 1).Select(static decade => Math.Pow(10, decade)))
        {
            var y = Y(1000 * milliseconds);
            _svg.Add($"""<path d="M{Left} {y}H{Right}" stroke="{Svg.Neutral}" stroke-opacity="0.35"/>""");
            _svg.Add($"""<text x="{Left - 8}" y="{y + 5}" text-anchor="end">{milliseconds:N0} ms</text>""");
        }

        foreach (var rate in _rows.Select(static row => row.Offered).Distinct())
            _svg.Add($"""<text x="{X(rate)}" y="{Bottom + 20}" text-anchor="middle">{rate:N0}</text>""");
        _svg.Add($"""<text x="{(Left + Right) / 2}" y="{Bottom + 42}" text-anchor="middle">Offered writes per second</text>""");
    }

    private void DrawSystem(int place, string what, string name, string colour)
    {
        var points = new List<string>();
        foreach (var rounds in _rows.Where(row => row.What == what).GroupBy(static row => row.Offered).OrderBy(static rate => rate.Key))
        {
            var (x, y) = (X(rounds.Key), Y(Row.Median([.. rounds]).P99));
            var (lowest, highest) = (Y(rounds.Min(static row => row.P99)), Y(rounds.Max(static row => row.P99)));
            _svg.Add($"""<path d="M{x} {lowest}V{highest}" stroke="{colour}" stroke-opacity="0.5"/>""");
            _svg.Add($"""<circle cx="{x}" cy="{y}" r="4" fill="{colour}"/>""");
            points.Add($"{x},{y}");
        }

        if (points.Count == 0)
            return;
        _svg.Add($"""<polyline points="{string.Join(' ', points)}" fill="none" stroke="{colour}" stroke-width="{(place == 0 ? 3 : 2)}"/>""");
        _svg.Add($"""<text x="{Left + (place * LegendWidth)}" y="{Top - 20}" fill="{colour}" font-weight="700">{name}</text>""");
    }

    private int X(double? rate) => Left + (int)((Right - Left) * (rate ?? 0) / _maxRate);

    private int Y(double microseconds) => Bottom - (int)((Bottom - Top) * Math.Log10(Math.Max(1, microseconds / 1000)) / _decades);
}
