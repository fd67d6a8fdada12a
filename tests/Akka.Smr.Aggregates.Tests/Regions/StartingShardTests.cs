using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Calls a shard on a restarted node, after the shard's proxy has started there and before its only replica has.</summary>
[Trait("Clock", "Virtual")]
public sealed class StartingShardTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public void Status_reaches_the_replica_that_starts_during_the_call() =>
        SimulatedWorld.Run(1, static world => Assert.Equal("n1", world.RunUntil(StartingShard(world).Status(), Long).Node));

    [Fact]
    public void Change_reaches_the_replica_that_starts_during_the_call() => SimulatedWorld.Run(2, static world =>
    {
        var result = world.RunUntil(StartingShard(world).ResumeAfterRestore(), Long);

        Assert.True(result.IsDone, result.Detail);
    });

    private static SmrClient StartingShard(SimulatedWorld world)
    {
        var region = new SimulatedRegion(world, 1, "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1").StartAll();
        var plan = region.RunAdmin(static client => client.Plan());
        region.RestartAll();
        var shard = RegionExtension.Of(world["n1"].System).GroupsOf("orders").ClientOf(1, plan);
        Assert.False(region.HasReplica(1, "n1"));
        return shard;
    }
}
