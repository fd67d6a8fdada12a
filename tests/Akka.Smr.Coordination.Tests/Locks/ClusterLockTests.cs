using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Locks;

[Trait("Category", "Slow")]
public sealed class ClusterLockTests
{
    [Fact]
    public void Lock_is_granted_to_one_waiter_at_a_time_in_FIFO_order() => CoordinationWorld.Run(1, world =>
    {
        var first = world.Await(world["n1"].Lock("x").Acquire());
        var waiting = new List<Task<HeldLock>>();
        foreach (var node in CoordinationWorld.Nodes)
        {
            waiting.Add(world[node].Lock("x").Acquire());
            world.AwaitKeys("x/", waiting.Count + 1);
        }

        world.ExpectToWait(Task.WhenAny(waiting));
        var held = first;
        foreach (var next in waiting)
        {
            world.Await(held.DisposeAsync());
            Assert.True(held.Lost.IsCancellationRequested);
            var follower = world.Await(next);
            Assert.True(follower.Token > held.Token);
            Assert.True(follower.IsHeld);
            Assert.Single(waiting, task => task.IsCompletedSuccessfully && !task.Result.Lost.IsCancellationRequested);
            held = follower;
        }
    });

    [Fact]
    public void Lock_is_not_reentrant() => CoordinationWorld.Run(2, world =>
    {
        var mutex = world["n1"].Lock("x");
        var held = world.Await(mutex.Acquire());
        Assert.Null(world.Await(mutex.TryAcquire()));
        var again = mutex.Acquire();
        world.ExpectToWait(again);
        world.Await(held.DisposeAsync());
        Assert.True(world.Await(again).IsHeld);
    });

    [Fact]
    public void Failed_TryAcquire_leaves_no_key() => CoordinationWorld.Run(3, world =>
    {
        var held = world.Await(world["n1"].Lock("x").TryAcquire());
        Assert.NotNull(held);
        Assert.Null(world.Await(world["n2"].Lock("x").TryAcquire()));
        Assert.Single(world.Keys("x/"));
        world.Await(held.DisposeAsync());
        Assert.Empty(world.Keys("x/"));
        Assert.NotNull(world.Await(world["n2"].Lock("x").TryAcquire()));
    });

    [Fact]
    public void Names_with_a_common_prefix_are_different_locks() => CoordinationWorld.Run(4, world =>
    {
        world.Await(world["n1"].Lock("x/y").Acquire());
        Assert.NotNull(world.Await(world["n1"].Lock("x").TryAcquire()));
        Assert.NotNull(world.Await(world["n1"].Lock("x/").TryAcquire()));
    });

    /// <summary>Creates a key manually, in the same way as <c>etcdctl lock</c>.</summary>
    [Fact]
    public void Lock_keys_are_compatible_with_etcd_clients() => CoordinationWorld.Run(5, world =>
    {
        var session = world.Await(world["n2"].OpenSession());
        world.Await(world["n2"].Keys.Put($"x/{session.Id:x}", "", session));
        var mine = world["n1"].Lock("x").Acquire();
        world.ExpectToWait(mine);
        world.Await(session.DisposeAsync());

        var held = world.Await(mine);
        var key = Assert.Single(world.Await(world["n2"].Keys.List(KeyRange.Prefix("x/"))).Entries);
        Assert.Equal($"x/{key.Session:x}", key.Key);
        Assert.Equal(held.Token, key.CreateRevision);
    });

    [Fact]
    public void StillHeld_condition_fails_after_release() => CoordinationWorld.Run(6, world =>
    {
        var held = world.Await(world["n1"].Lock("x").Acquire());
        Assert.True(Write("first").Succeeded);
        world.Await(held.DisposeAsync());
        Assert.False(Write("second").Succeeded);
        Assert.Equal("first", world.Await(world["n1"].Keys.Get("y"))!.Text);

        TransactionResult Write(string value) => world.Await(world["n1"].Keys.Transact([held.StillHeld], [KeyOperation.Put("y", value)]));
    });

    /// <summary>A waiter in the middle of the queue cancels. Its successor must keep waiting for the holder.</summary>
    [Fact]
    public void Cancelled_waiter_does_not_let_its_successor_bypass_the_holder() => CoordinationWorld.Run(7, world =>
    {
        using var cancellation = new CancellationTokenSource();
        var held = world.Await(world["n1"].Lock("x").Acquire());
        var second = world["n2"].Lock("x").Acquire(cancellation.Token);
        world.AwaitKeys("x/", 2);
        var third = world["n3"].Lock("x").Acquire();
        world.AwaitKeys("x/", 3);

        cancellation.Cancel();
        Assert.Throws<TaskCanceledException>(() => world.Await(second));
        Assert.Equal(2, world.Keys("x/").Count);
        world.ExpectToWait(third);
        world.Await(held.DisposeAsync());
        world.Await(third);
    });

