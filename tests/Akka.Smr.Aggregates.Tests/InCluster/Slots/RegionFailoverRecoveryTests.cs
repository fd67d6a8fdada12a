using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests the recovery of a region whose database has failed over while only one holder kept running.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class RegionFailoverRecoveryTests
{
    // Longer than the interval of the heartbeats.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(6);

    [Fact]
    public void First_recovery_succeeds_when_the_last_heartbeat_comes_from_a_new_holder() => SimulatedWorld.Run(1, world =>
    {
        world.Database.Primary.StandbyLag = TimeSpan.FromSeconds(2);
        var cluster = new SlotWorld(world).Add("a1").Add("a2").Add("a3").AwaitMembers("a1", "a2", "a3").Write("a1");
        world.RunFor(Settling);
        var standby = world.Database.Primary.Copy();
        cluster.Write("a1").Write("a1");
        world.RunFor(Settling);
        End(world, cluster, "a2", "a3");
        world.Database.Promote(standby);
        world.Database.Connect(world["a1"].Disk);
        cluster.Add("b2", "b3");
        world.RunUntil(() => cluster["b2"].HasReplica($"{Region}.0") && cluster["b3"].HasReplica($"{Region}.0"), Long);
        world.RunFor(Settling);
        Assert.Contains("run smr recover", cluster.StatusOf("a1", Region).Failover, StringComparison.Ordinal);

        var region = cluster["a1"].Region(Region);
        var steps = new Steps();
        var plan = cluster.Await(region.InspectSurvivors());
        var recovery = region.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }, steps);
        world.RunUntil(() => steps.Includes("founding the successor"), Long);
        world["b3"].Pause();
        world.RunUntil(() => steps.Includes("waiting for the heartbeats"), Long);
        world.RunFor(Settling);
        Assert.False(steps.Includes("looking for the replicas"));
        world["b3"].Resume();
        cluster.Await(recovery);

        var read = cluster.Await(cluster["b2"].Transaction().Query(Region, "ann", new GetHistory()).Commit());
        Assert.Equal(cluster.Written, read.Reply<History>(0).Numbers);
    });

    private static void End(SimulatedWorld world, SlotWorld cluster, params string[] nodes)
    {
        foreach (var node in nodes)
        {
            world[node].Kill();
            cluster.ClusterOf("a1").Down(Address.Parse(SimulatedGroup.AddressOf(node)));
        }
    }

    private sealed class Steps : IProgress<string>
    {
        private readonly List<string> _reported = [];

        public void Report(string value) => _reported.Add(value);

        public bool Includes(string text) => _reported.Exists(step => step.Contains(text, StringComparison.Ordinal));
    }
}
