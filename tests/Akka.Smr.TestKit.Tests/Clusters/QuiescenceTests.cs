using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests idle groups on simulated nodes. They quiesce, but still detect the loss of their leader.</summary>
public sealed class QuiescenceTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);
    private static readonly Config Sleepy = ConfigurationFactory.ParseString("akka.smr.group.raft.sleep-after = 2 s");

    [Fact]
    public void Idle_group_quiesces_and_wakes_on_a_request() => SimulatedWorld.Run(1, world =>
    {
        var group = Bootstrap(world);
        var term = StatusOf(world, "n1").Term;
        world.RunFor(TimeSpan.FromMinutes(5));
        Assert.All(group.Members, member => Assert.Equal((true, term), (StatusOf(world, member).IsAsleep, StatusOf(world, member).Term)));

        foreach (var member in group.Members)
        {
            Assert.IsType<Takings>(group.Ask<Takings>(member, new Sell(1), Soon));
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.All(group.Members, other => Assert.True(StatusOf(world, other).IsAsleep));
        }

        Assert.Equal((new Takings(6), term), (group.Ask<Takings>("n2", new GetTakings(), Soon), StatusOf(world, "n1").Term));
    });

    [Fact]
    public void Group_quiesces_although_a_round_trip_exceeds_the_heartbeat_interval() => SimulatedWorld.Run(1, world =>
    {
        var group = Bootstrap(world);
        var leader = StatusOf(world, "n1").Leader!;
        world.Network.Across([leader], [.. group.Members.Except([leader])]).Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        group.Ask<Takings>(leader, new Sell(1), Soon);

        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.All(group.Members, member => Assert.True(StatusOf(world, member).IsAsleep));
    });

    [Fact]
    public void Partitioned_leader_of_a_quiesced_group_is_replaced_without_a_request() => SimulatedWorld.Run(2, world =>
    {
        var group = Bootstrap(world);
        var leader = StatusOf(world, "n1").Leader!;
        var others = group.Members.Except([leader]).ToArray();
        world.Network.Across([leader], others).Partition();

        world.RunFor(TimeSpan.FromSeconds(6));

        Assert.All(others, other => Assert.Contains(StatusOf(world, other).Leader, others));
    });

    [Fact]
    public void Leader_replica_stopped_on_a_live_node_is_replaced_without_a_request() => SimulatedWorld.Run(3, world =>
    {
        var group = Bootstrap(world);
        var leader = StatusOf(world, "n1").Leader!;
        var others = group.Members.Except([leader]).ToArray();
        world[leader].System.Stop(ReplicaOn(world, leader));

        world.RunFor(Soon);

        Assert.All(others, other => Assert.Contains(StatusOf(world, other).Leader, others));
    });

    [Fact]
    public void Group_that_quiesces_often_loses_nothing_under_random_faults() => SimulatedCluster.Run<Till>(
        Soak.Seeds(regular: 3, soak: 10),
        cluster =>
        {
            for (var i = 0; i < 5; i++)
            {
                cluster.StartNemesis();
                cluster.StartClients(3, chance => chance.Next(3) == 0 ? new GetTakings() : new Sell(chance.Next(100)));
                cluster.RunFor(TimeSpan.FromSeconds(2));
                cluster.StopClients();
                cluster.StopNemesis();
                cluster.RunFor(TimeSpan.FromSeconds(4));
            }
        },
        new SimulatedClusterSettings
        {
            Config = ConfigurationFactory.ParseString("akka.smr.group.raft.sleep-after = 100 ms").WithFallback("akka.loglevel = ERROR")
        });

    private static SimulatedGroup Bootstrap(SimulatedWorld world)
    {
        var group = new SimulatedGroup(world, "till", Props.Create<Till>(), ["n1", "n2", "n3"], Sleepy);
        group.Start();
        group.Ask<Takings>("n1", new Sell(3), Soon);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.All(group.Members, member => Assert.True(StatusOf(world, member).IsAsleep));
        return group;
    }

    private static IActorRef ReplicaOn(SimulatedWorld world, string node) =>
        ((ExtendedActorSystem)world[node].System).Provider.ResolveActorRef("akka://sim/system/smr-replica-till");

    private static GroupStatus StatusOf(SimulatedWorld world, string node) =>
        world.RunUntil(ReplicaOn(world, node).Ask<StatusReport>(GetStatus.Instance), Soon).Status;
}
