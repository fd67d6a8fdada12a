using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// On simulated nodes, one node joins, one fails and one leaves permanently while clients write. Each aggregate must have a single history.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RegionWorldTests
{
    private const int ManyEvents = 120;

    private static readonly string[] InitialNodes = ["n1", "n2", "n3"];
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    public static TheoryData<ulong> Seeds => SeedRange(regular: 1, soak: 3);

    internal static TheoryData<ulong> SeedRange(int regular, int soak) => [.. Soak.Range(regular, soak)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Each_aggregate_has_one_history_while_nodes_join_fail_and_leave(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = new SimulatedRegion(world, nodes: 5);
        foreach (var node in InitialNodes)
            region.Start(node);
        Writer[] writers = [.. Enumerable.Range(1, 4).Select(number => new Writer(world, region, $"order-{number}"))];
        foreach (var writer in writers)
            writer.Send();
        region.Until(plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(5));

        region.InjectsFaults = true;
        region.Start("n4");
        region.Until(plan => !plan.IsMoving && plan.Groups.Any(group => group.Members.Contains("n4")), Long);

        // One node is lost permanently. The others must stay up until it is replaced.
        region.InjectsFaults = false;
        region.EndFault();
        world.RunFor(TimeSpan.FromSeconds(5));
        region.Kill("n2");
        region.Until(plan => !plan.IsMoving && plan.Find("n2") is null, Long);

        region.InjectsFaults = true;
        region.Start("n5");
        region.RunAdmin(region => region.Drain("n1"));
        var plan = region.Until(plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Contains("n1")), Long);
        Assert.All(plan.Groups, group => Assert.Equal(["n3", "n4", "n5"], group.Members.Order()));
        region.InjectsFaults = false;
        region.EndFault();
        region.Kill("n1");
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(writers, writer => writer.Verify());
    });

    [Fact]
    public void Node_that_lost_its_storage_rejoins_as_a_new_member() => SimulatedWorld.Run(7, world =>
    {
        var region = new SimulatedRegion(world, nodes: 3);
        foreach (var node in region.Nodes)
            region.Start(node);
        Writer[] writers = [new Writer(world, region, "order-1"), new Writer(world, region, "order-2")];
        foreach (var writer in writers)
            writer.Send();
        region.Until(plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(5));

        region.Kill("n2");
        region.Start("n2", wiped: true);
        region.Until(plan => !plan.IsMoving && plan.Groups.All(group => group.Members.Count == 3 && group.HasMoved), Long);

        // The wiped node is a voter again: without it, there would be no majority after another node is lost.
        region.Kill("n1");
        var before = writers[0].Written;
        world.RunUntil(() => writers[0].Written > before + 5, Long);
        Assert.All(writers, writer => writer.Verify());
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Category", "Long")]
    public void Events_are_kept_when_all_members_of_their_shard_are_replaced(int replicas) => SimulatedWorld.Run(9, world =>
    {
        var region = WithManyEvents(world, replicas);
        Array.ForEach(InitialNodes, node => region.RunAdmin(region => region.Drain(node)));
        foreach (var node in region.Nodes.Except(InitialNodes))
            region.Start(node);
        region.Until(plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Intersect(InitialNodes).Any()), Long);
        Array.ForEach(InitialNodes, region.Kill);

        Assert.Equal(Enumerable.Range(1, ManyEvents), region.Events().Select(happened => (int)happened.Sequence));
    });

    [Fact]
    public void New_member_reports_missing_events_until_it_has_fetched_all() => SimulatedWorld.Run(10, world =>
    {
        var region = WithManyEvents(world, replicas: 3);
        region.RunAdmin(region => region.Drain("n1"));
        world["n4"].Disk.ReadLatency = Latency.Of(TimeSpan.FromMilliseconds(5));
        region.Start("n4");
        Assert.NotEqual(0, FirstCount());

        region.Kill("n4");
        region.Start("n4");
        Assert.NotEqual(0, FirstCount());

        long FirstCount()
        {
            var smr = Smr.Get(world["n4"].System);
            world.RunUntil(() => smr.HasReplica("orders.1"), Long);
            for (var end = world.Now + Long; world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(1)))
            {
                if (region.StatusOf(1, "n4") is { Node: "n4", SnapshotIndex: > 20, IsCountingEvents: false } status)
                    return status.MissingEvents;
            }

            throw new TimeoutException("It has not counted.");
        }
    });

    [Fact]
    public void Member_retained_for_its_events_can_be_removed_manually() => SimulatedWorld.Run(11, world =>
    {
        var region = WithManyEvents(world, replicas: 1);
        var source = region.RunAdmin(region => region.Plan()).Groups[1].Members[0];
        region.RunAdmin(region => region.Drain(source));
        var target = region.Until(plan => plan.Groups[1].Members.Count == 2, Long).Groups[1].Members.Single(member => member != source);

        Assert.Null(world.RunUntil(Smr.Get(world[target].System).Client("orders.1").RemoveMember(source), Long).Detail);

        region.Until(plan => plan.Groups[1] is { IsMoving: false, Members.Count: 1 }, Long);
        Assert.NotEqual(0, region.StatusOf(1, target).MissingEvents);

        // The only copy of the events is not erased.
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Contains($"smr:orders.1:{source}", world[source].Disk.PersistenceIds);
    });

    /// <summary>Akka's own JSON serializer would turn this reply into a string.</summary>
    [Fact]
    public void A_reply_keeps_its_type_while_the_log_has_no_command() => SimulatedWorld.Run(12, world =>
    {
        var region = new SimulatedRegion(world, nodes: 3);
        Array.ForEach(InitialNodes, node => region.Start(node));
        region.Until(plan => plan.IsFounded, Long);

        Assert.Equal(Guid.AllBitsSet, region.Ask<object>("order", new GetToken()));
    });

    /// <summary>
    /// Creates a region with one shard. Each event fills a chunk and needs one round trip to fetch, so fetching all events takes far longer
    /// than a move.
    /// </summary>
    private static SimulatedRegion WithManyEvents(SimulatedWorld world, int replicas)
    {
        var region = new SimulatedRegion(
            world, nodes: 6, $"shards = 1, replicas = {replicas}, group.raft {{ snapshot-after-entries = 20, trailing-entries = 5 }}");
        Array.ForEach(InitialNodes, node => region.Start(node));
        region.Until(plan => plan.IsFounded, Long);
        for (var i = 0; i < ManyEvents; i++)
            region.Ask<int>("order", new Remark(new string('x', 33_000)));
        world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(50)));
        return region;
    }
}
