using Akka.Configuration;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Backs up a simulated region under load, and restores it in another world.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RegionBackupWorldTests : IDisposable
{
    private const string SmallBatches = "group { max-command-bytes = 8000, raft.snapshot-after-entries = 100, raft.trailing-entries = 20 }";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    private static readonly string[] Ids = [.. Enumerable.Range(1, 60).Select(number => $"order-{number}")];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    private string BackupPath => Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 1)]
    [Hazard(96)]
    public void Backup_during_a_split_or_merge_restores_everything_once_on_another_number_of_nodes(bool merges, int nodes)
    {
        var (acknowledged, sent) = (0, 0);
        BackupInfo info = null!;
        SimulatedWorld.Run(1, world =>
        {
            var region = StartWithRemoteCaller(world, SmallBatches);
            foreach (var id in Ids)
            {
                region.Ask<int>(id, new Remark(new string('x', 3000)));
                region.Ask<int>(id, new SmrCommand(new Add(1), "customer", 1));
                region.Ask<int>(id, new FetchLater(30));
            }

            world.Network.Across(["n1"], ["n2"], ["n3"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
            var chain = new Chain(region, Ids[..6]);
            region.RunAdmin(admin => merges ? admin.Merge(1, into: 2) : admin.Split(1));
            var source = Smr.Get(world["n1"].System).Client("orders.1");
            while (world.RunUntil(source.Query<ShardStats>(new GetShardStats()), Long).Value!.Slices > 490)
                world.RunFor(TimeSpan.FromMilliseconds(100));

            acknowledged = chain.Acknowledged;
            info = world.RunUntil(region.Operator("n4").Backup(BackupPath), Long);
            sent = chain.Acknowledged + 1;
        });

        Assert.Equal(info.Groups, SmrBackups.Verify(BackupPath).Groups);
        Assert.InRange(ShardReplayCheck.OfRegion<Ledger>(BackupPath).DecodedStates, 1, long.MaxValue);
        Assert.Single(PackedPlan.Read(BackupArchive.Open(BackupPath).Manifest.Plan).Handovers);
        Assert.Equal(merges ? 2 : 3, info.Groups.Count);
        SimulatedWorld.Run(2, world =>
        {
            var members = string.Join(", ", Enumerable.Range(1, nodes).Select(number => $"\"n{number}=akka.tcp://sim@n{number}:2552\""));
            var region = new SimulatedRegion(
                world, nodes, $"{SmallBatches}\nshards = 7\nmembers = [{members}]\nrestore-from = \"{BackupPath}\"");
            Array.ForEach([.. region.Nodes], node => region.Start(node));
            var plan = region.Until(plan => plan.IsFounded && !plan.IsMoving, Long);
            Assert.True(plan.ReplicatesDecisions);
            Assert.Equal((info.Id, true, merges ? 0 : 256), (plan.RestoredFrom, plan.IsSuspended, plan.SlicesOf(1).Count));

            // The sessions came along: the command is not applied again.
            Assert.All(Ids, id => Assert.Equal(1, region.Ask<int>(id, new SmrCommand(new Add(1), "customer", 1))));
            var numbers = Ids.SelectMany(id => NumbersOf(region, id).Skip(1)).Order().ToList();
            Assert.Equal(Enumerable.Range(Chain.First, numbers.Count), numbers);
            Assert.InRange(numbers.Count, acknowledged, sent);

            world.RunFor(TimeSpan.FromSeconds(35));
            Assert.Empty(region.Calls);
            Assert.Contains("ResumeAfterRestore", world.RunUntil(region.Operator("n1").Split(2), Long).Detail, StringComparison.Ordinal);
            Assert.True(region.RunAdmin(admin => admin.ResumeAfterRestore()));
            region.RunAdmin(admin => admin.Split(2));
            region.Until(plan => !plan.IsMoving && plan.SlicesOf(2).Count == (merges ? 512 : 256), Long);
            world.RunFor(TimeSpan.FromSeconds(35));
            Assert.All(Ids, id => Assert.Single(NumbersOf(region, id), 7));

            var events = EventsOf(world, region).ToLookup(happened => happened.AggregateId, happened => happened.Event);
            Assert.All(Ids, id => Assert.Equal(NumbersOf(region, id), events[id].OfType<Added>().Select(added => added.Number)));
        });
    }

    [Fact]
    public void Region_starts_only_when_all_nodes_have_the_same_readable_backup()
    {
        SimulatedWorld.Run(3, world =>
        {
            var schedule = $"group.backup {{ directory = \"{_folder.FullName.Replace('\\', '/')}\", interval = 10 s }}";
            var region = new SimulatedRegion(world, 3, schedule).StartAll();
            region.Ask<int>("a", new Add(5));
            world.RunUntil(() => _folder.GetFiles("*.backup").Length > 0, Long);
            world.RunFor(TimeSpan.FromSeconds(1));
        });

        SimulatedWorld.Run(4, world =>
        {
            var restoreFrom = ConfigurationFactory.ParseString($"akka.smr.regions.orders.restore-from = \"{BackupPath}\"");
            var region = new SimulatedRegion(world, 3);
            Array.ForEach(["n1", "n2"], node => world[node].Reconfigure(restoreFrom));
            Array.ForEach([.. region.Nodes], node => region.Start(node));
            AssertWaits();
            Assert.Single(_folder.GetFiles("*.backup")).MoveTo(BackupPath);
            AssertWaits();

            world["n3"].Reconfigure(restoreFrom);
            region.Start("n3");
            region.Until(plan => plan.IsFounded, Long);
            region.RunAdmin(admin => admin.ResumeAfterRestore());
            Assert.Equal(2, region.Ask<int>("a", new Add(6)));

            // Neither the setting nor the file is needed any more.
            world.RunFor(TimeSpan.FromSeconds(3));
            File.Delete(BackupPath);
            region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(8));
            Assert.Equal([5, 6], NumbersOf(region, "a"));

            void AssertWaits()
            {
                region.Until(plan => plan.Nodes.Count == 3, Long);
                world.RunFor(TimeSpan.FromSeconds(3));
                Assert.False(region.RunAdmin(admin => admin.Plan()).IsFounded);
            }
        });
    }

    [Fact]
    public void Backup_fails_without_a_file_and_without_stopping_commands_when_a_shard_has_no_leader() => SimulatedWorld.Run(5, world =>
    {
        var region = new SimulatedRegion(world, 3, "replicas = 1, replace-after = 1 h").StartAll();
        var plan = region.RunAdmin(admin => admin.Plan());
        var caller = plan.Find(1)!.Members[0];
        region.Kill(plan.Find(2)!.Members[0]);
        world.RunFor(TimeSpan.FromSeconds(5));

        var failure = Assert.Throws<SmrRejectedException>(() => world.RunUntil(region.Operator(caller).Backup(BackupPath), Long));

        Assert.Contains("orders.2", failure.Message, StringComparison.Ordinal);
        Assert.Empty(_folder.GetFiles());
        Assert.Equal(1, region.Ask<int>(Ids.First(id => plan.Slices[Model.Slices.Of(id)] == 1), new Add(1), caller));
    });

    [Fact]
    public void Shard_that_has_moved_before_its_first_snapshot_is_backed_up_and_restored()
    {
        SimulatedWorld.Run(6, world =>
        {
            var region = RecoverySteps.Filled(world, "replicas = 1");
            var from = region.RunAdmin(admin => admin.PauseRebalancing()).Find(1)!.Members[0];
            region.RunAdmin(admin => admin.Move(1, from, region.Nodes.First(node => node != from)));
            region.Until(plan => !plan.IsMoving, Long);
            world.RunUntil(region.Operator("n1").Backup(BackupPath), Long);
        });

        SimulatedWorld.Run(7, world =>
        {
            var region = new SimulatedRegion(world, 3, $"restore-from = \"{BackupPath}\"").StartAll();
            Assert.All(RecoverySteps.Ids, id => Assert.Equal([1], NumbersOf(region, id)));
        });
    }

    /// <summary>The caller is at a different distance from each node, so its requests reach the shards at different moments.</summary>
    private static SimulatedRegion StartWithRemoteCaller(SimulatedWorld world, string settings)
    {
        var region = new SimulatedRegion(world, 4, settings);
        Array.ForEach(["n1", "n2", "n3"], node => region.Start(node));
        region.Until(plan => plan.IsFounded, Long);
        region.StartProxy("n4");
        world.RunFor(TimeSpan.FromSeconds(3));
        world.Network.OneWay("n4", "n2").Delay(Latency.Of(TimeSpan.FromMilliseconds(200)));
        world.Network.OneWay("n4", "n3").Delay(Latency.Of(TimeSpan.FromMilliseconds(400)));
        return region;
    }

    private static IReadOnlyList<int> NumbersOf(SimulatedRegion region, string id) => region.Ask<History>(id, new GetHistory()).Numbers;

    /// <summary>Reads all feeds from the start, across the gaps of the restore, and merges them as a projection does.</summary>
    private static List<AggregateEvent> EventsOf(SimulatedWorld world, SimulatedRegion region)
    {
        var merger = new FeedMerger(new Dictionary<int, long>(), static _ => true);
        return [.. region.RunAdmin(admin => admin.Plan()).Groups.Skip(1).SelectMany(shard => merger.Add(FeedOf(shard))).Select(
            read => read.Happened)];

        FeedPage FeedOf(RegionGroup shard)
        {
            var (feed, after) = (new FeedPage(), 0L);
            var client = Smr.Get(world[shard.Members[0]].System).Client($"orders.{shard.Number}");
            while (world.RunUntil(client.Feed.ReadEntries(after), Long) is [.., var last] entries)
            {
                entries.ForEach(entry => feed.With(shard.Number, entry));
                after = last.Sequence;
            }

            return feed;
        }
    }

    /// <summary>Sends consecutive numbers to aggregates in turn, each as soon as the previous one is acknowledged.</summary>
    private sealed class Chain
    {
        public const int First = 100;

        private readonly SimulatedRegion _region;
        private readonly string[] _ids;

        public Chain(SimulatedRegion region, string[] ids)
        {
            (_region, _ids) = (region, ids);
            Send();
        }

        public int Acknowledged { get; private set; }

        private void Send()
        {
            var command = new SmrCommand(new Add(First + Acknowledged), "chain", 1 + (Acknowledged / _ids.Length));
            _region.Tell("n1", new Akka.Cluster.Sharding.ShardingEnvelope(_ids[Acknowledged % _ids.Length], command), answer =>
            {
                Acknowledged += answer is int ? 1 : 0;
                Send();
            });
        }
    }
}