    /// <summary>
    /// Hazard 76: cancelling at any moment must neither report the lock as held too early nor leave it held without an owner.
    /// </summary>
    [Fact]
    public void Acquire_cancelled_at_any_moment_leaves_no_key() => CoordinationWorld.Run(8, world =>
    {
        var (held, cancelled) = (0, 0);
        for (var moment = TimeSpan.Zero; moment < TimeSpan.FromMilliseconds(12); moment += TimeSpan.FromMilliseconds(0.1))
        {
            using var cancellation = new CancellationTokenSource();
            var acquired = world["guest"].Lock("x").Acquire(cancellation.Token);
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
                Assert.True(acquired.IsCanceled);
                cancelled++;
            }

            Assert.Empty(world.Keys("x/"));
        }

        Assert.True(held > 5 && cancelled > 5, $"{held} were held, and {cancelled} cancelled.");
    });

    /// <summary>A lost command is retried and may be applied after later commands, even after the queue entry was removed.</summary>
    [Fact]
    public void Retry_applied_after_cancellation_leaves_no_key() => CoordinationWorld.Run(13, world =>
    {
        world.Await(world.Await(world["guest"].Lock("x").Acquire()).DisposeAsync());
        var cancelled = 0;
        for (var moment = TimeSpan.Zero; moment < TimeSpan.FromMilliseconds(4); moment += TimeSpan.FromMilliseconds(0.05))
        {
            using var cancellation = new CancellationTokenSource();
            var acquired = world["guest"].Lock("x").Acquire(cancellation.Token);
            world.World.RunFor(moment);
            world.World.Network.Around("guest").Reset();
            cancellation.Cancel();
            world.Await(() => acquired.IsCompleted);
            if (acquired.IsCompletedSuccessfully)
                world.Await(acquired.Result.DisposeAsync());
            else
                cancelled++;

            // Shorter than the lifetime of a spare session, whose expiry would also delete the key.
            world.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.Empty(world.Keys("x/"));
        }

        Assert.True(cancelled > 5, $"{cancelled} were cancelled.");
    });

    /// <summary>The client loses contact with the leader during an acquisition, so the outcome of some commands is unknown.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(8)]
    public void Partition_during_Acquire_leaves_the_lock_available(int milliseconds) => CoordinationWorld.Run(9, world =>
    {
        world.Await(world["n1"].Keys.Put("y", "1"));
        var acquired = world["guest"].Lock("x").Acquire();
        world.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        foreach (var node in CoordinationWorld.Members)
            world.World.Network.Between("guest", node).Partition();
        world.World.RunFor(TimeSpan.FromSeconds(6));
        world.World.Network.All.Heal();

        world.Await(() => acquired.IsCompleted);
        if (acquired.IsCompletedSuccessfully)
            world.Await(acquired.Result.DisposeAsync());
        else
            Assert.True(
                acquired.Exception!.InnerException is SmrRejectedException or SmrUnknownOutcomeException, acquired.Exception.ToString());
        world.Await(world["n1"].Lock("x").Acquire());
        Assert.Single(world.Keys("x/"));
    });

    [Fact]
    public void Partitioned_holder_sees_the_loss_before_the_next_waiter_acquires() => CoordinationWorld.Run(10, world =>
    {
        var options = new SessionOptions { TimeToLive = TimeSpan.FromSeconds(5), LockDelay = TimeSpan.FromSeconds(20) };
        var held = world.Await(world["guest"].Lock("x", options).Acquire());
        var next = world["n1"].Lock("x").Acquire();
        TimeSpan? lostAt = null, nextAt = null;
        held.Lost.Register(() => lostAt = world.World.Now);
        next.ContinueWith(_ => nextAt = world.World.Now, TaskContinuationOptions.ExecuteSynchronously);

        world.World.Network.Around("guest").Partition();
        var cutOffAt = world.World.Now;
        world.Await(next);
        Assert.True(lostAt < nextAt, $"It was lost at {lostAt}, and another's at {nextAt}.");
        Assert.True(nextAt - cutOffAt > options.LockDelay, "The lock delay was not kept.");
        Assert.False(held.IsHeld);
        Assert.True(next.Result.Token > held.Token);
    });

    [Fact]
    public void Waiter_whose_session_expired_rejoins_at_the_end_of_the_queue() => CoordinationWorld.Run(11, world =>
    {
        var held = world.Await(world["n1"].Lock("x").Acquire());
        var cutOff = world["guest"].Lock("x").Acquire();
        world.AwaitKeys("x/", 2);
        world.World.Network.Around("guest").Partition();
        world.World.RunFor(TimeSpan.FromMinutes(1));
        Assert.Single(world.Keys("x/"));
        var other = world["n2"].Lock("x").Acquire();
        world.AwaitKeys("x/", 2);

        world.World.Network.All.Heal();
        world.AwaitKeys("x/", 3);
        world.Await(held.DisposeAsync());
        world.Await(world.Await(other).DisposeAsync());
        Assert.True(world.Await(cutOff).IsHeld);
    });

    [Fact]
    public void Acquire_is_rejected_when_the_group_is_unreachable() => CoordinationWorld.Run(12, world =>
    {
        world.Await(world["n1"].Keys.Put("y", "1"));
        world.World.Network.Around("guest").Partition();
        Assert.Throws<SmrRejectedException>(() => world.Await(world["guest"].Lock("x").Acquire()));
    });
}
