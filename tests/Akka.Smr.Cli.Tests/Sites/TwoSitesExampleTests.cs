using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Sites;

/// <summary>Runs the TwoSites example as users do: its six nodes and the tool are processes.</summary>
[Collection(TestCollections.Processes)]
[Trait("Category", "Slow")]
public sealed class TwoSitesExampleTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Bank_loses_a_site_promotes_the_other_and_fails_back_with_the_commands_of_the_runbooks()
    {
        ExampleProgram.Install("src", "Akka.Smr.Cli");
        var text = string.Join('\n', await ExampleProgram.Run("TwoSites", ports: 12, "50"));
        output.WriteLine(text);

        foreach (var heading in new[] { "The primary site is lost", "Fail back" })
        {
            var printed = text.Split("\n## ").Single(part => part.StartsWith(heading, StringComparison.Ordinal)).Split('\n');
            Assert.Equal(
                Runbook.CommandsIn(Runbook.SectionOf("site-runbooks.md", heading)),
                printed.Where(static line => line.StartsWith("$ ", StringComparison.Ordinal)).Select(static line => line[2..].Trim()));
        }

        Assert.Contains("Audit at west: the total is 20000", text, StringComparison.Ordinal);
        Assert.Matches(@"All [1-9]\d* transfers that were acknowledged before the cut are there", text);
        Assert.Contains("Audit at east: the total is 20000", text, StringComparison.Ordinal);
        Assert.Contains("The fail-back has lost nothing.", text, StringComparison.Ordinal);
    }
}
