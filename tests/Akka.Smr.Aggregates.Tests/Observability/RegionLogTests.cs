using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Observability;

/// <summary>Tests the log of a region, with simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RegionLogTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Fact]
    public void Loss_of_a_node_and_then_of_the_majority_is_summarized_over_the_shards() => Run(3, 18, (world, region, log) =>
    {
        region.Kill("n3");
        world.RunFor(TimeSpan.FromSeconds(8));

        // The six shards that n3 led get one of two new leaders.
        Assert.InRange(log.Of("n1", @"InfoLevel .*Region orders, .*: n[12] is the leader\.$").Count, 1, 4);
        Assert.Empty(log.Of("n1", @"Group orders\.[1-9]"));

        region.Kill("n2");
        world.RunFor(TimeSpan.FromSeconds(12));
        Assert.InRange(log.Of("n1", @"WarningLevel .*Region orders, \d+ shards \(.*\): n1 has no leader").Count, 1, 3);
        Assert.Empty(log.Of("n1", @"Group orders\.[1-9]"));
    });

    [Fact]
    public void Pause_move_split_and_merge_are_one_line_each_without_warnings() => Run(4, 2, (world, region, _) =>
    {
        region.Until(static plan => plan.Nodes.Count == 4 && !plan.IsMoving, Long);
        world.RunFor(TimeSpan.FromSeconds(20));
        var log = new NodeLogs(world);
        region.RunAdmin(static client => client.PauseRebalancing());
        var members = region.Until(static plan => !plan.IsMoving, Long).Groups[1].Members;
        var (from, to) = (members[^1], region.Nodes.Except(members).Single());

        Complete(client => client.Move(1, from, to));
        Complete(static client => client.Split(2));
        Complete(static client => client.Merge(3, 2));

        Assert.Single(log.Of("n1", "Region orders: rebalancing is paused"));
        Assert.Single(log.Of("n1", $"Region orders, shard 1: the replica on {from} has moved to {to}"));
        Assert.Single(log.Of("n1", "Region orders: shard 2 was split: 256 slices have moved to shard 3"));
        Assert.Single(log.Of("n1", "Region orders: shard 3 was merged into shard 2"));
        Assert.Empty(region.Nodes.SelectMany(node => log.Of(node, "WarningLevel|ErrorLevel")));

        void Complete(Func<RegionClient, Task<SmrResult<Aggregates.Placement.RegionPlan>>> change)
        {
            region.RunAdmin(change);
            region.Until(static plan => !plan.IsMoving, Long);
            world.RunFor(TimeSpan.FromSeconds(4));
        }
    });

    [Theory]
    [InlineData("shard 3", 3)]
    [InlineData("5 shards (1-3, 7, 9)", 1, 2, 3, 7, 9)]
    [InlineData("13 shards (1, 3, 5, 7, 9, 11, 13, 15, 17, 19, 21, 23, ...)", 1, 3, 5, 7, 9, 11, 13, 15, 17, 19, 21, 23, 25)]
    public void Shards_are_listed_as_a_bounded_number_of_ranges(string expected, params int[] shards) =>
        Assert.Equal(expected, RegionLog.Describe(shards));

    private static void Run(int nodes, int shards, Action<SimulatedWorld, SimulatedRegion, NodeLogs> test) => SimulatedWorld.Run(
        1,
        world =>
        {
            var region = new SimulatedRegion(world, nodes, $"shards = {shards}", "akka.loglevel = INFO").StartAll();
            world.RunFor(TimeSpan.FromSeconds(3));
            test(world, region, new NodeLogs(world));
        },
        keepsText: true);
}
