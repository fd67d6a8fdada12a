using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Compares the examples of the guides with the files that Akka.Smr.Hosting.Tests compiles and runs.</summary>
public sealed partial class CompiledExampleTests
{
    [Fact]
    public void Recipes_for_changes_are_exactly_the_compiled_ones()
    {
        string[] recipes = ["Deployed", "Add", "Rename", "Remove", "Replace", "Rule", "State", "Json"];
        Assert.Equal(
            recipes.Select(static recipe => DeclarationsOf($"Recipes/{recipe}.cs")).Prepend(ProgramOf("Recipes/ReleaseTests.cs")),
            BlocksOf("guides/changing-your-application.md"));
    }

    [Fact]
    public void Upcast_is_that_of_the_compiled_recipe() => Assert.Contains(
        BlocksOf("guides/aggregate-events.md").Single(static block => block.Contains("IFormerEvent", StringComparison.Ordinal)),
        DeclarationsOf("Recipes/Replace.cs"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("guides/existing-cluster.md", "WalletShop.cs")]
    [InlineData("guides/aggregates.md", "OrderShop.cs")]
    [InlineData("guides/retries.md", "RetryShop.cs")]
    public void Guide_opens_with_the_compiled_program(string page, string file) => Assert.Equal(ProgramOf(file), BlocksOf(page).First());

    [Fact]
    public void History_of_a_region_on_PostgreSQL_is_the_compiled_one() =>
        Assert.Equal(DeclarationsOf("WalletHistory.cs"), BlocksOf("reference/follow-cluster.md").Single());

    private static IEnumerable<string> BlocksOf(string page) => new MarkdownPage(Read($"docs/{page}")).CSharpBlocks;

    private static string DeclarationsOf(string file) => Namespace().Split(SourceOf(file))[1];

    /// <summary>A project can have only one file with top-level statements, so the compiled copy has them in a method.</summary>
    private static string ProgramOf(string file) => BuildMethod().Replace(
        TestOnlyLine().Replace(Namespace().Replace(SourceOf(file), ""), ""),
        static method => Indentation().Replace(method.Groups["body"].Value, "") + "app.Run();\n");

    private static string SourceOf(string file) => Read($"tests/Akka.Smr.Hosting.Tests/Guides/{file}");

    private static string Read(string path) => File.ReadAllText(Repository.PathOf(path)).ReplaceLineEndings("\n");

    [GeneratedRegex(@"^namespace .*;\n\n", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^.* // Tests only\.\n", RegexOptions.Multiline)]
    private static partial Regex TestOnlyLine();

    [GeneratedRegex(@"internal static class Program\n\{\n.*\n    \{\n(?<body>(.*\n)*?) +return app;\n    \}\n\}\n")]
    private static partial Regex BuildMethod();

    [GeneratedRegex("^ {8}", RegexOptions.Multiline)]
    private static partial Regex Indentation();
}
