using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs the Transfers example as users do: its nodes are processes that are killed.</summary>
[Trait("Category", "Slow")]
public sealed class TransfersExampleTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_consistent_read_shows_the_same_total_while_nodes_are_killed()
    {
        var lines = await ExampleProgram.Run("Transfers", ports: 3, "200");

        Assert.Equal(3, lines.Count(line => Regex.IsMatch(line, @"killed .* reads showed a total of 20000\. The accounts match")));
        Assert.Contains(lines, line => line.Contains("The total is 20000 at transfer", StringComparison.Ordinal));
    }
}
