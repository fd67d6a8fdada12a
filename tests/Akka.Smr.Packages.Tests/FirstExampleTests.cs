using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>The README's first example, as a new user tries it: outside the checkout, from the packages.</summary>
[Collection("Packages")]
public sealed class FirstExampleTests(Feed feed)
{
    /// <summary>What a user may add to it. The build is to say what is wrong with it.</summary>
    private const string Hasty = """
        using Akka.Smr.StateMachines;

        public sealed class Hasty : StateMachineActor
        {
            public Hasty() => Command<Deposit>(_ => DateTime.UtcNow.Hour > 12);
        }
        """;

    [Fact]
    public async Task Example_built_from_the_packages_keeps_working_after_a_node_leaves()
    {
        var folder = feed.NewFolder("Bank");
        await Cli.Run(folder, "new", "console");
        await Cli.Run(folder, "add", "package", "Akka.Smr", "--version", feed.Version);
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), FirstExamplePageTests.Example);
        await File.WriteAllTextAsync(Path.Combine(folder, "Hasty.cs"), Hasty);

        var said = await Cli.Run(folder, "run");

        Assert.Equal(
            ["Balance { Value = 10 }", "Balance { Value = 15 }", "Balance { Value = 15 }"],
            said.Split('\n').Where(line => line.StartsWith("Balance", StringComparison.Ordinal)));
        Assert.DoesNotContain("unreachable remote address", said, StringComparison.Ordinal);
        Assert.Matches(@"Hasty\.cs.* warning SMR0001", said);
    }
}
