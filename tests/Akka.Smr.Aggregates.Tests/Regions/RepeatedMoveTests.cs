using Akka.Actor;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A step of a replica move runs after the joining node has become the leader. Its effect lists only the other members.</summary>
[Trait("Category", "Slow")]
public sealed class RepeatedMoveTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Step_of_a_move_finds_the_leader_on_the_joining_node(bool isGivenUp) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, nodes: 3, "shards = 1").StartAll();
        var leader = region.Nodes.Single(node => region.StatusOf(1, node).Role == "Leader");
        var others = region.Nodes.Except([leader]).Select(SimulatedGroup.AddressOf).ToList();
        object effect = isGivenUp
            ? new RemoveReplica(1, leader, others)
            : new AddReplica(1, leader, SimulatedGroup.AddressOf(leader), others);
        var (system, replies) = (world["n1"].System, new List<object>());

        // A removal transfers leadership first, and its attempt can fail during that election.
        for (var attempt = 1; attempt <= 2 && replies is [] or [Status.Failure]; attempt++)
        {
            system.ActorOf(ReplicaMoveExecutor.Props(RegionExtension.Of(system).GroupsOf("orders")))
                .Tell(new EffectCall(effect, "key", attempt), system.ActorOf(Props.Create(() => new Recorder(replies))));
            world.RunUntil(() => replies.Count == attempt, TimeSpan.FromMinutes(1));
            world.RunFor(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal<object>(isGivenUp ? new ReplicaRemoved(1, leader) : new ReplicaAdded(1, leader), replies[^1]);
    });

    private sealed class Recorder(List<object> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.Add(message);
    }
}
