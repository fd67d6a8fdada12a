using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests that the slots stay in one Akka cluster of two on a database, and that no takeover waits for that.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class TwoClustersTests
{
    private const string OtherCluster = "Another Akka cluster uses this database";

    private static readonly string[] Holders = ["a1", "a2", "a3"];
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    [Fact]
    public void Second_cluster_takes_no_slot_while_all_nodes_of_the_first_are_replaced() => SimulatedWorld.Run(1, world =>
    {
        var first = new SlotWorld(world).Add(Holders).AwaitMembers(Holders).Write("a1");
        var second = new SlotWorld(world).Add("other");

        // Each slot is vacant until the next node is up.
        for (var next = 1; next <= 3; next++)
        {
            world.RunUntil(world[$"a{next}"].Leave(), Long);
            world.RunFor(4 * Moment);
            Assert.False(HasClaimed(second, "other"));
            first.Add($"b{next}").AwaitMembers($"b{next}").Write($"b{next}");
        }

        var obstacle = second.Await(second["other"].FindRolloutObstacle());
        Assert.Contains(OtherCluster, obstacle, StringComparison.Ordinal);
        Assert.Contains(SimulatedGroup.AddressOf("b2"), obstacle, StringComparison.Ordinal);
        Assert.Contains(OtherCluster, second.StatusOf("other", Region).Move, StringComparison.Ordinal);
        Assert.Null(first.StatusOf("b1").Move);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_slot_goes_to_a_spare_of_its_own_cluster(bool crashes) => SimulatedWorld.Run(2, world =>
    {
        var first = new SlotWorld(world, size: 1, hasRegion: false).Add("a1").AwaitMembers("a1").Write("a1").Add("spare");
        var second = new SlotWorld(world, size: 1, hasRegion: false).Add("other");
        world.RunFor(5 * Moment);

        // The other cluster finds the vacant slot first.
        world["spare"].Disk.ReadLatency = Latency.Between(0.2 * Moment, 0.25 * Moment);
        if (crashes)
            world["a1"].Kill();
        else
            world.RunUntil(world["a1"].Leave(), Long);
        world.RunUntil(() => HasClaimed(first, "spare") || HasClaimed(second, "other"), Long);

        Assert.False(HasClaimed(second, "other"));
    });

    [Fact]
    public void Second_cluster_takes_over_at_once_when_the_first_has_stopped() => SimulatedWorld.Run(3, world =>
    {
        string[] waiting = ["b1", "b2", "b3"];
        var first = new SlotWorld(world, hasRegion: false).Add(Holders).AwaitMembers(Holders).Write("a1").Add("spare");
        var second = new SlotWorld(world, hasRegion: false).Add(waiting);
        world.RunFor(3 * Moment);

        world.RunUntil(Task.WhenAll(Holders.Append("spare").Select(node => world[node].Leave())), Long);
        world.RunFor(2 * Moment);

        Assert.All(waiting, node => Assert.True(HasClaimed(second, node)));
        second.Written.AddRange(first.Written);
        second.AwaitMembers(waiting).Write("b1").AssertHasAllWrites("b2");
        Assert.Null(second.StatusOf("b1").Move);
    });

    [Fact]
    public void New_cluster_takes_released_slots_before_that_of_a_crashed_node_has_expired() => SimulatedWorld.Run(4, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false).Add(Holders).AwaitMembers(Holders).Write("a1");
        world.RunUntil(Task.WhenAll(world["a1"].Leave(), world["a2"].Leave()), Long);
        world["a3"].Kill();

        cluster.Add("b1", "b2");
        world.RunUntil(() => HasClaimed(cluster, "b1") && HasClaimed(cluster, "b2"), Long);

        Assert.True(HasClaimed(cluster, "a3", seenBy: "b1"));
        cluster.AwaitMembers("b1", "b2").AssertHasAllWrites("b1");
    });

    /// <summary>The test downs the nodes as the split-brain resolver would, which cannot run in virtual time.</summary>
    [Fact]
    public void Majority_takes_the_slots_of_the_side_that_it_has_downed() => SimulatedWorld.Run(5, world =>
    {
        string[] minority = ["a1", "a2"];
        string[] majority = ["a3", "b1", "b2"];
        var cluster = new SlotWorld(world, hasRegion: false).Add("a1");
        world.RunUntil(() => HasClaimed(cluster, "a1"), Long);
        cluster.Add("a2").Add("a3").AwaitMembers(Holders).Write("a1").Add("b1", "b2");
        world.Network.Across(minority, majority).Partition();
        world.RunUntil(() => cluster.ClusterOf("a3").State.Unreachable.Count == minority.Length, Long);
        foreach (var node in minority)
            cluster.ClusterOf("a3").Down(cluster.ClusterOf(node).SelfAddress);

        // The other node of the minority is slow to decide. It still renews the first slot, and lists only itself.
        cluster.ClusterOf("a2").Down(cluster.ClusterOf("a2").SelfAddress);
        world.RunUntil(() => majority.All(node => cluster.ClusterOf(node).State.Members.Count == majority.Length), Long);
        world.RunUntil(world["a2"].Leave(), Long);
        world.RunFor(2 * Moment);

        Assert.True(HasClaimed(cluster, "b1") || HasClaimed(cluster, "b2"));
        world["a1"].Kill();
        cluster.AwaitMembers(majority).Write("b1").AssertHasAllWrites("b2");
    });

    /// <summary>The database refuses a claim that has missed another. If both are stored, the cluster with the higher slot yields.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Clusters_that_start_at_once_do_not_stay_divided(bool isStored) => SimulatedWorld.Run(6, world =>
    {
        var former = NewCluster().Add("a1", "a2").AwaitMembers("a1", "a2").Write("a1");
        world.RunUntil(Task.WhenAll(world["a1"].Leave(), world["a2"].Leave()), Long);
        var late = NewCluster();
        var early = NewCluster();

        // One claim or its renewals are held back, so that the other cluster's survey shows no holder.
        var disk = late.Define("late", $"akka.smr.node-name = {Group}-2").Disk;
        late.Start("late");
        world.RunUntil(() => isStored ? HasClaimed(late, "late") : disk.IsWriting, Long);
        disk.Stall();
        early.Define("early", $"akka.smr.node-name = {Group}-1");
        early.Start("early");
        world.RunUntil(() => HasClaimed(early, "early"), Long);
        disk.Resume();
        world.RunFor(Moment);
        Assert.Equal(isStored, HasClaimed(late, "late"));

        world.RunUntil(() => !HasClaimed(late, "late"), Long);
        early.Written.AddRange(former.Written);
        early.Add("next").AwaitMembers("early", "next").AssertHasAllWrites("next");
        Assert.Contains(OtherCluster, late.StatusOf("late").Move, StringComparison.Ordinal);

        SlotWorld NewCluster() => new(world, size: 2, hasRegion: false);
    });

    private static bool HasClaimed(SlotWorld cluster, string node, string? seenBy = null) =>
        cluster.StatusOf(seenBy ?? node).Slots.Any(slot => slot.Holder == SimulatedGroup.AddressOf(node));
}
