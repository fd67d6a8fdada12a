using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>n3 is recovered alone, and n1 returns with a command that the recovery has lost.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class ReturningNodeTests
{
    [Fact]
    public void Shard_with_a_lost_command_is_neither_replaced_nor_erased_until_the_operator_names_it() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, replace-after = 1 h, erase-after = 2 s").StartAll();
        region.Ask<int>("a", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(2));
        region.Kill("n3");
        region.Ask<int>("a", new Add(2));
        Array.ForEach(["n1", "n2"], region.Kill);
        region.Start("n3");
        Recover(world, region, "n3");
        region.RunAdmin(static client => client.ResumeAfterRestore());
        region.RunAdmin(static client => client.PauseRebalancing());
        var stored = ShardData();

        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.False(region.HasReplica(1, "n1"));
        Assert.Equal(stored, ShardData());

        region.RunAdmin(static client => client.ResumeRebalancing());
        region.Until(static plan => plan.Groups[1].Joining == "n1", Long);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Contains("lacks its entries from index", region.StatusOf(1, "n1").Fault, StringComparison.Ordinal);

        var shard = Smr.Get(world["n3"].System).Client("orders.1");
        Assert.True(world.RunUntil(shard.DiscardSupersededReplica("akka.tcp://sim@n1:2552", discardLostCommands: true), Long).Value);
        region.Until(static plan => plan.Groups[1].Members.Contains("n1"), Long);

        List<string> ShardData() =>
            [.. world["n1"].Disk.PersistenceIds.Where(static id => id.Contains("orders.1", StringComparison.Ordinal))];
    });
}
