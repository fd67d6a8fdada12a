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
    public async Task A_session_its_keys_a_watch_and_a_cache_outlive_each_member()
    {
        await using var nodes = await CoordinationNodes.Start();
        await using var session = await nodes.Outside.OpenSession(new() { TimeToLive = TimeSpan.FromMinutes(1) });
        await nodes.Outside.Keys.Put("round/0", "here", session);
        var cache = nodes.Outside.Keys.Cached(KeyRange.Prefix("round/"));
        await using var watch = nodes.Outside.Keys.Watch(KeyRange.Prefix("round/")).GetAsyncEnumerator();
        for (var round = 1; round <= 3; round++)
        {
            var leader = await nodes.Leader();
            var next = watch.MoveNextAsync();
            Assert.Equal(round, (await cache.List()).Count);
            await nodes.Kill(leader);
            await nodes.Outside.Keys.Put($"round/{round}", "there", session);
            Assert.Equal(round + 1, (await cache.List()).Count);
            Assert.True(await next.AsTask().WaitAsync(CoordinationNodes.Patience));
            Assert.Equal($"round/{round}", watch.Current.Entry.Key);
            nodes.Restart(leader);
        }

        Assert.True(session.IsAlive);
    }

    [Fact]
    public async Task A_node_that_leaves_takes_its_sessions_with_it()
    {
        await using var nodes = await CoordinationNodes.Start();
        var session = await nodes.Outside.OpenSession(new() { TimeToLive = TimeSpan.FromHours(1) });
        await nodes.Outside.Keys.Put("guest", "here", session);
        await CoordinatedShutdown.Get(nodes.System(CoordinationNodes.Members)).Run(CoordinatedShutdown.ClrExitReason.Instance);
        Assert.True(session.Ended.IsCancellationRequested);
        Assert.Null(await nodes[0].Keys.Get("guest"));
    }
}
