using Akka.Smr.Model.Health;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Zones;

/// <summary>Tests the layout of two sites with data, a and b, and a witness at a third, as the manual describes it.</summary>
public sealed class WitnessSiteTests
{
    [Theory]
    [InlineData("a1 b1 cw", 'a')]
    [InlineData("a1 b1 cw", 'b')]
    [InlineData("a1 b1 cw", 'c')]
    [InlineData("a1 a2 b1 b2 cw", 'a')]
    [InlineData("a1 a2 b1 b2 cw", 'b')]
    public void Loss_of_any_site_loses_no_write_and_needs_no_operator(string nodes, char lost) => SimulatedWorld.Run(1, world =>
    {
        var group = Start(world, nodes);
        var survivor = lost == 'a' ? "b1" : "a1";
        var site = nodes.Split(' ').Where(node => node[0] == lost).ToList();
        for (var i = 0; i < 5; i++)
            group.Write("a1");

        site.ForEach(node => world[node].Crash());
        world.RunFor(Seconds(5));

        Assert.Equal(6, group.Await(group[survivor].Execute<int>(new Increment())).Value);
        site.ForEach(node => group.Start(node));
        group.AwaitLeaderIn('a', seconds: 30);
        Assert.Equal(7, group.Await(group["a1"].Execute<int>(new Increment())).Value);
    });

    [Theory]
    [InlineData("a1 b1 cw")]
    [InlineData("a1 a2 b1 b2 cw")]
    public void Write_waits_for_the_other_data_site_even_if_the_witness_is_closer(string nodes) => SimulatedWorld.Run(2, world =>
    {
        var group = Start(world, nodes);
        world.Network.Around("cw").Delay(Latency.None);

        // The first commands also open a session and check that all members can run them.
        for (var i = 0; i < 3; i++)
            group.Write(group.Leader);
        world.RunFor(Seconds(1));
        var start = world.Now;

        group.Write(group.Leader);

        Assert.InRange(world.Now - start, 2 * Distance, 3 * Distance);
    });

    [Theory]
    [InlineData("a1 b1 cw")]
    [InlineData("a1 a2 b1 b2 cw")]
    public void Site_that_missed_writes_cannot_take_over_with_the_witness(string nodes) => SimulatedWorld.Run(3, world =>
    {
        var group = Start(world, nodes);
        var sites = nodes.Split(' ').ToLookup(static node => node[0]);
        sites['b'].ToList().ForEach(node => world[node].Crash());
        world.RunFor(Seconds(2));
        group.Write("a1");

        sites['a'].ToList().ForEach(node => world[node].Crash());
        sites['b'].ToList().ForEach(node => group.Start(node));

        group.AssertLeaderStays(20);
        Assert.False(group.Await(group["b1"].Execute<int>(new Increment())).IsDone);
        var statuses = sites['b'].Append("cw").Select(node => group.Await(group[node].Status())).ToList();
        Assert.Contains("Restart a", HealthRules.Judge(new(statuses[0].Members, statuses)).Advice, StringComparison.Ordinal);
        sites['a'].ToList().ForEach(node => group.Start(node));
        world.RunFor(Seconds(5));
        Assert.Equal(1, group.Await(group["b1"].Query<Counted>(new GetCount())).Value!.Count);
    });

    [Fact]
    public void Cut_between_the_data_sites_leaves_the_leaders_site_writable() => SimulatedWorld.Run(4, world =>
    {
        var group = Start(world, "a1 b1 cw");

        world.Network.Between("a1", "b1").Partition();

        group.AssertLeaderStays(10);
        group.Write("a1");
        Assert.False(group.Await(group["b1"].Execute<int>(new Increment())).IsDone);
    });

    private static ZoneWorld Start(SimulatedWorld world, string nodes)
    {
        var group = new ZoneWorld(world, nodes, "leader-zone = a");
        group.AwaitLeaderIn('a');
        world.RunFor(Seconds(1));
        return group;
    }
}
