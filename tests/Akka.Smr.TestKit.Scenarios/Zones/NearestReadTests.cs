using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests which replica answers the reads of a node in a zone. The leader is a1, which is also the first listed member.</summary>
public sealed class NearestReadTests
{
    [Fact]
    public void Stale_reads_go_to_the_callers_zone_and_linearizable_reads_to_the_leader() => SimulatedWorld.Run(1, world =>
    {
        var group = Start(world, "a1 b1 c1 bp cp");
        var index = group.Write("bp");

        Assert.Equal("b1", Read(group, "bp", ReadConsistency.Local).Replica);
        Assert.Equal("c1", Read(group, "cp", ReadConsistency.Local).Replica);
        Assert.Equal(new Counted(2, "b1"), Read(group, "bp", ReadBound.AtLeast(index)));
        Assert.Equal(new Counted(2, "c1"), Read(group, "cp", ReadBound.NoOlderThan(Seconds(0.001))));
        Assert.Equal("c1", group.Await(group["cp"].Query<Counted>(new GetCount(), new StateAt(index))).Value!.Replica);
        Assert.Equal("a1", Read(group, "bp", ReadConsistency.Linearizable).Replica);
    });

    [Fact]
    public void Local_replica_comes_before_another_in_its_zone() => SimulatedWorld.Run(2, world =>
    {
        var group = Start(world, "a1 b1 b2");

        Assert.Equal("b1", Read(group, "b1", ReadConsistency.Local).Replica);
        Assert.Equal("b2", Read(group, "b2", ReadBound.AtLeast(1)).Replica);
    });

