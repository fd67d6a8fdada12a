using Xunit;

namespace Akka.Smr.Persistence.Tests.Examples;

/// <summary>Runs the Wallets example as users do: nodes are processes that are killed, partitioned and restarted.</summary>
[Trait("Category", "Slow")]
public sealed class WalletsTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Sums_are_exact_through_a_kill_a_partition_a_second_writer_and_a_rolling_update()
    {
        var lines = await ExampleProgram.Run("Wallets", ports: 4);

        var output = string.Join('\n', lines);
        Assert.Equal(5, lines.Count(line => line.Contains("the sums match", StringComparison.Ordinal)));
        Assert.Matches(@"0 of the [1-9]\d* wallets on other nodes stopped", output);
        Assert.Contains(nameof(WriterFencedException), output);
        Assert.Contains("0 writes or recoveries failed", output);
    }
}
