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
        region.Until(static plan => plan.Groups[1] is { KeptOn: ["n1"], IsMoving: false }, Long);
        Assert.Contains("lacks its entries from index", region.StatusOf(1, "n1").Fault, StringComparison.Ordinal);

        var shard = Smr.Get(world["n3"].System).Client("orders.1");
        Assert.True(world.RunUntil(shard.DiscardSupersededReplica("akka.tcp://sim@n1:2552", discardLostCommands: true), Long).Value);
        region.Until(static plan => plan.Groups[1].Members.Contains("n1"), Long);

        List<string> ShardData() =>
            [.. world["n1"].Disk.PersistenceIds.Where(static id => id.Contains("orders.1", StringComparison.Ordinal))];
    });

    [Fact]
    public void Other_nodes_take_the_replicas_that_the_node_refuses_and_one_call_discards_them_all() => SimulatedWorld.Run(2, world =>
    {
        var region = LoseCommandsOfAllShards(world);
        region.Start("n1");
        region.Until(static plan => plan.Shards.Any(static shard => shard.Joining == "n1"), Long);

        region.Start("n2", wiped: true);

        var repaired = region.Until(
            static plan => !plan.IsMoving && plan.Shards.All(static shard => shard is { Members.Count: 2, KeptOn: ["n1"] }), Long);
        Assert.All(repaired.Shards, shard => Assert.Contains(
            "RegionClient.DiscardSupersededReplicas with n1", region.StatusOf(shard.Number, "n1").Fault, StringComparison.Ordinal));
        var move = world.RunUntil(region.Operator("n3").Move(1, "n2", "n1"), Long);
        Assert.Contains("keeps a superseded replica", move.Detail, StringComparison.Ordinal);
        Assert.Superset(new HashSet<int> { 1, 2, 3, 4 }, Discard(world, region, "n1").Value!.ToHashSet());
        region.Until(static plan => plan.Groups.All(static group => group is { Members.Count: 3, KeptOn: [] }), Long);
        Assert.Empty(Discard(world, region, "n1").Value!);
    });

    [Fact]
    public void Call_also_discards_the_replicas_that_the_node_has_not_started() => SimulatedWorld.Run(3, world =>
    {
        var region = LoseCommandsOfAllShards(world);
        region.RunAdmin(static client => client.PauseRebalancing());
        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(region.HasReplica(1, "n1"));
        Assert.Throws<ArgumentException>(() => { _ = region.Operator("n3").DiscardSupersededReplicas("n1", discardLostCommands: false); });
        Assert.Equal(SmrRejection.InvalidChange, Discard(world, region, "n9").Rejection);
        Assert.Equal(SmrRejection.Unavailable, Discard(world, region, "n2").Rejection);
        Assert.Empty(Discard(world, region, "n3").Value!);

        Assert.Superset(new HashSet<int> { 1, 2, 3, 4 }, Discard(world, region, "n1").Value!.ToHashSet());

        Assert.All(region.RunAdmin(static client => client.Plan()).Groups, static group => Assert.Empty(group.KeptOn));
        region.RunAdmin(static client => client.ResumeRebalancing());
        region.Until(static plan => plan.Groups.All(static group => group.Members.Contains("n1")), Long);
    });

    private static SmrResult<IReadOnlyList<int>> Discard(SimulatedWorld world, SimulatedRegion region, string node) =>
        world.RunUntil(region.Operator("n3").DiscardSupersededReplicas(node, discardLostCommands: true), Long);

    private static SimulatedRegion LoseCommandsOfAllShards(SimulatedWorld world)
    {
        var region = Filled(world, "shards = 4, replace-after = 1 h, moves-at-once = 2");
        region.Kill("n3");
        Assert.All(Ids, id => region.Ask<int>(id, new Add(2)));
        LoseAllButN3(region);
        Recover(world, region, "n3");
        region.RunAdmin(static client => client.ResumeAfterRestore());
        return region;
    }
}
