using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Sessions;

/// <summary>Tests session expiry in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class SessionTimeTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);
    private static readonly SessionOptions TenSeconds = new() { TimeToLive = TimeSpan.FromSeconds(10) };

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 20_000)]
    [InlineData(3, -20_000)]
    public void Partitioned_owner_sees_the_session_end_before_its_keys_are_deleted(ulong seed, int drift) =>
        SimulatedWorld.Run(seed, world =>
    {
        var nodes = new SimulatedNodes(world, "holder");
        world["holder"].Clock.Drift(drift);
        var session = nodes.Await(nodes["holder"].OpenSession(TenSeconds));
        nodes.Await(nodes["holder"].Keys.Put("held", "x", session));
        world.RunFor(TimeSpan.FromSeconds(25 + (int)seed));
        Assert.True(session.IsAlive);

        world.Network.Around("holder").Partition();
        world.RunUntil(() => session.Ended.IsCancellationRequested, WaitTimeout);
        Assert.NotNull(nodes.Await(nodes["n1"].Keys.Get("held")));
        Assert.False(session.IsAlive);

        while (nodes.Await(nodes["n1"].Keys.Get("held")) is not null)
            world.RunFor(TimeSpan.FromMilliseconds(100));
    });

    [Fact]
    public void IsAlive_is_false_immediately_after_a_long_pause() => SimulatedWorld.Run(4, world =>
    {
        var nodes = new SimulatedNodes(world, "holder");
        var session = nodes.Await(nodes["holder"].OpenSession(TenSeconds));
        nodes.Await(nodes["holder"].Keys.Put("held", "x", session));

        world["holder"].Pause();
        world.RunFor(TimeSpan.FromMinutes(1));
        Assert.Null(nodes.Await(nodes["n1"].Keys.Get("held")));

        world["holder"].Resume();
        Assert.False(session.IsAlive);
        world.RunUntil(() => session.Ended.IsCancellationRequested, TimeSpan.FromMilliseconds(1));
    });

    [Fact]
    public void Sessions_survive_a_leader_election() => SimulatedWorld.Run(5, world =>
    {
        var nodes = new SimulatedNodes(world, "holder");
        var session = nodes.Await(nodes["holder"].OpenSession(TenSeconds));
        nodes.Await(nodes["holder"].Keys.Put("held", "x", session));
        for (var round = 0; round < 6; round++)
        {
            var member = $"n{(round % 3) + 1}";
            world[member].Crash();
            world.RunFor(TimeSpan.FromSeconds(10));
            nodes.Start(member);
            world.RunFor(TimeSpan.FromSeconds(5));
        }

        Assert.True(session.IsAlive);
        Assert.NotNull(nodes.Await(nodes["holder"].Keys.Get("held")));
    });

    [Fact]
    public void Keep_alives_of_1000_sessions_share_one_log_entry_per_third_of_the_time_to_live() => SimulatedWorld.Run(6, world =>
    {
        var nodes = new SimulatedNodes(world, "holder");
        var opening = new List<Task<Session>>();
        for (var i = 0; i < 1000; i++)
        {
            opening.Add(nodes["holder"].OpenSession(TenSeconds));
            world.RunFor(TimeSpan.FromMilliseconds(5));
        }

        var sessions = nodes.Await(Task.WhenAll(opening));
        world.RunFor(TimeSpan.FromSeconds(20));
        var before = LastIndex();
        world.RunFor(TimeSpan.FromMinutes(1));

        // The store's periodic expiry check adds some entries.
        var log = nodes.Await(Smr.Get(world["n1"].System).Client("coordination").Log(before + 1, LastIndex()));
        Assert.InRange(log.Count(line => line.Kind != "receipt"), 17, 30);
        Assert.All(sessions, session => Assert.True(session.IsAlive));

        long LastIndex() => nodes.Await(Smr.Get(world["n1"].System).Status("coordination")).LastLogIndex;
    });
}
