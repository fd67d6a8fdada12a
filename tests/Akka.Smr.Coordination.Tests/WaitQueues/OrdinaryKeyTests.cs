using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.WaitQueues;

/// <summary>Keys that are under the name of a recipe but belong to no holder or waiter.</summary>
[Hazard(88)]
[Trait("Category", "Slow")]
public sealed class OrdinaryKeyTests
{
    [Fact]
    public void Lock_and_election_ignore_ordinary_keys_and_still_exclude() => CoordinationWorld.Run(1, world =>
    {
        var keys = world["n1"].Keys;
        world.Await(keys.Put("stock/apples", "12"));
        world.Await(keys.Put("stock/pears", "3", world.Await(world["n1"].OpenSession())));
        world.Await(keys.Put("stock/42", "1"));
        world.Await(keys.Put("stock/42", "2"));
        Assert.Null(world.Await(world["n2"].Election("stock").Leader()));

        var leader = world.Await(world["n2"].Election("stock").Campaign("n2"));
        world.Await(keys.Put("stock/plums", new byte[100_000]));
        world.Await(keys.Put("stock/figs", new byte[100_000]));
        Assert.Equal("n2", world.Await(world["guest"].Election("stock").Leader())?.Value);
        Assert.Null(world.Await(world["guest"].Lock("stock").TryAcquire()));
        var next = world["guest"].Lock("stock").Acquire();
        world.ExpectToWait(next);
        world.Await(leader.DisposeAsync());
        Assert.True(world.Await(next).IsHeld);
    });

    [Fact]
    public void Holder_is_found_beyond_several_pages_of_ordinary_keys() => CoordinationWorld.Run(2, world =>
    {
        Fill("a");
        var held = world.Await(world["n1"].Lock("x").Acquire());
        Fill("b");
        Assert.Null(world.Await(world["n2"].Lock("x").TryAcquire()));
        Assert.Equal(held.Token, world.Await(world["n2"].Election("x").Leader())?.Token);

        void Fill(string name)
        {
            foreach (var chunk in Enumerable.Range(0, 1500).Chunk(100))
                world.Await(world["n1"].Keys.Transact([], [.. chunk.Select(i => KeyOperation.Put($"x/{name}-{i}", ""))]));
        }
    });

    [Fact]
    public void Ordinary_key_with_the_name_of_the_session_is_left_alone() => CoordinationWorld.Run(3, world =>
    {
        // The released session is reused by the next acquisition.
        var first = world.Await(world["n1"].Lock("x").Acquire());
        var key = Assert.Single(world.Keys("x/"));
        world.Await(first.DisposeAsync());
        world.Await(world["n2"].Keys.Put(key, "data"));

        var held = world.Await(world["n1"].Lock("x").Acquire());
        Assert.Null(world.Await(world["n2"].Lock("x").TryAcquire()));
        world.Await(held.DisposeAsync());
        Assert.Equal("data", world.Await(world["n2"].Keys.Get(key))?.Text);
    });

    [Fact]
    public void Other_recipes_ignore_ordinary_keys() => CoordinationWorld.Run(4, world =>
    {
        var node = world["n1"];
        foreach (var key in new[] { "x.rw/write-up", "x.permits/held/note", "x.permits/line/note", "x.takers/note" })
            world.Await(node.Keys.Put(key, "data"));
        world.Await(node.Queue("x").Add("item"));

        Assert.NotNull(world.Await(node.ReadWriteLock("x").TryAcquireRead()));
        Assert.Null(world.Await(node.ReadWriteLock("x").TryAcquireWrite()));
        Assert.NotNull(world.Await(node.Semaphore("x", 2).TryAcquire()));
        world.Await(node.Semaphore("x", 2).Acquire());
        Assert.Null(world.Await(node.Semaphore("x", 2).TryAcquire()));
        Assert.Equal("item", world.Await(node.Queue("x").Take()).Text);
    });

    [Theory]
    [InlineData("x.barrier/in/note", "2")]
    [InlineData("x.barrier/open", "no number")]
    public void Barrier_names_an_ordinary_key_in_its_error(string key, string value) => CoordinationWorld.Run(5, world =>
    {
        world.Await(world["n1"].Keys.Put(key, value));
        var refusal = Assert.Throws<InvalidOperationException>(() => world.Await(world["n1"].Barrier("x", 2).Enter()));
        Assert.Contains(key, refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Keys_of_other_etcd_clients_still_hold_the_lock() => CoordinationWorld.Run(6, world =>
    {
        var node = world["n1"];
        var (session, resumed) = (world.Await(node.OpenSession()), world.Await(node.OpenSession()));
        world.Await(node.Keys.Put($"decimal/{session.Id}", "", session));
        world.Await(node.Keys.Put($"padded/{session.Id:X16}", "", session));
        world.Await(node.Keys.Put($"resumed/{session.Id:x}", "", session));
        world.Await(node.Keys.Put($"resumed/{session.Id:x}", "", resumed));
        Assert.All(["decimal", "padded", "resumed"], name => Assert.Null(world.Await(node.Lock(name).TryAcquire())));
    });
}
