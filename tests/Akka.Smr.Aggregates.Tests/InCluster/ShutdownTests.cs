using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests that the singletons of a stopping node can call groups and regions until they have stopped.</summary>
[Trait("Category", "Slow")]
public sealed class ShutdownTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Singleton_is_served_while_its_node_or_the_whole_cluster_leaves(int leaving) => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world).Add(Nodes).Use("n1");
        var stopping = StartSingleton(world);

        var left = Nodes[..leaving].Select(node => world[node].Leave()).ToList();

        CallAndStop(world, cluster, stopping);
        left.ForEach(task => world.RunUntil(task, Long));
    });

    [Fact]
    public void Singleton_of_a_downed_node_is_served_and_the_final_snapshot_has_its_commands() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world, size: 1).Add("n1").Use("n1");
        var stopping = StartSingleton(world);

        cluster.ClusterOf("n1").Down(cluster.ClusterOf("n1").SelfAddress);
        world.RunUntil(() => stopping.Count > 0, Long);
        var left = world["n1"].Leave();

        var index = CallAndStop(world, cluster, stopping);
        world.RunUntil(left, Long);
        world["n1"].Start();
        cluster.StartGroups("n1");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.InRange(cluster.Await(cluster["n1"].Status(Group)).SnapshotIndex, index, long.MaxValue);
    });

    /// <summary>Starts a singleton on n1. It adds itself to the returned list when it is told to stop.</summary>
    private static List<IActorRef> StartSingleton(SimulatedWorld world)
    {
        List<IActorRef> stopping = [];
        var system = world["n1"].System;
        var settings = ClusterSingletonManagerSettings.Create(system).WithRole("n1");
        system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new SlowSingleton(stopping)), "stop", settings), "billing");
        world.RunFor(TimeSpan.FromSeconds(2));
        return stopping;
    }

    /// <summary>Makes the last calls of the singleton. Returns the index of its command.</summary>
    private static long CallAndStop(SimulatedWorld world, ClusterWorld cluster, List<IActorRef> stopping)
    {
        world.RunUntil(() => stopping.Count > 0, Long);
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(NodeState.Running, world["n1"].State);
        var last = cluster.Increase("n1");
        Assert.Equal((null, 2), (last.Detail, last.Value));
        Assert.True(cluster.Transact("n1").IsDone);
        stopping[0].Tell(PoisonPill.Instance);
        return last.Index;
    }

    private sealed class SlowSingleton(List<IActorRef> stopping) : UntypedActor
    {
        protected override void OnReceive(object message) => stopping.Add(Self);
    }
}
