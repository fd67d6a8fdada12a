using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Regions.RecoverySteps;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>The cut of a region's backup while leaders change, pauses expire and the plan changes. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
[Hazard(96)]
public sealed class BackupCutTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-cut-");

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, Soak.Seeds(regular: 1, soak: 30)).Select(static seed => (ulong)seed)];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Cut_is_consistent_while_leaders_are_deposed_and_pauses_expire(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var (region, random) = (StartWithProxy(world, "group.backup.max-pause = 500 ms, replace-after = 1 h"), world.RandomOf("faults"));
        region.StartProxy("n5");
        world.Network.Across(["n1"], ["n2"], ["n3"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(15)));
        var (chain, cuts) = (new Chain(world, region), 0);
        for (var round = 0; round < 12; round++)
        {
            foreach (var node in new[] { "n1", "n2", "n3" })
                world.Network.OneWay("n4", node).Delay(Latency.Of(TimeSpan.FromMilliseconds(random.Next(450))));
            var (acknowledged, backup) = (chain.Count, region.Operator("n4").Backup(Stream.Null));
            world.RunFor(random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(1500)));

            // A node that is cut off from the other members still answers the caller.
            var victim = $"n{1 + random.Next(3)}";
            if (round % 2 == 1)
                world.Network.Across([victim], [.. region.Nodes.Take(3).Except([victim])]).Partition();
            world.RunFor(TimeSpan.FromSeconds(3));
            world.Network.All.Heal();
            world.RunUntil(() => backup.IsCompleted, Long);
            var ended = chain.Count;
            world.RunUntil(() => chain.Count > ended + 2, Long);
            if (backup.Exception?.InnerException is SmrRejectedException)
                continue;
            chain.AssertIsPrefixIn(world.RunUntil(backup, Long), acknowledged);
            cuts++;
        }

        Assert.InRange(cuts, 3, 12);
    });

    [Fact]
    public void Backup_fails_if_a_pause_always_ends_before_the_last_shard_has_paused() => SimulatedWorld.Run(1, world =>
    {
        var region = StartWithProxy(world, "group.backup.max-pause = 200 ms");
        world.Network.OneWay("n4", region.StatusOf(1, "n1").Leader!).Delay(Latency.Of(TimeSpan.FromMilliseconds(400)));

        var failure = Assert.Throws<SmrRejectedException>(() => world.RunUntil(region.Operator("n4").Backup(Stream.Null), Long));

        Assert.Contains("backup.max-pause", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Split_that_starts_before_the_cut_is_backed_up_and_a_running_proxy_follows_the_restore() => SimulatedWorld.Run(2, world =>
    {
        var file = Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');
        var region = StartWithProxy(world, "");
        Assert.All(Ids, id => region.Ask<int>(id, new Add(1)));
        var members = region.Nodes.Take(3).ToList();
        members.ForEach(node => world.Network.OneWay(node, "n4").Delay(Latency.Of(TimeSpan.FromMilliseconds(800))));
        var backup = region.Operator("n4").Backup(file);
        world.RunFor(TimeSpan.FromMilliseconds(1000));
        Split(region, 1);
        Assert.Equal(3, world.RunUntil(backup, Long).Groups.Count);

        // The proxy learns of shards that the backup does not have.
        members.ForEach(node => world.Network.OneWay(node, "n4").Delay(Latency.Of(TimeSpan.FromMilliseconds(1))));
        Array.ForEach([1, 2, 3], shard => Split(region, shard));
        Assert.All(Ids, id => region.Ask<int>(id, new Add(2), "n4"));
        members.ForEach(region.Kill);
        foreach (var node in members)
        {
            world[node].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.regions.orders.restore-from = \"{file}\""));
            region.Start(node, wiped: true);
        }

        region.Until(static plan => plan.IsFounded, Long);
        world.RunFor(TimeSpan.FromSeconds(40));
        Assert.All(Ids, id => Assert.Equal([1], region.Ask<History>(id, new GetHistory(), "n4").Numbers));
    });

    private static SimulatedRegion StartWithProxy(SimulatedWorld world, string settings)
    {
        var region = new SimulatedRegion(world, 5, settings);
        Array.ForEach(["n1", "n2", "n3"], node => region.Start(node));
        region.Until(static plan => plan.IsFounded, Long);
        region.StartProxy("n4");
        world.RunFor(TimeSpan.FromSeconds(5));
        return region;
    }

    /// <summary>Sends commands from n5 to the two shards in turn, each as soon as the previous one has its result.</summary>
    private sealed class Chain
    {
        private readonly List<(int Shard, long Index)> _acknowledged = [];

        public Chain(SimulatedWorld world, SimulatedRegion region)
        {
            Assert.All(Ids, id => region.Ask<int>(id, new Add(1), "n5"));
            _ = Run(Smr.Get(world["n5"].System));
        }

        public int Count => _acknowledged.Count;

        public void AssertIsPrefixIn(BackupInfo backup, int atLeast)
        {
            var included = _acknowledged.ConvertAll(command => command.Index <= backup.Groups[command.Shard - 1].Index);
            Assert.InRange(included.IndexOf(false), atLeast, int.MaxValue);
            Assert.Equal(included.LastIndexOf(true) + 1, included.IndexOf(false));
        }

        private async Task Run(Smr smr)
        {
            for (var shard = 1; ; shard = 3 - shard)
            {
                var result = await smr.Client($"orders.{shard}").Execute<WrongShard>(new GetSliceOwner(0)).ConfigureAwait(false);
                if (result.IsDone)
                    _acknowledged.Add((shard, result.Index));
                else if (result.Rejection == SmrRejection.NodeLeaving || smr.System.WhenTerminated.IsCompleted)
                    return;
            }
        }
    }
}
