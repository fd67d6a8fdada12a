using Akka.Actor;
using Akka.Smr.Storage.Slots;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests a rollout of a release that diverges. The nodes a1 to a5 have the good release, and b1 and b2 the broken one.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class BrokenReleaseTests
{
    private const string Diverged = "has diverged in this process";

    [Fact]
    public void Diverged_nodes_stay_unready_as_spares_and_the_undo_ends() => SimulatedWorld.Run(1, world =>
    {
        var cluster = WithDivergedHolder(world).Add("b2");

        // The new node is never ready: it waits beside the failed one, and then diverges too.
        for (var end = world.Now + TimeSpan.FromSeconds(45); world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(500)))
        {
            Assert.Contains(Diverged, ObstacleOf(cluster, "b1"), StringComparison.Ordinal);
            Assert.NotNull(ObstacleOf(cluster, "b2"));
        }

        Assert.Contains(Diverged, ObstacleOf(cluster, "b2"), StringComparison.Ordinal);

        // Kubernetes stops one of them at once, and the other when the good node is ready.
        world.RunUntil(world["b1"].Leave(), Long);
        AwaitReady(world, cluster.Add("a4"), "a4");
        world.RunUntil(world["b2"].Leave(), Long);
        cluster.AwaitMembers("a1", "a2", "a4").Write("a4").AssertHasAllWrites("a4");
    });

    [Fact]
    public void Diverged_spare_leaves_a_slot_to_an_older_spare() => SimulatedWorld.Run(2, world =>
    {
        var cluster = NewWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Add("a4").Add("a5").Add("b1");
        world.RunUntil(world["a3"].Leave(), Long);
        Diverge(world, cluster);

        // Both good spares first wait for the newest node, so either may win.
        world.RunUntil(() => (cluster.MemberOn("a4") ?? cluster.MemberOn("a5")) is not null, Long);
        var (successor, spare) = cluster.MemberOn("a5") is null ? ("a4", "a5") : ("a5", "a4");
        cluster.AwaitMembers(successor);
        world.RunFor(SlotExpiry.Timeout);

        world.RunUntil(world[successor].Leave(), Long);

        world.RunUntil(() => (cluster.MemberOn(spare) ?? cluster.MemberOn("b1")) is not null, Long);
        Assert.Null(cluster.MemberOn("b1"));
        Assert.Contains(Diverged, ObstacleOf(cluster, "b1"), StringComparison.Ordinal);
    });

    [Fact]
    public void Operators_repair_makes_a_diverged_node_ready() => SimulatedWorld.Run(3, world =>
    {
        var cluster = WithDivergedHolder(world);
        var member = new GroupMember(cluster.MemberOn("b1")!, SimulatedGroup.AddressOf("b1"), "");

        Assert.True(cluster.Await(cluster["a1"].Client(Group).ReplaceDivergedState(member)).IsDone);

        Assert.Null(ObstacleOf(cluster, "b1"));
    });

    private static SlotWorld NewWorld(SimulatedWorld world) => new(world, hasRegion: false)
    {
        StateMachineOn = static node => node[0] == 'b' ? Props.Create<WrongNumberList>() : Props.Create<NumberList>(),
    };

    /// <summary>Replaces a3 with b1, which is ready as a spare, and diverges in the slot.</summary>
    private static SlotWorld WithDivergedHolder(SimulatedWorld world)
    {
        var cluster = NewWorld(world).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Add("b1");
        AwaitReady(world, cluster, "b1");
        world.RunUntil(world["a3"].Leave(), Long);
        Diverge(world, cluster);
        return cluster;
    }

    private static void Diverge(SimulatedWorld world, SlotWorld cluster)
    {
        cluster.AwaitMembers("b1");
        Assert.True(cluster.Await(cluster["a1"].Client(Group).TransferLeadership(cluster.MemberOn("a1")!)).IsDone);
        cluster.Write("a1");
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(ReplicaFault.Diverged, cluster.ReplicaOn("b1").FaultKind);
    }

    private static string? ObstacleOf(SlotWorld cluster, string node) => cluster.Await(cluster[node].FindRolloutObstacle());

    private static void AwaitReady(SimulatedWorld world, SlotWorld cluster, string node)
    {
        for (var end = world.Now + Long; ObstacleOf(cluster, node) is { } obstacle; world.RunFor(TimeSpan.FromMilliseconds(500)))
            Assert.True(world.Now < end, obstacle);
    }
}
