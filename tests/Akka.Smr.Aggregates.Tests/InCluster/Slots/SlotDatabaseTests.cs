using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests outages and failovers of a database with slots.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SlotDatabaseTests
{
    private static readonly string[] Holders = ["a1", "a2", "a3"];
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    [Fact]
    public void Holders_keep_their_slots_through_an_outage_and_serve_within_five_seconds() => SimulatedWorld.Run(1, world =>
    {
        var cluster = NewCluster(world).Add(Holders).AwaitMembers(Holders).Write("a1").Add("spare");

        Interrupt(world, static () => { });
        world.RunFor(TimeSpan.FromSeconds(1));

        cluster.Write("spare").AssertHasAllWrites("a2");
        Assert.Null(cluster.AwaitMembers(Holders).MemberOn("spare"));
    });

    [Theory]
    [InlineData(false, "or more are missing")]
    [InlineData(true, "has lost this node's claim")]
    public void Failover_to_a_lagging_standby_stops_the_members(bool losesClaims, string loss) => SimulatedWorld.Run(2, world =>
    {
        var cluster = NewCluster(world, size: 1, hasRegion: false).Add("a1").AwaitMembers("a1").Write("a1");
        world.RunFor(Settling);
        var standby = new DiskImage(world["a1"]);
        cluster.Write("a1");
        world.RunFor(Settling);

        Interrupt(world, losesClaims ? world["a1"].Disk.Wipe : standby.Restore);
        world.RunFor(Settling);

        Assert.False(cluster.Await(cluster.Read("a1")).IsDone);
        Assert.Contains(loss, losesClaims ? cluster.StatusOf("a1").Move : cluster.ReplicaOn("a1").Fault, StringComparison.Ordinal);
        Assert.Contains("stays live", cluster["a1"].Outages.JudgeLiveness().Reason, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public void Failover_that_fails_no_write_is_found_before_the_next_record(string followCluster) => SimulatedWorld.Run(4, world =>
    {
        var cluster = NewCluster(world, size: 1, hasRegion: false);
        var node = cluster.Define("a1", $"akka.smr.group.follow-cluster = {followCluster}");
        cluster.Start("a1");
        cluster.AwaitMembers("a1").Write("a1");
        world.RunFor(Settling);
        var standby = new DiskImage(node);
        cluster.Write("a1");
        world.RunFor(Settling);

        standby.Restore();

        Assert.False(cluster.Await(cluster["a1"].Client(Group).Execute<int>(new Append(3))).IsDone);
        Assert.Contains("or more are missing", cluster.ReplicaOn("a1").Fault, StringComparison.Ordinal);

        // The journal has no gap, so a restart accepts the loss.
        node.Kill();
        cluster.Start("a1");
        cluster.Written.Remove(2);
        cluster.AwaitMembers("a1").AssertHasAllWrites("a1");
    });

    [Fact]
    public void Restart_accepts_the_loss_of_a_region_whose_other_shard_has_written_meanwhile() => SimulatedWorld.Run(5, world =>
    {
        var cluster = NewCluster(world, size: 1).Add("a1").AwaitMembers("a1").Write("a1");
        world.RunFor(Outage);
        cluster.Write("a1");
        world.RunFor(Settling);
        var standby = new DiskImage(world["a1"]);
        cluster.Write("a1");
        world.RunFor(Settling);

        // The failover falls between two heartbeats of the region, so that no write fails.
        long records;
        do
        {
            records = CountRecords(world["a1"].Disk);
            world.RunFor(TimeSpan.FromSeconds(2));
        }
        while (CountRecords(world["a1"].Disk) != records);
        standby.Restore();
        foreach (var id in new[] { "bob", "cid", "dan", "eve", "ann" })
            cluster.Await(cluster["a1"].Transaction().Execute(Region, id, new Regions.Add(0)).Commit());
        world.RunUntil(world["a1"].Leave(), Long);

        cluster.Written.Remove(3);
        cluster.Add("a2").AwaitMembers("a2").AssertHasAllWrites("a2");
    });

    private static long CountRecords(SimulatedDisk disk) => disk.PersistenceIds.Sum(id => disk.EventsOf(id)[^1]);

    private static void Interrupt(SimulatedWorld world, Action meanwhile)
    {
        foreach (var node in world.Nodes)
            node.Disk.Stall();
        world.RunFor(Outage);
        meanwhile();
        foreach (var node in world.Nodes)
            node.Disk.Resume();
    }

    private static SlotWorld NewCluster(SimulatedWorld world, int size = 3, bool hasRegion = true) => new(world, size, hasRegion);
}
