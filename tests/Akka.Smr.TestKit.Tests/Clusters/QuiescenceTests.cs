using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests idle groups on simulated nodes. They quiesce, but still detect the loss of their leader.</summary>
public sealed class QuiescenceTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);
    private static readonly string[] Members = ["n1", "n2", "n3"];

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

    [Theory]
    [InlineData("auto", true)]
    [InlineData("0 s", false)]
    public void New_group_quiesces_before_its_first_request_unless_that_is_disabled(string sleepAfter, bool isAsleep) =>
        SimulatedWorld.Run(1, world =>
        {
            var group = Start(world, $"akka.smr.group.raft.sleep-after = {sleepAfter}");

            world.RunFor(TimeSpan.FromSeconds(3));

            Assert.All(group.Members, member => Assert.Equal(isAsleep, StatusOf(world, member).IsAsleep));
            Assert.All(group.Members, member => Assert.Equal(FeatureLevels.Newest, StatusOf(world, member).FeatureLevel));
            Assert.Equal(new Takings(3), group.Ask<Takings>("n2", new Sell(3), Soon));
        });

    [Fact]
    public void Quiesced_leader_reports_a_silent_follower_and_steps_down_without_a_majority() => SimulatedWorld.Run(1, world =>
    {
        var group = Bootstrap(world);
        var leader = StatusOf(world, "n1").Leader!;
        var others = group.Members.Except([leader]).ToArray();
        world.Network.Across([others[0]], [leader, others[1]]).Partition();
        world.RunFor(Soon);
        Assert.True(StatusOf(world, leader).IsAsleep);
        Assert.Equal([others[0]], StatusOf(world, leader).UnreachableMembers);

        world.Network.Across([leader], [others[1]]).Partition();
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Null(StatusOf(world, leader).Leader);
    });

    [Fact]
    public void Quiesced_group_keeps_its_leader_during_a_silence_within_its_election_timeout() => SimulatedWorld.Run(1, world =>
    {
        Bootstrap(world, "election-timeout-min = 8 s, election-timeout-max = 16 s");
        var (leader, term) = (StatusOf(world, "n1").Leader!, StatusOf(world, "n1").Term);
        string[] others = [.. Members.Except([leader])];

        world.Network.Across([leader], others).Partition();
        world.RunFor(TimeSpan.FromSeconds(7));

        Assert.All(others, other => Assert.Equal((true, term), (StatusOf(world, other).IsAsleep, StatusOf(world, other).Term)));
    });

    [Fact]
    public void Quiesced_group_with_a_short_election_timeout_replaces_a_silent_leader_as_soon() => SimulatedWorld.Run(1, world =>
    {
        Bootstrap(world, "heartbeat-interval = 50 ms, election-timeout-min = 300 ms, election-timeout-max = 600 ms");
        var leader = StatusOf(world, "n1").Leader!;
        string[] others = [.. Members.Except([leader])];

        world.Network.Across([leader], others).Partition();
        world.RunFor(TimeSpan.FromMilliseconds(700));

        Assert.All(others, other => Assert.Contains(StatusOf(world, other).Leader, others));
    });

    [Fact]
    public void Coalescing_of_heartbeats_causes_no_election_with_the_shortest_timeouts() => SimulatedWorld.Run(1, world =>
    {
        var group = Start(world, """
            akka.smr.pulse-interval = 330 ms
            akka.smr.group.raft { heartbeat-interval = 10 ms, election-timeout-min = 30 ms, election-timeout-max = 200 ms }
            """);
        group.Ask<Takings>("n1", new Sell(3), Soon);
        var term = StatusOf(world, "n1").Term;

        world.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal(term, StatusOf(world, "n1").Term);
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

    private static SimulatedGroup Start(SimulatedWorld world, Config config)
    {
        var group = new SimulatedGroup(world, "till", Props.Create<Till>(), Members, config);
        group.Start();
        return group;
    }

    private static SimulatedGroup Bootstrap(SimulatedWorld world, string raft = "")
    {
        var group = Start(world, $"akka.smr.group.raft {{ sleep-after = 2 s, {raft} }}");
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
