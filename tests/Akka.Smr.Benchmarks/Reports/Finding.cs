using System.Globalization;
using System.Text.Json.Serialization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>A measured figure with its target.</summary>
/// <param name="What">A unique description of the measurement.</param>
/// <param name="Measured">The figure, or NaN if it was not measured.</param>
/// <param name="Unit">Its unit; empty for a ratio.</param>
/// <param name="Aim">The target value.</param>
/// <param name="IsLimit">True if the target is a maximum, false if it is a minimum.</param>
internal sealed record Finding(string What, double Measured, string Unit, double Aim, bool IsLimit)
{
    /// <summary>The lowest figure, if <see cref="Measured"/> is the median of several rounds.</summary>
    public double? Lowest { get; init; }

    /// <summary>The highest figure, if <see cref="Measured"/> is the median of several rounds.</summary>
    public double? Highest { get; init; }

    /// <summary>The figure with the range of the rounds.</summary>
    [JsonIgnore]
    public string MeasuredShown =>
        Shown(Measured) + (Lowest is { } lowest && Highest is { } highest ? $" ({Shown(lowest)} to {Shown(highest)})" : "");

    public bool IsReached => IsLimit ? Measured <= Aim : Measured >= Aim;

    /// <summary>Formats the finding as a Markdown table row.</summary>
    public string ToLine() => double.IsNaN(Measured)
        ? $"| {What} | not measured | {AimShown} | |"
        : $"| {What} | {MeasuredShown} | {AimShown} | {(IsReached ? "yes" : "**no**")} |";

    public override string ToString() => $"{What}: {MeasuredShown}, aim {AimShown}: {(IsReached ? "reached" : "MISSED")}";

    private string AimShown => $"{(IsLimit ? "at most" : "at least")} {Shown(Aim)}";

    private string Shown(double value)
    {
        var digits = Math.Abs(value) >= 100 ? "N0" : Math.Abs(value) >= 10 ? "0.#" : "0.##";
        return $"{value.ToString(digits, CultureInfo.InvariantCulture)} {Unit}".TrimEnd();
    }
}
