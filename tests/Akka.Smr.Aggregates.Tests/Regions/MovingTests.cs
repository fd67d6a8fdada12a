using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Aggregates keep their state while nodes join and fail.</summary>
[Trait("Category", "Slow")]
public sealed class MovingTests
{
    [Fact]
    public async Task A_node_that_joins_takes_its_share_and_one_that_died_is_replaced()
    {
        await using var nodes = new RegionNodes(initialNodes: 3, later: 1).StartInitialNodes();
        var written = 0;
        await Tell("n1");
        nodes.Start("n4");

        var plan = await nodes.Until("n1", plan => !plan.IsMoving && plan.Groups.Count(group => group.Members.Contains("n4")) >= 3);
        Assert.All(plan.Groups, group => Assert.Equal(3, group.Members.Count));
        await Tell("n4");

        await nodes.Kill("n2");
        await Tell("n3");
        plan = await nodes.Until("n3", plan => !plan.IsMoving && plan.Nodes.Count == 3);
        Assert.All(plan.Groups, group => Assert.Equal(["n1", "n3", "n4"], group.Members.Order()));
        await Tell("n1");

        async Task Tell(string node)
        {
            written++;
            for (var i = 0; i < 12; i++)
                Assert.Equal(written, await nodes.Ask<int>(node, $"order-{i}", new Add(written)));
            for (var i = 0; i < 12; i++)
                Assert.Equal(Enumerable.Range(1, written), (await nodes.Ask<History>(node, $"order-{i}", new GetHistory())).Numbers);
        }
    }
}
