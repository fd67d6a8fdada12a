using Akka.Actor;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.WaitQueues;

/// <summary>Tests what happens to a node's locks and registrations when it shuts down, gracefully or not.</summary>
public sealed class EndingTests(CoordinationNodes nodes) : IClassFixture<CoordinationNodes>
{
    private static readonly ServiceInstance Shop = new() { Service = "shop", Id = "a", Address = "a:80" };

    [Fact]
    public async Task A_node_that_leaves_takes_its_services_off_first()
    {
        await nodes.Outside.Services.Register(Shop);
        Assert.Single((await nodes[0].Services.Find("shop")).Instances);
        await CoordinatedShutdown.Get(nodes.System(CoordinationNodes.Members))
            .Run(CoordinatedShutdown.ClusterLeavingReason.Instance).WaitAsync(CoordinationNodes.Patience);
        Assert.Empty((await nodes[0].Services.Find("shop")).Instances);
        nodes.Restart(CoordinationNodes.Members);
    }

    /// <summary>Some applications terminate their actor system first and dispose of their resources afterwards.</summary>
    [Fact]
    public async Task Nobody_waits_for_ever_when_the_actor_system_has_ended()
    {
        var held = await nodes.Outside.Lock("x").Acquire();
        var waiting = nodes.Outside.Lock("x").Acquire();
        var shop = await nodes.Outside.Services.Register(Shop);
        await nodes.Kill(CoordinationNodes.Members);

        await Assert.ThrowsAsync<SmrUnknownOutcomeException>(() => waiting.WaitAsync(CoordinationNodes.Patience));
        Assert.False(held.IsHeld);
        await held.DisposeAsync().AsTask().WaitAsync(CoordinationNodes.Patience);
        await shop.DisposeAsync().AsTask().WaitAsync(CoordinationNodes.Patience);
        nodes.Restart(CoordinationNodes.Members);
    }
}
