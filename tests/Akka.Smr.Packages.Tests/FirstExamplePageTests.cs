using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>Compares the pages that show the first example with its source.</summary>
[Trait("Category", "Quick")]
public sealed class FirstExamplePageTests
{
    internal static string Example => Read("examples/FirstActor/Program.cs");

    [Fact]
    public void Getting_started_shows_the_whole_program() =>
        Assert.Contains($"```csharp\n{Example}```", Read("docs/getting-started.md"), StringComparison.Ordinal);

    [Theory]
    [InlineData("README.md")]
    [InlineData("src/Akka.Smr/README.md")]
    [InlineData("docs/guides/state-machines.md")]
    public void Page_shows_the_actor_of_the_program(string page)
    {
        var actor = Example[Example.IndexOf("public sealed record", StringComparison.Ordinal)..];
        Assert.Contains($"```csharp\n{actor}```", Read(page), StringComparison.Ordinal);
    }

    private static string Read(string page) => File.ReadAllText(Repository.PathOf(page));
}
