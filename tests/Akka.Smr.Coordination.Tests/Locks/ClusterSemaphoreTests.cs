using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Locks;

[Trait("Category", "Slow")]
public sealed class ClusterSemaphoreTests
{
    [Fact]
    public void Holders_never_exceed_the_permit_count() => CoordinationWorld.Run(1, world =>
    {
        var held = new List<HeldLock>();
        foreach (var node in new[] { "n1", "n2", "n1" })
            held.Add(world.Await(world[node].Semaphore("x", 3).Acquire()));
        Assert.Null(world.Await(world["n3"].Semaphore("x", 3).TryAcquire()));
        var fourth = world["n3"].Semaphore("x", 3).Acquire();
        world.AwaitKeys("x.permits/", 4);
        var fifth = world["guest"].Semaphore("x", 3).Acquire();
        world.AwaitKeys("x.permits/", 5);
        world.ExpectToWait(Task.WhenAny(fourth, fifth));

        // Any holder's release frees a permit, not only that of the oldest holder.
        world.Await(held[1].DisposeAsync());
        Assert.True(world.Await(fourth).Token > held[2].Token);
        world.ExpectToWait(fifth);
        world.Await(held[0].DisposeAsync());
        world.Await(fifth);
        Assert.Equal(3, world.Keys("x.permits/held/").Count);
        Assert.Empty(world.Keys("x.permits/line/"));
    });

    [Fact]
    public void Mismatched_permit_count_is_rejected() => CoordinationWorld.Run(2, world =>
    {
        var held = world.Await(world["n1"].Semaphore("x", 1).Acquire());
        var wrong = Assert.Throws<InvalidOperationException>(() => world.Await(world["n2"].Semaphore("x", 2).Acquire()));
        Assert.Equal(
            "The semaphore x is in use with a count of 1, but this caller specified 2. All concurrent users must specify the same count.",
            wrong.Message);
        Assert.Throws<InvalidOperationException>(() => world.Await(world["n2"].Semaphore("x", 2).TryAcquire()));

        // The count is also checked when there is a waiter in the queue.
        var waiting = world["n1"].Semaphore("x", 1).Acquire();
        world.AwaitKeys("x.permits/", 2);
        Assert.Throws<InvalidOperationException>(() => world.Await(world["n2"].Semaphore("x", 2).Acquire()));
        world.Await(held.DisposeAsync());
        world.Await(world.Await(waiting).DisposeAsync());
        Assert.Empty(world.Keys("x.permits/"));
        world.Await(world["n2"].Semaphore("x", 2).Acquire());
    });

    [Fact]
    public void Permit_of_a_killed_holder_is_released() => CoordinationWorld.Run(3, world =>
    {
        world.Await(world["guest"].Semaphore("x", 1).Acquire());
        var next = world["n1"].Semaphore("x", 1).Acquire();
        world.ExpectToWait(next);
        world.World["guest"].Kill();
        world.Await(next);
    });

    [Fact]
    public void Acquire_cancelled_at_any_moment_leaves_no_key() => CoordinationWorld.Run(4, world =>
    {
        var (held, cancelled) = (0, 0);
        for (var moment = TimeSpan.Zero; moment < TimeSpan.FromMilliseconds(20); moment += TimeSpan.FromMilliseconds(0.25))
        {
            using var cancellation = new CancellationTokenSource();
            var acquired = world["guest"].Semaphore("x", 1).Acquire(cancellation.Token);
            world.World.RunFor(moment);
            cancellation.Cancel();
            world.Await(() => acquired.IsCompleted);
            if (acquired.IsCompletedSuccessfully)
            {
                held++;
                world.Await(acquired.Result.DisposeAsync());
            }
            else
            {
                cancelled++;
            }

            Assert.Empty(world.Keys("x.permits/"));
        }

        Assert.True(held > 5 && cancelled > 5, $"{held} were held, and {cancelled} cancelled.");
    });
}
