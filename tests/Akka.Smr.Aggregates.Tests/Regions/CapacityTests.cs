using Akka.Actor;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A shard that grows, or whose session table or heap is full.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CapacityTests
{
    [Fact]
    public void Node_opens_its_session_in_a_table_full_of_named_ones() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "group.sessions.max-sessions = 4");
        region.StartAll();
        Assert.All(Enumerable.Range(0, 4), name => Assert.Null(Rejection(region, "a", new SmrCommand(new Add(1), $"{name}", 1))));

        Assert.Null(Rejection(region, "a", new Add(1)));
        Assert.Equal(SmrRejection.TooManySessions, Rejection(region, "a", new SmrCommand(new Add(1), "more", 1))?.Reason);
    });

    [Fact]
    public void Shard_that_fills_the_heap_rejects_only_new_aggregates_and_new_keys() => SimulatedWorld.Run(1, world =>
    {
        var region = WithFullHeap(world, "memory", limit: 1000);

        var rejected = Rejection(region, "new", new Add(1));
        Assert.Equal(SmrRejection.Overloaded, rejected?.Reason);
        Assert.Contains("state = disk", rejected!.Message, StringComparison.Ordinal);
        Assert.Equal(SmrRejection.Overloaded, Rejection(region, "a", new SmrKeyedCommand(new Add(1), "second"))?.Reason);
        var transaction = Smr.Get(world["n1"].System).Transaction().Execute("orders", "a", new Add(1)).Execute("orders", "b", new Add(1));
        var result = world.RunUntil(transaction.WithIdempotencyKey("orders", "a", "third").Commit(), TimeSpan.FromMinutes(1));
        Assert.Equal(SmrOutcome.Rejected, result.Outcome);
        Assert.Equal([1, 3], [region.Ask<int>("a", new SmrKeyedCommand(new Add(1), "first")), region.Ask<int>("a", new Add(1))]);

        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(4, region.Ask<int>("a", new SmrKeyedCommand(new Add(1), "second")));
        Collect(world, live: 0, limit: 1 << 20);
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(1, region.Ask<int>("new", new Add(1)));
    });

    [Fact]
    public void Expired_keys_make_room_although_every_key_comes_with_a_new_aggregate() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, group.idempotency-key-retention = 30 s").StartAll();

        // Refused commands store their keys in the slice, but create no aggregate.
        for (var key = 0; key < 8; key++)
            Assert.NotNull(Record.Exception(() => region.Ask<int>("new", new SmrKeyedCommand(new Deny("no"), $"{key}"))));
        region.Ask<int>("a", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(1));
        Collect(world, live: 4500, limit: 5000);
        region.Ask<int>("a", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(SmrRejection.Overloaded, Rejection(region, "new", new SmrKeyedCommand(new Add(1), "early"))?.Reason);

        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(SmrRejection.Overloaded, Rejection(region, "new", new Add(1))?.Reason);
        Assert.Null(Rejection(region, "new", new SmrKeyedCommand(new Add(1), "later")));
    });

    [Fact]
    public void Shard_on_disk_whose_timers_fill_the_heap_rejects_only_new_aggregates() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, state = disk").StartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
        for (var id = 0; id < 20; id++)
            region.Ask<int>($"{id}", new FetchLater(60));
        world.RunFor(TimeSpan.FromSeconds(1));

        // The live objects alone are below the threshold, but a checkpoint must copy the timers.
        Collect(world, live: 30_000, limit: 40_000);
        region.Ask<int>("0", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(1));

        var rejected = Rejection(region, "new", new FetchLater(60));
        Assert.Equal(SmrRejection.Overloaded, rejected?.Reason);
        Assert.Contains("20 timers and 0 pending effects", rejected!.Message, StringComparison.Ordinal);
        Assert.Equal(2, region.Ask<int>("0", new SmrKeyedCommand(new Add(1), "new key")));

        world.RunFor(TimeSpan.FromSeconds(90));
        Assert.Null(Rejection(region, "new", new FetchLater(60)));
    });

    [Theory]
    [InlineData("", SmrRejection.Overloaded)]
    [InlineData("group.feed.max-bytes = 1 MiB", null)]
    public void Long_list_of_event_chunks_stops_commands_unless_the_feed_has_a_size_limit(string setting, SmrRejection? rejection) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = new SimulatedRegion(world, 3, $"shards = 1, state = disk\n{setting}").StartAll();
            world.RunFor(TimeSpan.FromSeconds(15));
            for (var count = 0; count < 4; count++)
                region.Ask<int>("a", new Remark(new string('x', 40_000)));
            world.RunFor(TimeSpan.FromSeconds(1));
            Collect(world, live: 1800, limit: 2000);
            region.Ask<int>("a", new Add(1));
            world.RunFor(TimeSpan.FromSeconds(1));

            Assert.Equal(rejection, Rejection(region, "a", new Add(1))?.Reason);
            Assert.NotEmpty(region.Ask<History>("a", new GetHistory()).Numbers);
            Assert.Contains("list of 3 chunks of events", region.StatusOf(1, "n1").Storage!.MemoryWarning, StringComparison.Ordinal);

            Collect(world, live: 0, limit: 1 << 20);
            world.RunFor(TimeSpan.FromSeconds(3));
            Assert.Null(Rejection(region, "a", new Add(1)));
        });

    [Theory]
    [InlineData("disk", 1000)]
    [InlineData("memory", 1 << 20)]
    public void Shard_is_not_blocked_by_a_heap_that_the_host_has_filled(string state, int limit) =>
        SimulatedWorld.Run(1, world => Assert.Null(Rejection(WithFullHeap(world, state, limit), "new", new Add(1))));

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Aggregate_that_fills_the_heap_may_shrink_but_not_grow(string state) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, $"shards = 1, state = {state}") { Aggregate = Props.Create<Diary>() }.StartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
        Collect(world, live: 200_000, limit: 1_000_000);
        var (page, accepted) = (new Jot(new string('x', 4000)), 0);
        region.Ask<int>("small", new Jot("x"));

        for (; accepted < 100 && Rejection(region, "a", page) is null; accepted++)
            world.RunFor(TimeSpan.FromSeconds(0.1));

        Assert.InRange(accepted, 15, 25);
        Assert.Contains("enlarge a state", Rejection(region, "a", new SmrKeyedCommand(page, "key"))?.Message, StringComparison.Ordinal);
        Assert.Equal(SmrRejection.Overloaded, Rejection(region, "small", new SetAlarm("timer"))?.Reason);
        var transaction = Smr.Get(world["n1"].System).Transaction().Execute("orders", "a", page).Execute("orders", "small", page);
        Assert.Equal(SmrRejection.Overloaded, world.RunUntil(transaction.Commit(), TimeSpan.FromMinutes(1)).Rejection);
        Assert.Equal(4000 * accepted, region.Ask<int>("a", new GetLength()));
        Assert.Null(Rejection(region, "small", new Label("tag")));
        Assert.Equal(0, region.Ask<int>("a", new Tear()));

        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(4000, region.Ask<int>("a", new SmrKeyedCommand(page, "key")));
    });

    // The estimate reaches 80 % of the heap at 45 new aggregates after the first sample, or at 43 changes of one.
    [Theory]
    [InlineData(1000, 2_000_000, 85)]
    [InlineData(1, 4_500_000, 50)]
    public void States_that_small_events_enlarge_are_stopped(int aggregates, int limit, int most) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1") { Aggregate = Props.Create<Diary>() }.StartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
        Collect(world, live: 200_000, limit);
        var accepted = 0;

        for (; accepted <= most && Rejection(region, $"{accepted % aggregates}", new Scribble(10_000)) is null; accepted++)
            world.RunFor(TimeSpan.FromSeconds(0.1));

        Assert.InRange(accepted, 10, most);
    });

    [Fact]
    public void Command_allocates_as_much_beside_ten_times_the_aggregates_keys_and_events() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, replicas = 1, state = disk, awake-aggregates = 10").StartAll();
        var count = 0;

        var atTenth = AllocatedUpTo(100);

        Assert.InRange(AllocatedUpTo(1000), 1, atTenth * 3 / 2);

        long AllocatedUpTo(int size)
        {
            FillTo(size - 50);
            var before = GC.GetAllocatedBytesForCurrentThread();
            FillTo(size);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        void FillTo(int size)
        {
            while (count < size)
                region.Ask<int>($"id-{count++}", new SmrKeyedCommand(new Add(1), "key"));
        }
    });

    private static SimulatedRegion WithFullHeap(SimulatedWorld world, string state, int limit)
    {
        var region = new SimulatedRegion(world, 3, $"shards = 1, state = {state}, group.idempotency-key-retention = 30 s").StartAll();
        region.Ask<int>("a", new SmrKeyedCommand(new Add(1), "first"));
        world.RunFor(TimeSpan.FromSeconds(1));
        Collect(world, limit * 9 / 10, limit);
        region.Ask<int>("a", new Add(1));
        world.RunFor(TimeSpan.FromSeconds(1));
        return region;
    }

    private static void Collect(SimulatedWorld world, long live, long limit)
    {
        foreach (var node in world.Nodes)
            node.Heap.Collect(live, limit);
    }

    private static SmrRejectedException? Rejection(SimulatedRegion region, string id, object command) =>
        (SmrRejectedException?)Record.Exception(() => region.Ask<int>(id, command));
}
