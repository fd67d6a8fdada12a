using System.Text.RegularExpressions;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>Chooses the cases of "Corrupt files" in <c>docs/internals/testing.md</c>.</summary>
internal static class Cells
{
    private const string Regular = "^((tables, event chunk|etcd, log), flipped bit|embedded-sqlite, events.db, truncation), killed";

    private static readonly string Pattern =
        Environment.GetEnvironmentVariable("SMR_CORRUPT") ?? (Soak.Seeds(regular: 0, soak: 1) == 0 ? Regular : "");

    /// <summary>Returns true for all cells in a soak run, or for those that match the expression in <c>SMR_CORRUPT</c>.</summary>
    public static bool IsChosen(string cell) => Regex.IsMatch(cell, Pattern);
}
