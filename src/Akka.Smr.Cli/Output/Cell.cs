using Spectre.Console;

namespace Akka.Smr.Cli.Output;

/// <summary>A table cell with a color. The text alone carries the same information.</summary>
internal sealed record Cell(string Text, Color Color)
{
    public static Cell Good(string text) => new(text, Color.Green);

    public static Cell Doubtful(string text) => new(text, Color.Yellow);

    public static Cell Bad(string text) => new(text, Color.Red);

    /// <summary>Colors "healthy", "degraded" or "unavailable".</summary>
    public static Cell OfHealth(string health) => health switch
    {
        "healthy" => Good(health),
        "degraded" => Doubtful(health),
        _ => Bad(health),
    };
}
