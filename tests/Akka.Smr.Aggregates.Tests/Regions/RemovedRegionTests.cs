using Akka.Smr.Node;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A rolling update removes a region without a member list from some of eight nodes, and is rolled back.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class RemovedRegionTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);

    [Theory]
    [InlineData("1234", "4321")]
    [InlineData("87654321", "87654321")]
    public void Each_node_that_has_the_region_serves_it_or_is_exempt(string removal, string rollback) => SimulatedWorld.Run(1, world =>
    {
        var region = RejoinWorldTests.InCluster(world, nodes: 8);
        foreach (var node in removal.Select(static number => $"n{number}"))
        {
            Leave(node);
            Smr.Get(region.StartWithoutRegion(node));
            world.RunFor(Pause);
        }

        // These nodes still have the region's settings, so they count as starting for a while.
        world.RunFor(SmrGuardian.StartExpectedWithin);
        AssertReady();
        foreach (var node in rollback.Select(static number => $"n{number}"))
        {
            Leave(node);
            region.Start(node);
            AssertReady();
        }

        Assert.Equal(2, region.Ask<int>("order", new Add(1)));

        void Leave(string node) => world.RunUntil(world[node].Leave(), Long);

        void AssertReady()
        {
            world.RunFor(Pause);
            foreach (var (node, _) in region.Refs)
            {
                var exemption = Smr.Get(world[node].System).Rollout.FindExemption("orders", isRegion: true, CancellationToken.None);
                Assert.True(
                    world.RunUntil(exemption, Long) is not null || world.RunUntil(region.Operator(node).Plan(), Long).IsDone,
                    $"{node} is not ready.");
            }
        }
    });
}
