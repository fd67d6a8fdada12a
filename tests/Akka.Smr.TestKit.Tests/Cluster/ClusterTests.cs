using Akka.Cluster;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Cluster;

/// <summary>Tests Akka.Cluster membership under simulated network faults, with Akka.NET's default timings.</summary>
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

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_partition_that_heals_in_time_leaves_all_as_it_was(ulong seed)
    {
        var world = Formed(seed);

        var links = world.Network.Across(["a", "b"], ["c", "d", "e"]).Partition();
        world.RunUntil(() => ClusterOf(world, "e").State.Unreachable.Count == 2, TimeSpan.FromSeconds(15));
        links.Heal();

        world.RunUntil(() => Agree(world, Names), Patience);
        world.RunFor(TimeSpan.FromMinutes(1));
        Assert.True(Agree(world, Names));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void One_that_slept_a_little_is_reachable_again(ulong seed)
    {
        var world = Formed(seed);

        world["d"].Pause();
        world.RunFor(TimeSpan.FromSeconds(12));
        world["d"].Resume();

        world.RunUntil(() => Agree(world, Names), Patience);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void One_that_crashed_comes_back_as_a_new_incarnation(ulong seed)
    {
        var world = Formed(seed);
        var uid = ClusterOf(world, "d").SelfUniqueAddress.Uid;

        world["d"].Crash();
        world.RunFor(TimeSpan.FromSeconds(3));
        world["d"].Restart();

        world.RunUntil(() => Agree(world, Names), Patience);
        Assert.NotEqual(uid, ClusterOf(world, "d").SelfUniqueAddress.Uid);
    }

    [Fact]
    public void A_run_is_decided_by_its_seed()
    {
        Assert.Null(SimulationTrace.FirstDifference(Troubled().Trace, Troubled().Trace));

        static SimulatedWorld Troubled()
        {
            var world = Formed(7, keepsText: true);
            world.Network.Across(["a", "b"], ["c", "d", "e"]).Partition();
            world.RunFor(TimeSpan.FromSeconds(20));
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
        world.RunUntil(() => Agree(world, Names), Patience);
        return world;
    }

    private static Akka.Cluster.Cluster ClusterOf(SimulatedWorld world, string node) => Akka.Cluster.Cluster.Get(world[node].System);

    /// <summary>Returns true if each of these nodes sees exactly these nodes as Up and reachable.</summary>
    private static bool Agree(SimulatedWorld world, params string[] nodes) => nodes.All(node =>
    {
        var state = ClusterOf(world, node).State;
        return state.Unreachable.IsEmpty
            && state.Members.All(m => m.Status == MemberStatus.Up)
            && state.Members.Select(m => m.UniqueAddress).SequenceEqual(nodes.Select(other => ClusterOf(world, other).SelfUniqueAddress).Order());
    });
}
