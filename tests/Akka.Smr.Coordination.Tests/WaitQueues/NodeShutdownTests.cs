using Akka.Actor;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.WaitQueues;

/// <summary>Tests what happens to a node's locks and registrations when it shuts down, gracefully or not.</summary>
public sealed class NodeShutdownTests(CoordinationNodes nodes) : IClassFixture<CoordinationNodes>
{
    private static readonly ServiceInstance Shop = new() { Service = "shop", Id = "a", Address = "a:80" };

    [Fact]
    public async Task Leaving_node_deregisters_its_services()
    {
        await nodes.ClientNode.Services.Register(Shop);
        Assert.Single((await nodes[0].Services.Find("shop")).Instances);
        await CoordinatedShutdown.Get(nodes.System(CoordinationNodes.Members))
            .Run(CoordinatedShutdown.ClusterLeavingReason.Instance).WaitAsync(CoordinationNodes.WaitTimeout);
        Assert.Empty((await nodes[0].Services.Find("shop")).Instances);
        nodes.Restart(CoordinationNodes.Members);
    }

    /// <summary>Some applications terminate their actor system first and dispose of their resources afterwards.</summary>
    [Fact]
    public async Task Waiters_and_DisposeAsync_complete_after_the_actor_system_terminates()
    {
        var held = await nodes.ClientNode.Lock("x").Acquire();
        var waiting = nodes.ClientNode.Lock("x").Acquire();
        var shop = await nodes.ClientNode.Services.Register(Shop);
        await nodes.Kill(CoordinationNodes.Members);

        await Assert.ThrowsAsync<SmrUnknownOutcomeException>(() => waiting.WaitAsync(CoordinationNodes.WaitTimeout));
        Assert.False(held.IsHeld);
        await held.DisposeAsync().AsTask().WaitAsync(CoordinationNodes.WaitTimeout);
        await shop.DisposeAsync().AsTask().WaitAsync(CoordinationNodes.WaitTimeout);
        nodes.Restart(CoordinationNodes.Members);
    }
}
