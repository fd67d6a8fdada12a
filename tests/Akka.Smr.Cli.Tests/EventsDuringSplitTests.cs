using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests the list of a region's events while slices move to a new shard.</summary>
[Trait("Category", "Slow")]
public sealed class EventsDuringSplitTests
{
    private const int Aggregates = 64;

    [Fact]
    [Trait("Category", "Long")]
    public async Task List_includes_the_events_that_the_target_of_a_running_split_has_published()
    {
        // Small commands and large aggregates make a split take many steps.
        await using var cluster = new DepotCluster("akka.smr.regions.orders.group.max-command-bytes = 4 KiB") { InitialMembers = 1 };
        await cluster.StartHost(1);
        var smr = cluster.Through(1);
        await smr.Json("status --wait");
        await Parallel.ForAsync(0, Aggregates, async (id, _) => await cluster.Execute(1, $"orders/ballast{id}/fill/400000"));
        var target = (await smr.Json("region split orders 1")).Items("handovers").Single().Number("to");

        await Polling.Until(
            "about a third of the slices have moved",
            () => smr.Run("status orders --json"),
            run => run.Json.Items("shards").Exists(shard => shard.Number("number") == target && shard.Number("commit") > 1000));
        await Task.WhenAll(Enumerable.Range(0, Aggregates).Select(id => cluster.Execute(1, $"orders/order{id}/add/{id}")));

        var listed = await Polling.Until("the list", () => smr.Run("events orders --json"), static run => run.Code == ExitCode.Success);
        var numbers = listed.Lines.Select(static line => (int?)JsonNode.Parse(line)!["event"]!["Number"]).OfType<int>();
        Assert.Equal(Enumerable.Range(0, Aggregates), numbers.Order());
    }
}
