using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>n3 starts from an old copy of its volume, and continues with n2, which lags. Then n1 returns with the lost command.</summary>
[Hazard(101)]
[Trait("Category", "Slow")]
public sealed class OldVolumeRegionTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(3);

    [Fact]
    public void Replica_that_has_stopped_with_two_histories_is_not_moved_away_until_its_node_is_wiped() => SimulatedWorld.Run(1, world =>
    {
        var region = Fork(world);
        region.Start("n1");
        world.RunFor(Settling);

        region.RunAdmin(static client => client.Move(1, "n1", "n4"));
        region.Until(static plan => plan.Find(1)!.Members.Contains("n4"), Long);
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Contains("n1", region.RunAdmin(static client => client.Plan()).Find(1)!.Members);
        Assert.Equal(ReplicaFault.TwoHistories, region.StatusOf(1, "n1").FaultKind);
        region.Start("n1", wiped: true);
        region.Until(static plan => !plan.Find(1)!.Members.Contains("n1"), Long);
    });

    [Fact]
    public void Replica_that_was_replaced_while_its_node_was_down_is_not_erased() => SimulatedWorld.Run(2, world =>
    {
        var region = Fork(world);
        region.RunAdmin(static client => client.Move(1, "n1", "n4"));
        region.Until(static plan => !plan.Find(1)!.Members.Contains("n1"), Long);
        var stored = ShardData();
        Assert.NotEmpty(stored);

        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.False(region.HasReplica(1, "n1"));
        Assert.Equal(stored, ShardData());

        List<string> ShardData() =>
            [.. world["n1"].Disk.PersistenceIds.Where(static id => id.Contains("orders.1", StringComparison.Ordinal))];
    });

    [Fact]
    public void Replica_with_two_histories_keeps_its_data_after_a_recovery_without_it() => SimulatedWorld.Run(1, world =>
    {
        var region = Fork(world);
        region.Start("n1");
        world.RunFor(Settling);
        Assert.Equal(ReplicaFault.TwoHistories, region.StatusOf(1, "n1").FaultKind);
        for (var number = 4; number < 24; number++)
            region.Ask<int>("a", new Add(number));
        Array.ForEach(["n1", "n2"], region.Kill);
        RecoverySteps.Recover(world, region, "n3");
        region.RunAdmin(static client => client.ResumeAfterRestore());
        region.RunAdmin(static client => client.ResumeRebalancing());

        // A stopped replica asks no member, so it learns of the successor only if it starts before the recovery's last step.
        region.Start("n1");
        region.Until(static plan => plan.Find(1)!.Joining == "n1", Long);
        var successor = world.RunUntil(ReplicaOn("n3").Ask<BootstrapHello>(new GetIdentity("orders.1")), Long).Group;
        ReplicaOn("n1").Tell(new GroupExists("orders.1", successor, LogIndex.Zero));
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(ReplicaFault.Superseded, region.StatusOf(1, "n1").FaultKind);
        Assert.DoesNotContain("n1", region.RunAdmin(static client => client.Plan()).Find(1)!.Members);

        ActorSelection ReplicaOn(string node) => world[node].System.ActorSelection($"/system/{GroupPaths.Replica("orders.1")}");
    });

    /// <summary>Returns the region with n1 down, with n4 as a spare node, and with its automatic moves paused.</summary>
    private static SimulatedRegion Fork(SimulatedWorld world)
    {
        var region = new SimulatedRegion(world, 4, "shards = 1");
        Array.ForEach(["n1", "n2", "n3"], node => region.Start(node));
        region.Until(static plan => plan.IsFounded, Long);
        region.RunAdmin(static client => client.PauseRebalancing());
        region.Ask<int>("a", new Add(1));
        world.RunFor(Settling);
        var image = new DiskImage(world["n3"]);
        region.Kill("n2");
        region.Ask<int>("a", new Add(2));
        world.RunFor(Settling);
        Array.ForEach(["n1", "n3"], region.Kill);
        world.RunFor(Settling);

        image.Restore();
        Array.ForEach(["n2", "n3", "n4"], node => region.Start(node));
        region.Until(static plan => plan.Find("n4") is not null, Long);
        Assert.Equal(2, region.Ask<int>("a", new Add(3)));
        return region;
    }
}
