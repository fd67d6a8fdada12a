using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.WaitQueues;

[Trait("Category", "Slow")]
public sealed class ConcurrentTryTests
{
    private const int Callers = 10;

    [Theory]
    [InlineData(100)]
    [InlineData(10)]
    [InlineData(4)]
    public void Concurrent_tries_get_exactly_the_free_permits(int permits) => CoordinationWorld.Run((ulong)permits, world =>
    {
        var held = AtOnce(world, node => node.Semaphore("x", permits).TryAcquire());
        Assert.Equal(Math.Min(Callers, permits), held.Count);
        Assert.Equal(held.Count, world.Keys("x.permits/").Count);
    });

    [Theory]
    [InlineData(20)]
    [InlineData(10)]
    [InlineData(4)]
    public void Concurrent_tries_get_distinct_items_while_there_are_any(int items) => CoordinationWorld.Run((ulong)items, world =>
    {
        for (var i = 0; i < items; i++)
            world.Await(world["n1"].Queue("x").Add($"{i}"));
        var taken = AtOnce(world, node => node.Queue("x").TryTake());
        Assert.Equal(Math.Min(Callers, items), taken.Count);
        Assert.Distinct(taken.Select(item => item.Text));
        Assert.Empty(world.Keys("x.takers/"));
    });

    [Fact]
    public void Try_leaves_a_permit_for_an_earlier_waiter() => CoordinationWorld.Run(1, world =>
    {
        var semaphore = world["n1"].Semaphore("x", 2);
        var held = new[] { world.Await(semaphore.Acquire()), world.Await(semaphore.Acquire()) };
        var waiting = world["guest"].Semaphore("x", 2).Acquire();
        world.AwaitKeys("x.permits/line/", 1);
        world.World.Network.Around("guest").Partition();

        world.Await(held[0].DisposeAsync());
        Assert.Null(world.Await(semaphore.TryAcquire()));
        world.Await(held[1].DisposeAsync());
        Assert.NotNull(world.Await(semaphore.TryAcquire()));
        world.World.Network.All.Heal();
        Assert.True(world.Await(waiting).IsHeld);
    });

    [Fact]
    public void Try_leaves_an_item_for_an_earlier_waiter() => CoordinationWorld.Run(2, world =>
    {
        var queue = world["n1"].Queue("x");
        var waiting = world["guest"].Queue("x").Take();
        world.AwaitKeys("x.takers/", 1);
        world.World.Network.Around("guest").Partition();

        world.Await(queue.Add("first"));
        Assert.Null(world.Await(queue.TryTake()));
        world.Await(queue.Add("second"));
        Assert.Equal("first", world.Await(queue.TryTake())?.Text);
        world.World.Network.All.Heal();
        Assert.Equal("second", world.Await(waiting).Text);
    });

    private static List<T> AtOnce<T>(CoordinationWorld world, Func<Coordination, Task<T?>> attempt)
        where T : class
    {
        world.Await(world["n1"].Keys.Put("started", ""));
        var attempts = Enumerable.Range(0, Callers).Select(i => attempt(world[CoordinationWorld.Nodes[i % 4]]));
        return [.. world.Await(Task.WhenAll(attempts)).OfType<T>()];
    }
}
