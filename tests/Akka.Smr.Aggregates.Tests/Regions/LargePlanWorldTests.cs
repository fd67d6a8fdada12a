using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Extensibility;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests a plan that is too large for one reply. The reply size limit is lowered for these tests.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class LargePlanWorldTests
{
    private const string Small = "group.max-command-bytes = 2 KiB";
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public void Large_plan_reaches_nodes_and_proxies() => SimulatedWorld.Run(1, world =>
    {
        var region = StartRegion(world, Small);
        region.StartProxy("n4");

        Assert.Equal((1, 2), (region.Ask<int>("a", new Add(1), "n1"), region.Ask<int>("a", new Add(2), "n4")));
    });

    [Fact]
    public void Region_is_backed_up_and_recovered_although_its_lists_of_slices_exceed_the_limit() => SimulatedWorld.Run(1, world =>
    {
        var region = RecoverySteps.Filled(world, "group { max-command-bytes = 1 KiB, max-pending-bytes = 1 KiB }");
        world.RunUntil(region.Operator("n1").Backup(Stream.Null), Long);
        RecoverySteps.LoseAllButN3(region);

        RecoverySteps.Recover(world, region, "n3");

        Assert.All(RecoverySteps.Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
    });

    [Fact]
    public void Admin_commands_return_the_large_plan_and_data_of_moved_members_is_erased() => SimulatedWorld.Run(2, world =>
    {
        var region = StartRegion(world, Small);
        Assert.True(Done(world, region.Operator("n2").PauseRebalancing()).IsHeld);
        region.Start("n4");
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Contains("smr:orders.1:n1", world["n1"].Disk.PersistenceIds);

        Assert.Equal("n4", Done(world, region.Operator("n2").Move(1, "n1", "n4")).Groups[1].Joining);

        world.RunUntil(() => !world["n1"].Disk.PersistenceIds.Contains("smr:orders.1:n1"), Long);
        Assert.All(Done(world, region.Operator("n4").Plan()).Nodes, node => Assert.True(node.HeardAt > TimeSpan.Zero));
    });

    [Fact]
    public void Region_whose_plan_outgrew_the_reply_limit_recovers_from_a_restart() => SimulatedWorld.Run(3, world =>
    {
        var region = StartRegion(world, "group.max-command-bytes = 3 KiB");
        Assert.Equal(1, region.Ask<int>("a", new Add(1)));
        Assert.True(FitsOneReply(world));
        for (var shard = 1; FitsOneReply(world); shard++)
        {
            Done(world, region.Operator("n1").Split(shard));
            region.Until(plan => !plan.IsMoving, Long);
        }

        region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(2, region.Ask<int>("a", new Add(2)));
    });

    [Fact]
    public void Admin_command_that_fails_with_a_long_message_is_reported_as_failed() => SimulatedWorld.Run(4, world =>
    {
        var region = StartRegion(world, "group.max-command-bytes = 512 B");

        var answer = world.RunUntil(region.Operator("n1").Move(1, new string('x', 300), "n2"), Long);

        Assert.Equal(SmrOutcome.Failed, answer.Outcome);
        Assert.StartsWith("A member can't move from xxx", answer.Detail, StringComparison.Ordinal);
    });

    private static SimulatedRegion StartRegion(SimulatedWorld world, string more)
    {
        var region = new SimulatedRegion(world, nodes: 4, more);
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        world.RunFor(TimeSpan.FromSeconds(10));
        return region;
    }

    private static bool FitsOneReply(SimulatedWorld world)
    {
        var system = world["n1"].System;
        var plan = Done(world, Smr.Get(system).Client("orders.0").Query<RegionPlan>(new ShowPlan()));
        return EntityMessages.Encode(system.Serialization, plan).Length <= 3 << 10;
    }

    private static RegionPlan Done(SimulatedWorld world, Task<SmrResult<RegionPlan>> call)
    {
        var answer = world.RunUntil(call, Long);
        Assert.True(answer.IsDone, answer.Detail);
        return answer.Value!;
    }
}
