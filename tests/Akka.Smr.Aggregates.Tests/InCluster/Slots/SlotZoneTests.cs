using Akka.Smr.Protocol;
using Akka.Smr.Storage.Slots;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests the spread of slots over zones. A node's name starts with its zone.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SlotZoneTests
{
    private static readonly TimeSpan SettlingTime = ZoneRules.SettlingTime(TimeSpan.FromSeconds(1));

    [Fact]
    public void Older_spare_gets_the_slots_that_its_zone_has_lost() => SimulatedWorld.Run(1, world =>
    {
        var cluster = InZones(world, hasRegion: true).Add("a1", "b1", "c1").AwaitMembers("a1", "b1", "c1").Add("c2").Add("a2");
        world.RunFor(TimeSpan.FromSeconds(2));

        world.RunUntil(world["c1"].Leave(), Long);
        world.RunFor(SpareRules.Precedence);

        Assert.Equal(Addresses("a1", "b1", "c2"), Holders(cluster, Group));
        Assert.Equal(Addresses("a1", "b1", "c2"), Holders(cluster, Region));
    });

    [Fact]
    public void Crowded_zone_hands_over_one_slot_once_the_nodes_have_settled_and_no_call_fails() => SimulatedWorld.Run(2, world =>
    {
        var cluster = InZones(world, hasRegion: true).Add("a1", "a2", "b1").AwaitMembers("a1", "a2", "b1");
        var last = cluster.StatusOf("b1").Slots.Last(static slot => slot.Holder != SimulatedGroup.AddressOf("b1"));
        Assert.True(cluster.Await(cluster["b1"].Client(Group).TransferLeadership(last.Member!)).IsDone);

        // Each arrival starts the wait again, as the steps of a rollout do.
        foreach (var node in new[] { "c1", "a3" })
        {
            cluster.Add(node);
            world.RunFor(SettlingTime * 0.7);
            Assert.Equal(Addresses("a1", "a2", "b1"), Holders(cluster, Group));
        }

        // The leader has transferred its leadership before its slot is gone.
        var holder = "a1 a2".Split(' ').Single(node => cluster.MemberOn(node) == last.Member);
        world.RunUntil(() => cluster.MemberOn(holder) is null, Long);
        Assert.NotEqual(last.Member, cluster.ReplicaOn("b1").Leader ?? last.Member);
        for (var calls = 0; calls < 10; calls++)
        {
            cluster.Write(holder);
            world.RunFor(TimeSpan.FromMilliseconds(300));
        }

        Assert.Equal(last.Member, cluster.AwaitMembers("b1", "c1").MemberOn("c1"));
        var holders = (Holders(cluster, Group), Holders(cluster, Region));
        world.RunFor(2 * SettlingTime);
        Assert.Equal(holders.Item1, Holders(cluster, Group));
        Assert.Equal(holders.Item2, Holders(cluster, Region));
        cluster.AssertHasAllWrites("c1");
    });

    [Theory]
    [InlineData("other version")]
    [InlineData("failed spare")]
    [InlineData("stalled spare")]
    public void No_slot_is_handed_over_during_a_rollout_or_a_fault(string trouble) => SimulatedWorld.Run(3, world =>
    {
        var cluster = InZones(world, hasRegion: false).Add("a1", "a2", "b1").AwaitMembers("a1", "a2", "b1");
        cluster.Define("c1", SettingsOf("c1") + (trouble == "other version" ? "\nakka.cluster.app-version = \"99.0.0\"" : ""));
        cluster.Start("c1");
        if (trouble == "failed spare")
            FailedReplicas.Of(world["c1"].System).OnDiverged(new GroupSettings { Name = Group, FollowCluster = true });
        if (trouble == "stalled spare")
            world["c1"].Disk.Stall();

        for (var end = world.Now + (2 * SettlingTime); world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(200)))
            Assert.All("a1 a2 b1".Split(' '), node => Assert.NotNull(cluster.MemberOn(node)));
    });

    private static SlotWorld InZones(SimulatedWorld world, bool hasRegion) => new(world, hasRegion: hasRegion) { SettingsOn = SettingsOf };

    private static string SettingsOf(string node) => $"akka.smr {{ zone = {node[0]}, group.ready-after = 1 s }}";

    private static List<string> Addresses(params string[] nodes) => [.. nodes.Select(SimulatedGroup.AddressOf)];

    private static List<string> Holders(SlotWorld cluster, string owner) =>
        [.. cluster.StatusOf("b1", owner).Slots.Select(static slot => slot.Holder ?? "").Order(StringComparer.Ordinal)];
}
