using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.WaitQueues;

/// <summary>An operator deletes or overwrites the key of a holder whose session is alive.</summary>
[Hazard(88)]
[Trait("Category", "Slow")]
public sealed class KeyLossTests
{
    private const string Entry = "services/web/one";

    private static readonly ServiceInstance Web = new() { Service = "web", Id = "one", Address = "one:80" };

    [Fact]
    public void Leader_is_notified_when_its_key_is_deleted() => CoordinationWorld.Run(1, world =>
    {
        var old = world.Await(world["guest"].Election("x").Campaign("old"));
        var key = Assert.Single(world.Keys("x/"));
        var next = world["n2"].Election("x").Campaign("next");
        world.Await(old.Proclaim("still old"));
        world.ExpectToWait(next);
        Assert.True(old.IsHeld);

        world.Await(world["n3"].Keys.Delete(key));
        var successor = world.Await(next);
        world.Await(() => old.Lost.IsCancellationRequested);
        Assert.False(old.IsHeld);
        Assert.Throws<NoLongerHeldException>(() => world.Await(old.Proclaim("late")));
        world.Await(old.DisposeAsync());
        Assert.Equal(successor.Token, world.Await(world["n1"].Election("x").Leader())?.Token);
    });

    [Fact]
    public void Every_kind_of_holder_is_notified_when_its_key_is_deleted() => CoordinationWorld.Run(2, world =>
    {
        var node = world["n1"];
        world.Await(node.Queue("x").Add("item"));
        CancellationToken[] lost =
        [
            world.Await(node.Lock("x").TryAcquire())!.Lost,
            world.Await(node.ReadWriteLock("x").AcquireRead()).Lost,
            world.Await(node.Semaphore("x", 2).Acquire()).Lost,
            world.Await(node.Barrier("x", 1).Enter()).Lost,
            world.Await(node.Queue("x").Take()).Lost,
        ];
        world.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(lost, token => token.IsCancellationRequested);
        world.Await(world["n2"].Keys.Delete(KeyRange.All));
        world.Await(() => lost.All(token => token.IsCancellationRequested));
    });

    [Fact]
    public void Overwritten_key_releases_the_lock_and_fences_the_holder() => CoordinationWorld.Run(3, world =>
    {
        var held = world.Await(world["n1"].Lock("x").Acquire());
        var key = Assert.Single(world.Keys("x/"));
        var next = world["n2"].Lock("x").Acquire();
        world.ExpectToWait(next);

        world.Await(world["n3"].Keys.Put(key, "without a session"));
        world.Await(next);
        Assert.False(world.Await(world["n1"].Keys.Transact([held.StillHeld], [KeyOperation.Put("y", "late")])).Succeeded);
        world.Await(() => held.Lost.IsCancellationRequested);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Holder_that_missed_history_checks_its_key(bool isDeletedMeanwhile) => CoordinationWorld.Run(4, world =>
    {
        var keys = world["n1"].Keys;
        var held = world.Await(world["guest"].Lock("x", new SessionOptions { TimeToLive = TimeSpan.FromHours(1) }).Acquire());
        world.World.Network.Around("guest").Partition();
        if (isDeletedMeanwhile)
            world.Await(keys.Delete(KeyRange.Prefix("x/")));

        // More than a replica keeps for established watches.
        for (var i = 0; i < 50; i++)
            world.Await(keys.Put("large", new byte[100_000]));
        world.Await(keys.Compact(world.Await(keys.Put("large", ""))));
        world.World.Network.All.Heal();
        if (!isDeletedMeanwhile)
        {
            world.World.RunFor(TimeSpan.FromSeconds(20));
            Assert.True(held.IsHeld);
            world.Await(keys.Delete(KeyRange.Prefix("x/")));
        }

        world.Await(() => held.Lost.IsCancellationRequested);
    });

    [Fact]
    public void Completing_an_item_with_its_own_Lost_token_succeeds() => CoordinationWorld.Run(5, world =>
    {
        foreach (var node in Enumerable.Repeat(CoordinationWorld.Nodes, 5).SelectMany(nodes => nodes))
        {
            world.Await(world[node].Queue("x").Add("item"));
            var item = world.Await(world[node].Queue("x").Take());
            world.World.RunFor(TimeSpan.FromMilliseconds(50));
            world.Await(item.Complete(item.Lost));
        }

        Assert.Empty(world.Keys("x.queue/"));
    });

    [Fact]
    public void Deleted_service_entry_is_registered_again() => CoordinationWorld.Run(6, world =>
    {
        var web = world.Await(world["guest"].Services.Register(Web));
        world.Await(web.Report(ServiceHealth.Warning));
        for (var round = 0; round < 3; round++)
        {
            Assert.Equal(1, world.Await(world["n1"].Keys.Delete(Entry)));
            world.AwaitKeys(Entry, 1);
        }

        Assert.Equal(ServiceHealth.Warning, Assert.Single(world.Await(world["n2"].Services.Find("web")).Instances).Health);
        world.Await(web.Report(ServiceHealth.Passing));
        world.Await(web.DisposeAsync());
        Assert.Empty(world.Keys(Entry));
    });

    [Fact]
    public void Service_whose_session_is_revoked_is_registered_again() => CoordinationWorld.Run(7, world =>
    {
        var web = world.Await(world["guest"].Services.Register(Web, new() { Session = new() { TimeToLive = TimeSpan.FromHours(1) } }));
        var session = world.Await(world["n1"].Keys.Get(Entry))!.Session;
        world.Await(world["n1"].Store.Execute<Protos.Sessions>(new CloseSession { Id = session }));
        world.AwaitKeys(Entry, 1);
        world.Await(web.Report(ServiceHealth.Warning));
    });

    [Fact]
    public void Unchanged_report_of_a_replaced_service_fails() => CoordinationWorld.Run(8, world =>
    {
        var old = world.Await(world["n1"].Services.Register(Web));
        world.Await(world["n2"].Services.Register(Web with { Address = "two:80" }));
        world.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Throws<NoLongerHeldException>(() => world.Await(old.Report(ServiceHealth.Passing)));
        Assert.Equal("two:80", Assert.Single(world.Await(world["n3"].Services.Find("web")).Instances).Address);
    });
}
