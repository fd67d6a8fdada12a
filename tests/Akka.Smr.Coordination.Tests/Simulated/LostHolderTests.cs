using Akka.Coordination;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.WaitQueues;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>A process at the old primary still trusts what it got from the store when the standby is promoted.</summary>
[Trait("Category", "Slow")]
public sealed class LostHolderTests
{
    private static readonly SessionOptions Long = new() { TimeToLive = TimeSpan.FromSeconds(20) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lost_lock_is_granted_only_after_its_holder_has_stopped(bool isSessionKnown) => Run((sites, east, west) =>
    {
        // The session returns to the pool, and takes the next lock.
        if (isSessionKnown)
            sites.Await(sites.Await(east.Lock("other", Long).Acquire()).DisposeAsync().AsTask());
        var lost = Lose(sites, () => east.Lock("printer", Long).Acquire());
        var options = isSessionKnown ? null : Long;
        sites.Await(west.Keys.Put("not delayed", "1", sites.Await(west.OpenSession())));
        Assert.Null(sites.Await(west.Lock("printer", options).TryAcquire()));
        Assert.Null(sites.Await(west.Semaphore("pool", 2, options).TryAcquire()));
        Assert.False(lost.Lost.IsCancellationRequested);

        Task[] calls =
        [
            west.Lock("printer", options).Acquire(), west.Semaphore("pool", 2, options).Acquire(),
            west.Election("chair", options).Campaign("west"),
        ];
        sites.Await(Task.WhenAny(calls));

        Assert.True(lost.Lost.IsCancellationRequested);
        sites.Await(Task.WhenAll(calls));
        Assert.NotNull(sites.Await(west.Semaphore("pool", 2, options).TryAcquire()));
        Assert.DoesNotContain("two holders", sites.WarningsOf(West), StringComparison.Ordinal);
    });

    [Fact]
    public void Known_session_with_an_ordinary_key_delays_locks() => Run(static (sites, east, west) =>
    {
        // An etcd client uses one lease for its registration and its locks.
        var session = sites.Await(east.OpenSession(Long));
        sites.Await(east.Keys.Put("workers/east", "ready", session));
        Lose(sites, () => east.Keys.Put($"printer/{session.Id:x}", "", session));

        sites.Await(west.Lock("printer", new SessionOptions { TimeToLive = TimeSpan.FromSeconds(2) }).Acquire());

        Assert.False(session.IsAlive);
    });

    [Fact]
    public void Lost_Akka_lease_is_granted_only_after_its_owner_has_stopped() => Run(static (sites, east, west) =>
    {
        var (lost, next) = (LeaseOf(east, "east"), LeaseOf(west, "west"));
        Assert.True(Lose(sites, lost.Acquire) && lost.CheckLease());

        var timeout = Assert.Throws<LeaseTimeoutException>(() => sites.Await(next.Acquire()));
        Assert.Contains("may have lost an owner", timeout.Message, StringComparison.Ordinal);
        sites.RunFor(1);
        Assert.True(sites.Await(next.Acquire()));
        Assert.False(lost.CheckLease());
    });

    [Fact]
    public void Akka_lease_is_free_after_its_heartbeat_timeout_despite_a_longer_session() => Run(static (sites, east, west) =>
    {
        sites.Await(east.OpenSession(new SessionOptions { TimeToLive = TimeSpan.FromMinutes(1) }));
        Lose(sites, () => east.Keys.Put("k", "lost"));
        sites.RunFor(15);

        // The split brain resolver asks only once, and downs its side after a failure.
        Assert.True(sites.Await(LeaseOf(west, "west").Acquire()));
    });

    [Fact]
    public void Wait_ends_at_its_limit_with_a_warning() => Run(static (sites, east, west) =>
    {
        var lost = Lose(sites, () => east.Lock("printer", Long).Acquire());

        sites.Await(west.Lock("printer", Long).Acquire());

        Assert.False(lost.Lost.IsCancellationRequested);
        Assert.Contains("max-wait-after-fork is 00:00:01", sites.WarningsOf(West), StringComparison.Ordinal);
    }, "session.max-wait-after-fork = 1 s");

    [Fact]
    public void Waiter_whose_own_key_is_lost_is_not_first_in_the_empty_queue() => Run(static (sites, east, west) =>
    {
        var token = Lose(sites, () => east.Lock("printer").Acquire()).Token;
        var queue = new WaitQueue(west, KeyBytes.Of("printer/"), includesNested: false);

        Assert.False(sites.Await(queue.WaitForPredecessors("", token, null, static () => Task.FromResult(false), default)));
    });

    [Fact]
    public void Write_waits_until_a_cache_from_before_the_fork_has_expired() => Run(static (sites, east, west) =>
    {
        sites.Await(east.Keys.Put("k", "old"));
        var cache = east.Keys.Cached(KeyRange.Prefix("k"));
        sites.Await(cache.Get("k").AsTask());
        Lose(sites, () => cache.Get("k").AsTask());
        Assert.True(cache.Get("k").AsTask().IsCompletedSuccessfully);

        sites.Await(west.Keys.Put("k", "new"));

        Assert.False(cache.Get("k").AsTask().IsCompletedSuccessfully);
    }, "cache.time-to-live = 15 s");

    private static Lease LeaseOf(Coordination node, string owner)
    {
        node.Host.Settings.InjectTopLevelFallback(SmrLease.DefaultConfiguration);
        return LeaseProvider.Get(node.Host).GetLease("singleton", SmrLease.ConfigPath, owner);
    }

    /// <summary>Makes a call that the standby misses, stops the primary's majority, and promotes the standby.</summary>
    private static T Lose<T>(SimulatedSites sites, Func<Task<T>> call)
    {
        sites.RunFor(1);
        sites.World.Network.Across(East, West).Partition();
        var result = sites.Await(call());
        sites.Crash(["e2", "e3"]);
        sites.Promote();
        return result;
    }

    private static void Run(Action<SimulatedSites, Coordination, Coordination> script, string hocon = "") => SimulatedWorld.Run(1, world =>
    {
        var sites = new SimulatedSites(
            world, "coordination", static node => Coordination.Get(node.System), more: _ => $"akka.smr.coordination {{ {hocon} }}");
        sites.RunFor(5);
        script(sites, Coordination.Get(world["e1"].System), Coordination.Get(world["w1"].System));
    });
}
