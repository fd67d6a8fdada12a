using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests a node that has stored the bootstrap of a shard, is replaced before another member learns of it, and returns.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class LostFounderTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    [Fact]
    public void Returning_founder_drops_its_unused_bootstrap_and_becomes_a_member_again() => SimulatedWorld.Run(10, world =>
    {
        var founder = "";
        using var region = new FollowingRegion(world, "shards = 1, beacon-interval = 1 s, away-after = 3 s", starting =>
        {
            starting.Start(Nodes);
            world.RunUntil(() => Nodes.Any(HasShard), Long);
            founder = Nodes.Single(HasShard);
            world.Network.Around(founder).Partition();
            world.RunFor(TimeSpan.FromMilliseconds(500));
            Assert.Equal([founder], Nodes.Where(HasShard));
            world[founder].Kill();
            starting.Down(founder);
            starting.Until(plan => plan.Find(founder)!.IsLost);
            starting.Add("n4").AwaitMembers([.. Nodes.Except([founder]), "n4"]);
        });

        world.Network.All.Heal();
        region.Restart(founder);
        region.Until(plan => plan.Find(founder) is { IsLost: false });
        world.RunUntil(world["n4"].Leave(), Long);

        region.AwaitMembers(Nodes);
        region.Verify(isOrderly: false);

        // The other replica is that of the coordinator group.
        bool HasShard(string node) => LocalReplicas.Of(world[node].System).All.Count(static one => one.State == PartState.Data) == 2;
    });
}
