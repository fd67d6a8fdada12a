using System.Globalization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>A measured figure with its target.</summary>
/// <param name="What">A unique description of the measurement.</param>
/// <param name="Measured">The figure, or NaN if it was not measured.</param>
/// <param name="Unit">Its unit; empty for a ratio.</param>
/// <param name="Aim">The target value.</param>
/// <param name="IsLimit">True if the target is a maximum, false if it is a minimum.</param>
internal sealed record Finding(string What, double Measured, string Unit, double Aim, bool IsLimit)
{
    public bool IsReached => IsLimit ? Measured <= Aim : Measured >= Aim;

    /// <summary>Formats the finding as a Markdown table row.</summary>
    public string ToLine() => double.IsNaN(Measured)
        ? $"| {What} | not measured | {AimShown} | |"
        : $"| {What} | {Shown(Measured)} | {AimShown} | {(IsReached ? "yes" : "**no**")} |";

    public override string ToString() => $"{What}: {Shown(Measured)}, aim {AimShown}: {(IsReached ? "reached" : "MISSED")}";

    private string AimShown => $"{(IsLimit ? "at most" : "at least")} {Shown(Aim)}";

    private string Shown(double value)
    {
        var digits = Math.Abs(value) >= 100 ? "N0" : Math.Abs(value) >= 10 ? "0.#" : "0.##";
        return $"{value.ToString(digits, CultureInfo.InvariantCulture)} {Unit}".TrimEnd();
    }
}
