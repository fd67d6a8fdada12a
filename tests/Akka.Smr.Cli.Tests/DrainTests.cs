using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests the drain of a node that has stopped.</summary>
[Trait("Category", "Slow")]
public sealed class DrainTests
{
    [Theory]
    [InlineData(1, "have no majority: orders.")]
    [InlineData(3, "no other node can take its replicas")]
    public async Task Drain_of_a_stopped_node_that_cannot_finish_fails(int replicas, string words)
    {
        await using var cluster = new DepotCluster($"akka.smr.regions.orders {{ shards = 3, replicas = {replicas}, away-after = 10 m }}");
        for (var node = 1; node <= 3; node++)
            await cluster.StartHost(node);
        var smr = cluster.Through(1);
        await smr.Json("status --wait");
        await cluster.StopHost(3);

        var drain = await Polling.Until(
            "the node is marked",
            () => smr.Run("region drain orders n3"),
            static run => run.Code is not (ExitCode.Unavailable or ExitCode.Unknown));

        drain.Expect(ExitCode.Unhealthy, words);
    }
}
