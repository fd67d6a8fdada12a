using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Whole nodes in virtual time: one joins, one dies, one leaves for good, while clients write. Each aggregate has one history.</summary>
public sealed class RegionWorldTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    /// <summary>More seeds by the environment: as many as it says, from the first one that it says.</summary>
    public static TheoryData<ulong> Seeds
    {
        get
        {
            var first = ulong.Parse(Environment.GetEnvironmentVariable("SMR_REGION_FROM") ?? "1");
            var count = int.Parse(Environment.GetEnvironmentVariable("SMR_REGION_SEEDS") ?? "3");
            var seeds = new TheoryData<ulong>();
            for (var number = 0; number < count; number++)
                seeds.Add(first + (ulong)number);
            return seeds;
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Each_aggregate_has_one_history_whatever_nodes_do(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = new SimulatedRegion(world, nodes: 5);
        foreach (var node in new[] { "n1", "n2", "n3" })
            region.Start(node);
        Writer[] writers = [.. Enumerable.Range(1, 4).Select(number => new Writer(world, region, $"order-{number}"))];
        foreach (var writer in writers)
            writer.Send();
        region.Until(plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(5));

        region.HasTroubles = true;
        region.Start("n4");
        region.Until(plan => !plan.IsMoving && plan.Groups.Any(group => group.Members.Contains("n4")), Long);

        // One is lost for good. Until it is replaced, the others must stay.
        region.HasTroubles = false;
        region.EndTrouble();
        world.RunFor(TimeSpan.FromSeconds(5));
        region.Kill("n2");
        region.Until(plan => !plan.IsMoving && plan.Find("n2") is null, Long);

        region.HasTroubles = true;
        region.Start("n5");
        region.Order(region => region.Dismiss("n1"));
        var plan = region.Until(plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Contains("n1")), Long);
        Assert.All(plan.Groups, group => Assert.Equal(["n3", "n4", "n5"], group.Members.Order()));
        region.HasTroubles = false;
        region.EndTrouble();
        region.Kill("n1");
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(writers, writer => writer.Judge());
    });

    [Fact]
    public void A_node_that_has_lost_its_disk_becomes_a_member_anew() => SimulatedWorld.Run(7, world =>
    {
        var region = new SimulatedRegion(world, nodes: 3);
        foreach (var node in region.Nodes)
            region.Start(node);
        Writer[] writers = [new Writer(world, region, "order-1"), new Writer(world, region, "order-2")];
        foreach (var writer in writers)
            writer.Send();
        region.Until(plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(5));

        region.Kill("n2");
        region.Start("n2", wiped: true);
        region.Until(plan => plan.IsMoving, Long);
        region.Until(plan => !plan.IsMoving && plan.Groups.All(group => group.Members.Count == 3 && group.HasMoved), Long);

        // Now it counts: without it nobody could go on when another one is lost.
        region.Kill("n1");
        var before = writers[0].Written;
        world.RunUntil(() => writers[0].Written > before + 5, Long);
        Assert.All(writers, writer => writer.Judge());
    });
}
