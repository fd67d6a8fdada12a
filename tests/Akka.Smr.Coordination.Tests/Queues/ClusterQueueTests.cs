using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Queues;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Queues;

[Trait("Category", "Slow")]
public sealed class ClusterQueueTests
{
    [Fact]
    public void Items_are_taken_by_priority_then_in_FIFO_order() => CoordinationWorld.Run(1, world =>
    {
        var queue = world["n1"].Queue("x");
        Assert.Null(world.Await(queue.TryTake()));
        world.Await(queue.Add("c"));
        world.Await(queue.Add("d"));
        world.Await(queue.Add("e", ClusterQueue.LastPriority));
        world.Await(queue.Add("a", priority: 0));
        world.Await(queue.Add("b", priority: 0));
        Assert.Equal(5, world.Await(queue.Count()));

        var taken = "";
        while (world.Await(world["n2"].Queue("x").TryTake()) is { } item)
        {
            taken += item.Text;
            world.Await(item.Complete());
            Assert.True(item.Lost.IsCancellationRequested);
        }

        Assert.Equal("abcde", taken);
        Assert.Empty(world.Keys("x."));
        Assert.Throws<ArgumentOutOfRangeException>(() => world.Await(queue.Add("f", priority: 10)));
    });

    [Fact]
    public void Taken_item_is_hidden_and_returns_to_its_position_when_the_consumer_dies() => CoordinationWorld.Run(2, world =>
    {
        foreach (var text in new[] { "a", "b", "c" })
            world.Await(world["n1"].Queue("x").Add(text));
        var lost = world.Await(world["guest"].Queue("x").Take());
        var second = world.Await(world["n1"].Queue("x").Take());
        Assert.Equal(("a", "b"), (lost.Text, second.Text));

        world.World["guest"].Kill();
        world.AwaitKeys("x.queue/taken/", 1);
        var again = world.Await(world["n2"].Queue("x").Take());
        Assert.Equal(("a", lost.Id), (again.Text, again.Id));
        Assert.True(again.Token > lost.Token);

        // A released item keeps its position ahead of later items.
        world.Await(second.DisposeAsync());
        Assert.Equal("b", world.Await(world["n3"].Queue("x").Take()).Text);
    });

    [Fact]
    public void Completing_a_lost_item_throws() => CoordinationWorld.Run(3, world =>
    {
        world.Await(world["n1"].Queue("x").Add("a"));
        var lost = world.Await(world["guest"].Queue("x").Take());
        var next = world["n1"].Queue("x").Take();
        world.World["guest"].Pause();
        var again = world.Await(next);
        world.World["guest"].Resume();
        Assert.Throws<NoLongerHeldException>(() => world.Await(lost.Complete()));
        Assert.Equal(1, world.Await(world["n1"].Queue("x").Count()));
        world.Await(again.Complete());
        Assert.Equal(0, world.Await(world["n1"].Queue("x").Count()));
    });

    [Fact]
    public void Waiting_consumers_are_served_in_FIFO_order() => CoordinationWorld.Run(4, world =>
    {
        var takers = new List<Task<QueueItem>>();
        foreach (var node in CoordinationWorld.Nodes)
        {
            takers.Add(world[node].Queue("x").Take());
            world.AwaitKeys("x.takers/", takers.Count);
        }

        for (var number = 0; number < takers.Count; number++)
        {
            world.Await(world["n1"].Queue("x").Add($"{number}"));
            Assert.Equal($"{number}", world.Await(takers[number]).Text);
            Assert.Equal(number + 1, takers.Count(taker => taker.IsCompleted));
        }
    });
}
