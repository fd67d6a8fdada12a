using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs the Orders example as users do: nodes are processes that are killed, join and leave, and shards split and merge.</summary>
[Trait("Category", "Slow")]
public sealed class OrdersTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Totals_match_acknowledged_orders_while_nodes_are_killed_join_and_leave()
    {
        var lines = await ExampleProgram.Run("Orders", ports: 4, "1000");

        Assert.Equal(5, lines.Count(line => line.Contains("the books match", StringComparison.Ordinal)));
    }
}
