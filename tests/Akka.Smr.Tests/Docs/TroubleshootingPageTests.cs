using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Tests.Docs;

/// <summary>Checks that the manual explains every replica fault, rejection and unknown outcome.</summary>
public sealed class TroubleshootingPageTests
{
    public static TheoryData<string> Faults => [.. Enum.GetNames<ReplicaFault>()];

    [Theory]
    [MemberData(nameof(Faults))]
    public void Every_fault_has_a_section_with_symptom_cause_and_remedy(string value)
    {
        var sections = Page("operations/troubleshooting.md").Split("\n#");

        var section = Assert.Single(sections, text => text.StartsWith($"## `{value}`\n", StringComparison.Ordinal));
        Assert.Contains("**Symptom:**", section, StringComparison.Ordinal);
        Assert.Contains("**Cause:**", section, StringComparison.Ordinal);
        Assert.Contains("**Remedy:**", section, StringComparison.Ordinal);
    }

    [Fact]
    public void Error_reference_has_a_row_for_every_outcome_rejection_and_unknown_reason()
    {
        var page = Page("reference/errors.md");
        string[] values = [.. Enum.GetNames<SmrOutcome>(), .. Enum.GetNames<SmrRejection>(), .. Enum.GetNames<UnknownReason>()];

        Assert.All(values, value => Assert.Contains($"\n| `{value}` |", page, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_rejection_has_a_cause_and_a_remedy() => Assert.All(
        Enum.GetNames<SmrRejection>(),
        static value => Assert.Matches($@"\n\| `{value}` \| [^|]+ \| [^|]+ \|\n", Page("reference/errors.md")));

    private static string Page(string path, [CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../docs", path)).ReplaceLineEndings("\n");
}
