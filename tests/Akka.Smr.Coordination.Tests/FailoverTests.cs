using Akka.Actor;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests;

/// <summary>Tests all features together in real time, while members are killed and restarted.</summary>
[Trait("Category", "Slow")]
public sealed class FailoverTests
{
    [Fact]
    public async Task Session_keys_watch_and_cache_survive_repeated_leader_failures()
    {
        await using var nodes = await CoordinationNodes.Start();
        await using var session = await nodes.ClientNode.OpenSession(new() { TimeToLive = TimeSpan.FromMinutes(1) });
        await nodes.ClientNode.Keys.Put("round/0", "here", session);
        var cache = nodes.ClientNode.Keys.Cached(KeyRange.Prefix("round/"));
        await using var watch = nodes.ClientNode.Keys.Watch(KeyRange.Prefix("round/")).GetAsyncEnumerator();
        for (var round = 1; round <= 3; round++)
        {
            var leader = await nodes.Leader();
            var next = watch.MoveNextAsync();
            Assert.Equal(round, (await cache.List()).Count);
            await nodes.Kill(leader);
            await nodes.ClientNode.Keys.Put($"round/{round}", "there", session);
            Assert.Equal(round + 1, (await cache.List()).Count);
            Assert.True(await next.AsTask().WaitAsync(CoordinationNodes.WaitTimeout));
            Assert.Equal($"round/{round}", watch.Current.Entry.Key);
            nodes.Restart(leader);
        }

        Assert.True(session.IsAlive);
    }

    [Fact]
    public async Task Coordinated_shutdown_closes_the_sessions_of_the_node()
    {
        await using var nodes = await CoordinationNodes.Start();
        var session = await nodes.ClientNode.OpenSession(new() { TimeToLive = TimeSpan.FromHours(1) });
        await nodes.ClientNode.Keys.Put("guest", "here", session);
        await CoordinatedShutdown.Get(nodes.System(CoordinationNodes.Members)).Run(CoordinatedShutdown.ClrExitReason.Instance);
        Assert.True(session.Ended.IsCancellationRequested);
        Assert.Null(await nodes[0].Keys.Get("guest"));
    }
}
