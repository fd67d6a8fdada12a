using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Caching;

/// <summary>Checks in virtual time that caches never return stale data, whatever faults their nodes suffer.</summary>
[Trait("Category", "Slow")]
public sealed class CacheTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);
    private static readonly KeyRange Settings = KeyRange.Prefix("settings/");

    [Fact]
    public void Cached_range_is_read_without_contacting_the_group() => SimulatedWorld.Run(1, world =>
    {
        var nodes = new SimulatedNodes(world, "one", "two");
        nodes.Await(nodes["two"].Keys.Put("settings/a", "1"));
        var cache = Hold(world, nodes, "one");

        Assert.Equal("1", AtOnce(cache.Get("settings/a"))!.Text);
        Assert.Null(AtOnce(cache.Get("settings/b")));
        Assert.Equal(["settings/a"], AtOnce(cache.List()).Entries.Select(entry => entry.Key));
        Assert.Same(cache, nodes["one"].Keys.Cached(Settings));
        Assert.Throws<ArgumentException>(() => nodes.Await(cache.Get("else").AsTask()));
    });

    [Fact]
    public void Range_that_exceeds_a_frame_is_cached_and_invalidated() => SimulatedWorld.Run(6, world =>
    {
        var nodes = new SimulatedNodes(world, "one", "two");
        var large = new string('x', 100_000);
        nodes.Await(nodes["two"].Keys.Put("settings/a", large));
        nodes.Await(nodes["two"].Keys.Put("settings/b", large));
        var cache = Hold(world, nodes, "one");

        Assert.Equal([large, large], AtOnce(cache.List()).Entries.Select(entry => entry.Text));
        nodes.Await(nodes["two"].Keys.Put("settings/b", "1"));
        Assert.Equal("1", nodes.Await(cache.Get("settings/b").AsTask())!.Text);
    });

    [Fact]
    public void Write_completes_after_all_caches_are_invalidated() => SimulatedWorld.Run(2, world =>
    {
        var nodes = new SimulatedNodes(world, "one", "two", "three");
        KeyCache[] caches = [Hold(world, nodes, "one"), Hold(world, nodes, "two")];
        Task<long>[] writes =
        [
            nodes["three"].Keys.Put("settings/a", "1"),
            nodes["one"].Keys.Put("settings/b", "2"),
        ];
        foreach (var write in writes)
            nodes.Await(write);
        foreach (var cache in caches)
            Assert.Equal(["1", "2"], nodes.Await(cache.List().AsTask()).Entries.Select(entry => entry.Text));

        // The cache loads the written keys again after a while.
        Hold(world, nodes, "one");
        Assert.Equal("2", AtOnce(caches[0].Get("settings/b"))!.Text);
        Assert.Equal(2, nodes.Await(nodes["three"].Keys.Delete(Settings)));
        Assert.Null(nodes.Await(caches[0].Get("settings/a").AsTask()));
    });

    [Fact]
    public void Write_waits_until_a_partitioned_node_has_invalidated_its_cache() => SimulatedWorld.Run(3, world =>
    {
        var nodes = new SimulatedNodes(world, "one", "two");
        var cache = Hold(world, nodes, "one");
        world.Network.Around("one").Partition();
        var write = nodes["two"].Keys.Put("settings/a", "1");
        world.RunUntil(
            () =>
            {
                Assert.False(write.IsCompleted && cache.IsHeld);
                return write.IsCompleted;
            },
            WaitTimeout);
        nodes.Await(write);

        world.Network.All.Heal();
        Assert.Equal("1", nodes.Await(cache.Get("settings/a").AsTask())!.Text);
    });

    [Theory]
    [InlineData(4)]
    [SoakData(5)]
    public void Cached_reads_are_never_stale_under_partitions(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var nodes = new SimulatedNodes(world, "one", "two", "writer");
        var (acknowledged, sent, hits, isOver) = (0, 0, 0, false);
        var random = world.RandomOf("faults");
        var work = Task.WhenAll(Write(), Read("one"), Read("two"));
        for (var round = 0; round < 8; round++)
        {
            var node = random.Pick(["n1", "n2", "n3", "one"]);
            world.Network.Around(node).Partition();
            world.RunFor(TimeSpan.FromMilliseconds(random.Next(8000)));
            world.Network.All.Heal();
            world.RunFor(TimeSpan.FromMilliseconds(random.Next(8000)));
        }

        isOver = true;
        nodes.Await(work);
        Assert.True(acknowledged > 5 && hits > 100, $"{acknowledged} writes, {hits} reads from memory");

        async Task Write()
        {
            while (!isOver)
            {
                await nodes["writer"].Time.Delay(TimeSpan.FromMilliseconds(random.Next(3000)), CancellationToken.None);
                try
                {
                    await nodes["writer"].Keys.Put("settings/a", $"{++sent}");
                    acknowledged = sent;
                }
                catch (Exception unknown) when (unknown is SmrRejectedException or SmrUnknownOutcomeException)
                {
                    // The write may or may not have been applied.
                }
            }
        }

        async Task Read(string node)
        {
            var cache = nodes[node].Keys.Cached(Settings);
            while (!isOver)
            {
                var least = acknowledged;
                var read = cache.Get("settings/a");
                hits += read.IsCompletedSuccessfully ? 1 : 0;
                try
                {
                    var entry = await read;
                    Assert.InRange(int.Parse(entry?.Text ?? "0", null), least, sent);
                }
                catch (Exception failed) when (failed is SmrRejectedException or SmrUnknownOutcomeException)
                {
                    // The group was unreachable.
                }

                await nodes[node].Time.Delay(TimeSpan.FromMilliseconds(20), CancellationToken.None);
            }
        }
    });

    private static T AtOnce<T>(ValueTask<T> read)
    {
        var task = read.AsTask();
        Assert.True(task.IsCompletedSuccessfully);
        return task.Result;
    }

    private static KeyCache Hold(SimulatedWorld world, SimulatedNodes nodes, string node)
    {
        var cache = nodes[node].Keys.Cached(Settings);
        var deadline = world.Now + WaitTimeout;
        while (!cache.IsHeld && world.Now < deadline)
        {
            nodes.Await(cache.List().AsTask());
            world.RunFor(TimeSpan.FromMilliseconds(100));
        }

        Assert.True(cache.IsHeld);
        return cache;
    }
}
