using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Observability;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Model.Settings;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Disk;

/// <summary>Runs a region with <c>state = disk</c> on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class DiskWorldTests : IDisposable
{
    private const string SmallLog = "group { max-command-bytes = 8000, raft.snapshot-after-entries = 40, raft.trailing-entries = 10 }";
    private const string Verbose = "akka.loglevel = INFO";
    private const string OnDisk = $"state = disk, awake-aggregates = 2, {SmallLog}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-disk-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Region_switches_under_a_rolling_restart_once_all_nodes_agree_and_refuses_to_switch_back() => SimulatedWorld.Run(
        1,
        world =>
        {
            var logs = new NodeLogs(world);
            var region = new SimulatedRegion(world, 3, $"replace-after = 1 h, {SmallLog}", Verbose).StartAll();
            AddToAll(region, 1, 1);
            var writer = new Writer(world, region, "written");
            writer.Send();

            RestartWith(world, region, "n1", "state = disk, awake-aggregates = 1");
            RestartWith(world, region, "n2", "state = disk, awake-aggregates = 5");
            Assert.False(IsOnDisk(world, 1) || IsOnDisk(world, 2));
            Assert.NotEmpty(logs.Of("n1", "until these nodes are running with state = disk: n3"));
            RestartWith(world, region, "n3", "state = disk");
            Assert.True(IsOnDisk(world, 1) && IsOnDisk(world, 2));
            Assert.Single(logs.Of("n1", "all shards of this node keep their aggregates on disk"));

            foreach (var node in region.Nodes)
                RestartWith(world, region, node, "state = memory");
            Assert.All(region.Nodes, node => Assert.Single(logs.Of(node, "cannot switch back.*Set akka.smr.regions.orders.state = disk")));
            Split(region, 1);
            Assert.True(IsOnDisk(world, 3));
            writer.Verify();
            region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(8));
            Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
            AssertHealthy(region);
        },
        keepsText: true);

    [Fact]
    public void New_region_moves_to_disk_before_the_next_node_heartbeat() => SimulatedWorld.Run(1, world =>
    {
        new SimulatedRegion(world, 3, "state = disk, beacon-interval = 20 s, away-after = 1 m, replace-after = 1 h").StartAll();

        Assert.True(IsOnDisk(world, 1) && IsOnDisk(world, 2));
    });

    [Fact]
    public void Default_log_limits_shrink_only_in_a_small_process()
    {
        var defaults = RegionSettings.Create("orders", Config.Empty).Group;

        var small = new MemoryDefaults(128 << 20).ForShards(defaults).Raft;

        Assert.Equal((16L << 20, 4L << 20, 256L << 10), (small.MaxLogBytes, small.SnapshotAfterBytes, small.TrailingBytes));
        Assert.Equal(defaults, new MemoryDefaults(2L << 30).ForShards(defaults));
    }

    [Fact]
    public void Member_whose_last_snapshot_is_from_memory_catches_up_with_a_shard_on_disk() => SimulatedWorld.Run(2, world =>
    {
        var region = Filled(world, $"replace-after = 1 h, {SmallLog}");
        AddToAll(region, 2, 8);
        region.Kill("n3");
        foreach (var shard in new[] { 1, 2 })
            Assert.True(world.RunUntil(ClientOf(world, shard).Execute<bool>(new MoveToDisk()), Long).Value);
        AddToAll(region, 9, 20);

        region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(15));

        var local = new SmrQuery(new GetHistory(), ReadConsistency.Local);
        Assert.All(Ids, id => Assert.Equal(Enumerable.Range(1, 20), region.Ask<History>(id, local, "n3").Numbers));
        AssertHealthy(region);
    });

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    [Trait("Category", "Long")]
    public void Each_aggregate_on_disk_has_one_history_while_a_nemesis_moves_splits_and_merges_shards(ulong seed) =>
        GrowthWorldTests.RunUnderNemesis(
            seed, "state = disk, awake-aggregates = 2", static (world, plan) =>
                Assert.All(plan.Slices.Distinct(), shard => Assert.True(IsOnDisk(world, shard, plan.Find(shard)!.Members[0]))));

    [Fact]
    public void Rows_are_upgraded_in_the_background_after_a_deployment() => SimulatedWorld.Run(
        3,
        world =>
        {
            var region = new SimulatedRegion(world, 3, $"shards = 1, {OnDisk}", Verbose) { Aggregate = Props.Create<CounterV1>() };
            region.StartAll();
            string[] ids = [.. Enumerable.Range(0, 100).Select(static number => $"counter-{number}")];
            Array.ForEach(ids, id => region.Ask<int>(id, new Count(5)));

            region.Aggregate = Props.Create<CounterV2>();
            region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(20));

            Assert.Equal(3, world.Trace.Lines.Count(static line => line.Contains("are upgraded to version 2", StringComparison.Ordinal)));
            Assert.All(ids, id => Assert.Equal(new CountV2(5, 100), region.Ask<CountV2>(id, new GetCount())));
            AssertHealthy(region);
        },
        keepsText: true);

    [Fact]
    [Trait("Category", "Long")]
    public void Backup_during_a_paged_handover_restores_every_aggregate_once()
    {
        var (path, ids) = (Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/'), ShardReplicas.IdsIn(300, 120));
        SimulatedWorld.Run(4, world =>
        {
            var region = Filled(world, OnDisk);
            foreach (var (place, id) in ids.Index())
                region.Ask<int>(id, new Add(place));
            world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
            region.RunAdmin(static admin => admin.Split(1));
            for (var end = world.Now + TimeSpan.FromMinutes(1); !IsMoving(); world.RunFor(TimeSpan.FromMilliseconds(10)))
                Assert.InRange(world.Now, TimeSpan.Zero, end);
            world.RunUntil(region.Operator("n2").Backup(path), Long);

            bool IsMoving() =>
                world.RunUntil(ClientOf(world, 1).Query<Holdings>(new GetHoldings()), Long).Value?.OutgoingSlices.Contains(300) == true;
        });

        SmrBackups.Verify(path);
        Assert.InRange(ShardReplayCheck.OfRegion<Ledger>(path).DecodedStates, ids.Length / 2, long.MaxValue);
        SimulatedWorld.Run(5, world =>
        {
            var region = new SimulatedRegion(world, 3, $"{OnDisk}\nrestore-from = \"{path}\"").StartAll();
            region.Until(static plan => !plan.IsMoving && plan.Slices[300] == 3, Long);
            region.RunAdmin(static admin => admin.ResumeAfterRestore());
            Assert.All(ids, (id, place) => Assert.Equal([place], region.Ask<History>(id, new GetHistory()).Numbers));
            Assert.All(Ids, id => Assert.Equal(2, region.Ask<int>(id, new Add(2))));
            region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(8));
            Assert.All(Ids, id => Assert.Equal(3, region.Ask<int>(id, new Add(3))));
            AssertHealthy(region);
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Sole_survivor_recovers_a_region_on_disk_and_new_members_copy_its_rows() => SimulatedWorld.Run(6, world =>
    {
        var region = Filled(world, OnDisk);
        AddToAll(region, 2, 8);
        Assert.True(IsOnDisk(world, 1));
        world.RunFor(TimeSpan.FromSeconds(3));
        LoseAllButN3(region);

        Assert.Empty(Recover(world, region, "n3").SlicesInDoubt);
        Array.ForEach(["n1", "n2"], node => region.Start(node, wiped: true));
        region.RunAdmin(static admin => admin.ResumeAfterRestore());
        region.Until(static plan => !plan.IsMoving && plan.Groups.All(static group => group.Members.Count == 3), Long);
        region.Kill("n3");
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(Ids, id => Assert.Equal(9, region.Ask<int>(id, new Add(9))));
    });

    private static SmrClient ClientOf(SimulatedWorld world, int shard, string node = "n1") =>
        Smr.Get(world[node].System).Client($"orders.{shard}");

    private static bool IsOnDisk(SimulatedWorld world, int shard, string node = "n1") =>
        world.RunUntil(ClientOf(world, shard, node).Query<DiskStatus>(new GetDiskStatus()), Long).Value!.IsOnDisk;

    private static void RestartWith(SimulatedWorld world, SimulatedRegion region, string node, string settings)
    {
        world[node].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.regions.orders {{ {settings} }}"));
        region.Kill(node);
        region.Start(node);
        world.RunFor(TimeSpan.FromSeconds(12));
    }

    private static void AddToAll(SimulatedRegion region, int first, int last)
    {
        for (var number = first; number <= last; number++)
            Assert.All(Ids, id => Assert.Equal(number, region.Ask<int>(id, new Add(number))));
    }

    private static void AssertHealthy(SimulatedRegion region)
    {
        foreach (var group in region.RunAdmin(static admin => admin.Plan()).Groups)
            Assert.All(group.Members, node => Assert.Null(region.StatusOf(group.Number, node).Fault));
    }
}
