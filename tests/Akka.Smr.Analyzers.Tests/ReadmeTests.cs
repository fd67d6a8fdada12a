using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>The table of rules in docs/reference/analyzer-rules.md is complete.</summary>
public sealed class ReadmeTests
{
    [Fact]
    public void Rule_table_lists_every_rule_in_order() => Assert.Equal(
        new StateMachineAnalyzer().SupportedDiagnostics.Select(rule => rule.Id),
        File.ReadLines(Readme()).Where(line => line.StartsWith("| SMR", StringComparison.Ordinal)).Select(line => line.Split(' ')[1]));

    private static string Readme([CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "docs", "reference", "analyzer-rules.md");
}
