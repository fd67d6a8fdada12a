using Akka.Cluster;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Cluster;

/// <summary>Tests Akka.Cluster membership under simulated network faults, with Akka.NET's default timings.</summary>
[Trait("Clock", "Real")]
public class ClusterTests
{
    private static readonly string[] Names = ["a", "b", "c", "d", "e"];

    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        akka {
          actor.provider = cluster
          remote.dot-netty.tcp.port = 2551
          cluster.seed-nodes = ["akka.tcp://sim@a:2551"]
        }
        """);

    private static readonly TimeSpan ConvergenceTimeout = TimeSpan.FromMinutes(3);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Partition_that_heals_in_time_leaves_membership_unchanged(ulong seed)
    {
        var world = Formed(seed);

        var links = world.Network.Across(["a", "b"], ["c", "d", "e"]).Partition();
        world.RunUntil(() => ClusterOf(world, "e").State.Unreachable.Count == 2, TimeSpan.FromSeconds(15));
        links.Heal();

        world.RunUntil(() => Agree(world, Names), ConvergenceTimeout);
        world.RunFor(TimeSpan.FromMinutes(1));
        Assert.True(Agree(world, Names));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Briefly_paused_node_becomes_reachable_again(ulong seed)
    {
        var world = Formed(seed);

        world["d"].Pause();
        world.RunFor(TimeSpan.FromSeconds(12));
        world["d"].Resume();

        world.RunUntil(() => Agree(world, Names), ConvergenceTimeout);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Crashed_node_rejoins_as_a_new_incarnation(ulong seed)
    {
        var world = Formed(seed);
        var uid = ClusterOf(world, "d").SelfUniqueAddress.Uid;

        world["d"].Crash();
        world.RunFor(TimeSpan.FromSeconds(3));
        world["d"].Restart();

        world.RunUntil(() => Agree(world, Names), ConvergenceTimeout);
        Assert.NotEqual(uid, ClusterOf(world, "d").SelfUniqueAddress.Uid);
    }

    [Fact]
    public void Same_seed_gives_the_same_run()
    {
        Assert.Null(SimulationTrace.FirstDifference(RunPartitioned().Trace, RunPartitioned().Trace));

        static SimulatedWorld RunPartitioned()
        {
            var world = Formed(7, keepsText: true);
            world.Network.Across(["a", "b"], ["c", "d", "e"]).Partition();
            world.RunFor(TimeSpan.FromSeconds(20));
            return world;
        }
    }

    [Fact]
    public void Nodes_that_leave_are_removed_in_the_same_way_in_each_run()
    {
        Assert.Null(SimulationTrace.FirstDifference(RunLeaving().Trace, RunLeaving().Trace));

        static SimulatedWorld RunLeaving()
        {
            var world = Formed(7, keepsText: true);
            world.RunUntil(world["d"].Leave(), ConvergenceTimeout);
            world.RunUntil(() => Agree(world, "a", "b", "c", "e"), ConvergenceTimeout);
            foreach (var leaving in Names.Except(["d"]).Select(name => world[name].Leave()).ToList())
                world.RunUntil(leaving, ConvergenceTimeout);
            Assert.All(world.Nodes, node => Assert.Equal(NodeState.Down, node.State));
            return world;
        }
    }

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, Soak.Seeds(regular: 2, soak: 5)).Select(seed => (ulong)seed)];

    private static SimulatedWorld Formed(ulong seed, bool keepsText = false)
    {
        var world = new SimulatedWorld(seed, keepsText);
        foreach (var name in Names)
            world.AddNode(name, Settings);
        world.Network.All.Delay(Latency.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(5)));
        foreach (var node in world.Nodes)
            node.Start();
        world.RunUntil(() => Agree(world, Names), ConvergenceTimeout);
        return world;
    }

    private static Akka.Cluster.Cluster ClusterOf(SimulatedWorld world, string node) => Akka.Cluster.Cluster.Get(world[node].System);

    /// <summary>Returns true if each of these nodes sees exactly these nodes as Up and reachable.</summary>
    private static bool Agree(SimulatedWorld world, params string[] nodes) => nodes.All(node =>
    {
        var state = ClusterOf(world, node).State;
        return state.Unreachable.IsEmpty
            && state.Members.All(m => m.Status == MemberStatus.Up)
            && state.Members.Select(m => m.UniqueAddress).SequenceEqual(
                nodes.Select(other => ClusterOf(world, other).SelfUniqueAddress).Order());
    });
}
