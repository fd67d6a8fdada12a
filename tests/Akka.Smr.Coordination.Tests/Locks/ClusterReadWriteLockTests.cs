using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Locks;

public sealed class ClusterReadWriteLockTests
{
    [Fact]
    public void Readers_share_the_lock_and_a_writer_is_exclusive() => CoordinationWorld.Run(1, world =>
    {
        var one = world.Await(world["n1"].ReadWriteLock("x").AcquireRead());
        var other = world.Await(world["n2"].ReadWriteLock("x").AcquireRead());
        Assert.Null(world.Await(world["n3"].ReadWriteLock("x").TryAcquireWrite()));
        var writer = world["n3"].ReadWriteLock("x").AcquireWrite();
        world.AwaitKeys("x.rw/", 3);
        world.Await(one.DisposeAsync());
        world.ExpectToWait(writer);
        world.Await(other.DisposeAsync());

        var writing = world.Await(writer);
        Assert.True(writing.Token > other.Token);
        Assert.Null(world.Await(world["n1"].ReadWriteLock("x").TryAcquireRead()));
        world.Await(writing.DisposeAsync());
        Assert.NotNull(world.Await(world["n1"].ReadWriteLock("x").TryAcquireRead()));
    });

    [Fact]
    public void A_writer_does_not_starve() => CoordinationWorld.Run(2, world =>
    {
        var reader = world.Await(world["n1"].ReadWriteLock("x").AcquireRead());
        var writer = world["n2"].ReadWriteLock("x").AcquireWrite();
        world.AwaitKeys("x.rw/", 2);
        var late = new[] { world["n1"].ReadWriteLock("x").AcquireRead(), world["n3"].ReadWriteLock("x").AcquireRead() };
        Assert.Null(world.Await(world["n3"].ReadWriteLock("x").TryAcquireRead()));
        world.ExpectToWait(Task.WhenAny(late));

        world.Await(reader.DisposeAsync());
        var writing = world.Await(writer);
        world.ExpectToWait(Task.WhenAny(late));
        world.Await(writing.DisposeAsync());
        world.Await(Task.WhenAll(late));
    });
}
