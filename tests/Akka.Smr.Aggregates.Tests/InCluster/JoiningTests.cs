using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Aggregates.Tests.InCluster.Slots;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests the liveness and the reports of nodes that do not come up in the Akka cluster, or that it has removed.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class JoiningTests
{
    private const string OutlivesDowning = "akka.cluster.run-coordinated-shutdown-when-down = off";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    [Theory]
    [InlineData("auto", true)]
    [InlineData("0 s", false)]
    public void Node_forms_no_cluster_and_can_join_late(string setting, bool isReported) => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false);
        cluster.Define("old").Start();
        cluster.ClusterOf("old").Join(cluster.ClusterOf("old").SelfAddress);
        cluster.Define("late", $$"""
            akka.smr.form-cluster-after = {{setting}}
            akka.smr.groups.{{Group}} { follow-cluster = off, bootstrap-expect = 0 }
            akka.smr.groups.{{Group}}.members = ["n={{SimulatedGroup.AddressOf("late")}}"]
            """).Start();
        cluster["late"].Start(Group, Props.Create<NumberList>());

        world.RunFor(Patience);

        cluster.Write("late");
        Assert.Empty(cluster.ClusterOf("late").State.Members);
        Assert.Equal(isReported, cluster["late"].Outages.JoinProblem?.Contains("form-cluster-after", StringComparison.Ordinal) == true);
        Assert.False(cluster["late"].Outages.JudgeLiveness().NeedsRestart);
        cluster.ClusterOf("late").Join(cluster.ClusterOf("old").SelfAddress);
        world.RunUntil(() => cluster.ClusterOf("old").State.Members.Count == 2 && cluster["late"].Outages.JoinProblem is null, Long);
    });

    [Fact]
    public void Node_whose_contact_is_lost_before_it_gossips_fails_its_liveness() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3");
        cluster.Define("new");
        cluster.Start("new");
        world.RunUntil(() => cluster.ClusterOf("new").SelfMember.Status == MemberStatus.Joining, Long);
        world["a3"].Kill();
        cluster.ClusterOf("a1").Down(Address.Parse(SimulatedGroup.AddressOf("a3")));

        world.RunFor(Patience);

        Assert.Equal(2, cluster.ClusterOf("a1").State.Members.Count);
        Assert.Equal(MemberStatus.Joining, cluster.ClusterOf("new").SelfMember.Status);
        Assert.True(cluster["new"].Outages.JudgeLiveness().NeedsRestart);
        Assert.Contains("do not know it", cluster.Await(cluster["new"].FindRolloutObstacle()), StringComparison.Ordinal);
        Assert.False(cluster["a1"].Outages.JudgeLiveness().NeedsRestart);
    });

    [Fact]
    public void Node_that_waits_for_an_unreachable_member_stays_live() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false) { Settings = "akka.cluster.allow-weakly-up-members = off" };
        cluster.Add("a1", "a2", "a3");
        world["a1"].Kill();
        cluster.Define("new");
        cluster.Start("new");

        world.RunFor(Patience);

        Assert.Equal(MemberStatus.Joining, cluster.ClusterOf("new").SelfMember.Status);
        Assert.Null(cluster["new"].Outages.JudgeLiveness().Reason);
    });

    [Fact]
    public void Downed_node_whose_process_continues_fails_its_liveness() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false) { Settings = OutlivesDowning };
        cluster.Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3");

        cluster.ClusterOf("a1").Down(Address.Parse(SimulatedGroup.AddressOf("a3")));

        world.RunUntil(() => cluster["a3"].Outages.JudgeLiveness().NeedsRestart, Long);
        world.RunFor(Patience);
        Assert.True(cluster["a3"].Outages.JudgeLiveness().NeedsRestart);
        Assert.Contains("was downed", cluster["a3"].Outages.CauseOf(Group), StringComparison.Ordinal);
    });

    [Fact]
    public void Holders_stay_live_and_name_the_cause_while_the_database_is_blocked() => SimulatedWorld.Run(1, world =>
    {
        string[] nodes = ["a1", "a2", "a3"];
        var cluster = new SlotWorld(world, hasRegion: false) { Settings = OutlivesDowning };
        cluster.Add(nodes).AwaitMembers(nodes).Write("a1");

        Array.ForEach(nodes, node => world[node].Disk.Stall());
        world.RunFor(Patience);

        Assert.All(nodes, node => Assert.Contains("database", cluster[node].Outages.CauseOf(Group), StringComparison.Ordinal));
        cluster.ClusterOf("a1").Down(Address.Parse(SimulatedGroup.AddressOf("a3")));
        world.RunUntil(() => cluster.ClusterOf("a3").IsTerminated, Long);
        Assert.All(nodes, node => Assert.False(cluster[node].Outages.JudgeLiveness().NeedsRestart));
        Assert.Contains("until the database is back", cluster["a3"].Outages.JudgeLiveness().Reason, StringComparison.Ordinal);
    });
}
