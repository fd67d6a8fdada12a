using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Checks that every node answers point-in-time queries.</summary>
[Collection(TestCollections.Systems)]
public sealed class PastStateTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Historical_query_returns_the_same_state_on_every_node()
    {
        await using var nodes = await TestNodes.Start("remote");
        nodes.ExtraNode.StartProxy();
        var sums = new List<SmrResult<Sum>>();
        for (var i = 0; i < 5; i++)
            sums.Add(await nodes.All[i % 4].Client.Execute<Sum>(new Add(i)));
        foreach (var node in nodes.All)
        {
            foreach (var sum in sums)
            {
                var seen = await node.Client.Query<Sum>(new GetSum(), new StateAt(sum.Index));
                Assert.Equal((sum.Value, sum.Index), (seen.Value, seen.Index));
            }
        }

        var now = await nodes.ExtraNode.Client.Query<Sum>(new GetSum(), new StateAt(DateTimeOffset.UtcNow));
        Assert.Equal(new Sum(10), now.Value);
        Assert.Equal(SmrRejection.StateTooOld, (await nodes.All[0].Client.Query<Sum>(new GetSum(), new StateAt(1_000_000))).Rejection);
        Assert.Equal(SmrRejection.NotHandled, (await nodes.All[0].Client.Query<Sum>(new Add(1), new StateAt(1))).Rejection);
    }
}
