using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>The shards of a node whose heap has little room.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class MemoryBudgetTests
{
    private const long MiB = 1 << 20;
    private const long Room = 3 * MiB;

    private static readonly Remark Large = new(new string('x', 40_000));

    [Theory]
    [InlineData("", true)]
    [InlineData("group.raft.snapshot-after-bytes = 8 MiB", false)]
    public void Logs_of_all_shards_fit_the_free_memory_unless_their_size_is_set(string setting, bool fit) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, $"shards = 4\n{setting}").StartAll();
        LeaveRoom(world);

        var peak = 0L;
        for (var count = 1; count <= 120; count++)
        {
            region.Ask<int>($"{count}", Large);
            if (count % 10 == 0)
                peak = Math.Max(peak, Enumerable.Range(1, 4).Sum(shard => region.StatusOf(shard, "n1").LogBytes));
        }

        Assert.Equal(fit, peak < Room);
    });

    [Fact]
    public void Idle_shard_takes_a_snapshot_when_another_needs_its_memory() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3).StartAll();
        var plan = region.RunAdmin(static client => client.Plan());
        LeaveRoom(world);
        WriteTo(shard: 1);
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal(0, region.StatusOf(1, "n1").SnapshotIndex);

        WriteTo(shard: 2);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.InRange(region.StatusOf(1, "n1").LogBytes, 0, Room / 6);

        void WriteTo(int shard)
        {
            var id = Enumerable.Range(0, 100).Select(static number => $"{number}").First(one => plan.Slices[Slices.Of(one)] == shard);
            for (var count = 0; count < 20; count++)
                region.Ask<int>(id, Large);
        }
    });

    [Theory]
    [InlineData(8, true)]
    [InlineData(64, false)]
    public void Split_waits_for_snapshots_without_the_moved_slices_only_if_memory_is_short(int limit, bool waits) =>
        SimulatedWorld.Run(1, world =>
        {
            const string Settings = "shards = 1, replicas = 1, awake-aggregates = 1, group.snapshot-chunk-bytes = 1 KiB";
            var events = new List<SmrEvent>();
            var region = new SimulatedRegion(world, 3, Settings)
            {
                Aggregate = Props.Create<LastRemark>(),
                Observer = (_, published) => events.Add(published),
            }.StartAll();
            var source = world[region.RunAdmin(static client => client.Plan()).Find(1)!.Members[0]];
            var shard = Smr.Get(source.System).Client("orders.1");
            for (var count = 0; count < 24; count++)
                region.Ask<int>($"{count}", Large);
            Assert.True(world.RunUntil(shard.TakeSnapshot(), TimeSpan.FromMinutes(1)).IsDone);
            var before = region.StatusOf(1, source.Name).SnapshotIndex;
            region.Ask<int>("0", new Remark(""));
            source.Heap.Collect(live: 8 * MiB, limit * MiB);
            var fast = source.Disk.WriteLatency;
            source.Disk.WriteLatency = Latency.Between(TimeSpan.FromMilliseconds(25), TimeSpan.FromMilliseconds(26));

            _ = shard.TakeSnapshot();
            Assert.DoesNotContain(source.Name, region.RunAdmin(static client => client.Split(1)).Find(2)!.Members);
            world.RunFor(TimeSpan.FromSeconds(12));

            Assert.Equal(before, region.StatusOf(1, source.Name).SnapshotIndex);
            Assert.Equal(waits, region.RunAdmin(static client => client.Plan()).Handovers.Count > 0);

            source.Disk.WriteLatency = fast;
            region.Until(static plan => plan.Handovers.Count == 0 && plan.SlicesOf(2).Count == Slices.Count / 2, TimeSpan.FromMinutes(3));
            world.RunFor(TimeSpan.FromSeconds(2));

            // A restart would load this snapshot beside the new shard.
            Assert.Equal(waits, events.OfType<SmrSnapshotTaken>().Last(static taken => taken.Group == "orders.1").Bytes < 800_000);
        });

    /// <summary>Of a heap of 30 MiB, 27 are usable.</summary>
    private static void LeaveRoom(SimulatedWorld world)
    {
        foreach (var node in world.Nodes)
            node.Heap.Collect(live: (27 * MiB) - Room, limit: 30 * MiB);
    }
}

internal sealed class LastRemark : Aggregate<Remark>
{
    public LastRemark()
        : base(new Remark(""))
    {
        Command<Remark>((_, remark) => Persist(remark).Reply(_ => 0));
        Event<Remark>((_, remark) => remark);
    }
}
