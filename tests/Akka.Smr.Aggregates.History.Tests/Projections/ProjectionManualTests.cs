using System.Text.RegularExpressions;
using Akka.Smr.Aggregates.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

[Trait("Category", "Quick")]
public sealed class ProjectionManualTests
{
    [Fact]
    public void Guide_opens_with_a_compiled_program()
    {
        var compiled = Squeeze(Read("tests/Akka.Smr.Aggregates.History.Tests/Projections/Manual/Balances.cs"));
        var paragraphs = Read("docs/guides/projections.md").Split("```")[1].Split("\n\n");

        Assert.All(paragraphs.Skip(1), paragraph => Assert.Contains(Squeeze(paragraph), compiled));
    }

    [Fact]
    public void Guide_shows_a_compiled_test() => Assert.Contains(
        Squeeze(Read("docs/guides/projections.md").Split("## Test it")[1].Split("```")[1]["csharp".Length..]),
        Squeeze(Read("tests/Akka.Smr.Aggregates.History.Tests/Projections/Manual/BalancesTests.cs")));

    [Fact]
    public void Reference_shows_the_tables() =>
        Assert.Contains(Squeeze(ProjectionTables.Schema), Squeeze(Read("docs/reference/projections.md")));

    private static string Read(string path) => File.ReadAllText(Repository.PathOf(path)).ReplaceLineEndings("\n");

    private static string Squeeze(string code) => Regex.Replace(code, @"\s+", " ").Trim();
}
