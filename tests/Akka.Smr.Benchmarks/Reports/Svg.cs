using System.Globalization;
using System.Security;
using System.Text;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>The frame of a chart. The background is transparent, and the colours have a similar contrast on white and on black.</summary>
internal sealed class Svg
{
    public const int Width = 800;
    public const string Accent = "#2f81f7";
    public const string Neutral = "#8c959f";

    private const string Ink = "#737d88";

    private readonly StringBuilder _text = new();
    private readonly int _height;

    public Svg(int height, string title, string subtitle)
    {
        _height = height;
        Add($"""<svg xmlns="http://www.w3.org/2000/svg" width="{Width}" height="{height}" viewBox="0 0 {Width} {height}" """);
        Add($"""  role="img" font-family="system-ui, 'Segoe UI', Helvetica, Arial, sans-serif" font-size="14" fill="{Ink}">""");
        Add($"""<title>{title}</title>""");
        Add($"""<text x="4" y="20" font-size="18" font-weight="700">{title}</text>""");
        Add($"""<text x="4" y="41">{subtitle}</text>""");
    }

    /// <summary>The systems in the charts, each with the name of its rows.</summary>
    public static IReadOnlyList<(string What, string Name, string Colour)> Systems { get; } =
    [
        (RowNames.Writes, "Akka.Smr", Accent), (RowNames.KommanderWrites, "Kommander", "#bf8700"),
        (RowNames.DotNextWrites, "DotNext", "#a371f7"), (RowNames.EtcdWrites, "etcd", "#2da44e"),
    ];

    public void Add(FormattableString line) => _text.Append(line.ToString(CultureInfo.InvariantCulture).TrimEnd()).Append('\n');

    /// <summary>Adds the source of the figures, and returns the document.</summary>
    public string Finish(SectionResult source)
    {
        var rounds = source.Rounds.Count == 1 ? "One round" : $"Medians of {source.Rounds.Count} rounds";
        Add($"""<text x="4" y="{_height - 10}" font-size="12">{rounds}. {SecurityElement.Escape(source.Machine)}</text>""");
        Add($"</svg>");
        return _text.ToString();
    }
}