    [Fact]
    public void Events_are_read_in_the_callers_zone_and_elsewhere_while_it_is_down() => SimulatedWorld.Run(3, world =>
    {
        var group = Start(world, "a1 b1 c1 cp");
        Assert.False(CrossesZones());

        world["c1"].Crash();
        Assert.True(CrossesZones());
        var start = world.Now;
        Assert.True(CrossesZones());
        Assert.InRange(world.Now - start, TimeSpan.Zero, 4 * Distance);

        group.Start("c1");
        Eventually(world, () => !CrossesZones());

        bool CrossesZones()
        {
            var before = world.Now;
            Assert.Single(group.Await(group["cp"].ReadEvents(0)));
            return world.Now - before >= 2 * Distance;
        }
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reads_avoid_a_replica_without_power_after_one_timeout_and_return_to_it(bool isBounded) => SimulatedWorld.Run(4, world =>
    {
        var group = Start(world, "a1 b1 c1 cp");
        Assert.Equal("c1", Replica());

        world["c1"].Crash();

        Assert.NotEqual("c1", Replica());
        for (var i = 0; i < 100; i++)
        {
            var start = world.Now;
            Replica();
            Assert.InRange(world.Now - start, TimeSpan.Zero, 4 * Distance);
        }

        group.Start("c1");
        Eventually(world, () => Replica() == "c1");

        string Replica() => (isBounded ? Read(group, "cp", ReadBound.AtLeast(1)) : Read(group, "cp", ReadConsistency.Local)).Replica;
    });

    [Fact]
    public void Second_replica_in_the_zone_takes_over_the_reads() => SimulatedWorld.Run(5, world =>
    {
        var group = Start(world, "a1 b1 b2 bp");
        var first = Read(group, "bp", ReadConsistency.Local).Replica;

        world[first].Kill();

        Assert.Equal(["b1", "b2"], new[] { first, Read(group, "bp", ReadConsistency.Local).Replica }.Order());
    });

    [Fact]
    public void Lagging_replica_answers_only_the_reads_whose_bound_it_meets() => SimulatedWorld.Run(6, world =>
    {
        var group = Start(world, "a1 b1 c1 cp");
        group.ToMembers("c1").Partition();

        for (var count = 2; count < 12; count++)
        {
            Assert.Equal(new Counted(count, "a1"), Read(group, "cp", ReadBound.AtLeast(group.Write("cp"))));
            Assert.Equal(new Counted(count, "a1"), Read(group, "cp", ReadBound.NoOlderThan(Seconds(0.01))));
            Assert.Equal(new Counted(1, "c1"), Read(group, "cp", ReadBound.AtLeast(1)));
            Assert.Equal(new Counted(1, "c1"), Read(group, "cp", ReadConsistency.Local));
        }

        var start = world.Now;
        Read(group, "cp", ReadBound.AtLeast(group.Write("cp")));
        Assert.InRange(world.Now - start, TimeSpan.Zero, 10 * Distance);
        group.ToMembers("c1").Heal();
        Eventually(world, () => Read(group, "cp", ReadBound.AtLeast(group.Write("cp"))).Replica == "c1");
    });

    [Fact]
    public void Witness_gets_no_reads_and_its_node_reads_in_its_zone() => SimulatedWorld.Run(7, world =>
    {
        var group = Start(world, "a1 a2 b1 b2 bw");
        Eventually(world, () => Read(group, "bw", ReadConsistency.Local).Replica[0] == 'b');

        for (var i = 0; i < 20; i++)
        {
            var start = world.Now;
            Assert.Equal('b', Read(group, "bw", ReadConsistency.Local).Replica[0]);
            Assert.InRange(world.Now - start, TimeSpan.Zero, Distance / 2);
            world.RunFor(Seconds(0.1));
        }
    });

    [Theory]
    [InlineData("a1 b1 cw cp", "")]
    [InlineData("a1 b1 c1 cp", "akka.smr { zone = \"\", group.leader-zone = \"\" }")]
    public void Zone_with_only_a_witness_or_a_member_that_reports_no_zone_reads_elsewhere(string nodes, string ofC1) =>
        SimulatedWorld.Run(8, world =>
        {
            var group = Start(world, nodes, node => node == "c1" ? ofC1 : "");

            for (var i = 0; i < 10; i++)
            {
                var start = world.Now;
                Assert.Equal(new Counted(1, "a1"), Read(group, "cp", ReadConsistency.Local));
                Assert.InRange(world.Now - start, TimeSpan.Zero, 3 * Distance);
                world.RunFor(Seconds(1));
            }
        });

    [Fact]
    public void Removed_replica_that_keeps_running_loses_the_reads() => SimulatedWorld.Run(9, world =>
    {
        var group = Start(world, "a1 b1 c1 cp");
        Assert.Equal("c1", Read(group, "cp", ReadConsistency.Local).Replica);

        Assert.True(group.Await(group["a1"].RemoveMember("c1")).IsDone);
        group.Write("a1");

        Eventually(world, () => Read(group, "cp", ReadConsistency.Local).Count == 2);
    });

    private static ZoneWorld Start(SimulatedWorld world, string nodes, Func<string, string>? ofNode = null)
    {
        var group = new ZoneWorld(world, nodes, "", ofNode);
        group.TransferTo("a1");
        group.Write("a1");
        world.RunFor(Seconds(1));

        // A proxy that started with the group learns the zones with its first reads.
        foreach (var proxy in nodes.Split(' ').Where(static node => node[^1] == 'p'))
            Read(group, proxy, ReadConsistency.Local);
        world.RunFor(Seconds(1));
        return group;
    }

    private static void Eventually(SimulatedWorld world, Func<bool> condition)
    {
        for (var end = world.Now + Seconds(30); !condition(); world.RunFor(Seconds(0.5)))
            Assert.True(world.Now < end, "The reads did not move.");
    }

    private static Counted Read(ZoneWorld group, string node, ReadConsistency level) =>
        ValueOf(group.Await(group[node].Query<Counted>(new GetCount(), level)));

    private static Counted Read(ZoneWorld group, string node, ReadBound bound) =>
        ValueOf(group.Await(group[node].Query<Counted>(new GetCount(), bound)));

    private static Counted ValueOf(SmrResult<Counted> result)
    {
        Assert.True(result.IsDone, result.Detail);
        return result.Value!;
    }
}
