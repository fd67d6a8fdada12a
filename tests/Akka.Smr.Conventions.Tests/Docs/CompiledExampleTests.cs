using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Compares all C# examples of a guide with the files that Akka.Smr.Hosting.Tests compiles and runs.</summary>
public sealed class CompiledExampleTests
{
    [Theory]
    [InlineData("changing-your-application.md", "Recipes", "ReleaseTests Deployed Add Rename Remove Rule State Json")]
    public void Guide_shows_exactly_the_compiled_examples(string guide, string folder, string files) => Assert.Equal(
        files.Split(' ').Select(file => ShownPartOf(Read($"tests/Akka.Smr.Hosting.Tests/Guides/{folder}/{file}.cs"))),
        new MarkdownPage(Read($"docs/guides/{guide}")).CSharpBlocks);

    private static string ShownPartOf(string file) => file.Split("namespace ", 2)[1].Split("\n\n", 2)[1];

    private static string Read(string path) => File.ReadAllText(Repository.PathOf(path)).ReplaceLineEndings("\n");
}
