using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Sessions;

[Collection(SharedNodes.Name)]
public sealed class SessionTests(CoordinationNodes nodes)
{
    private readonly string _prefix = nodes.NewPrefix();

    private KeyStore Keys => nodes.ClientNode.Keys;

    [Fact]
    public async Task Keys_are_deleted_when_their_session_closes()
    {
        var session = await nodes.ClientNode.OpenSession();
        Assert.True(session.IsAlive);
        await Keys.Put(_prefix + "a", "x", session);
        await Keys.PutNext(_prefix, "y"u8.ToArray(), session);
        await Keys.Transact([], [KeyOperation.Put(_prefix + "b", "z", session)]);
        await Keys.Put(_prefix + "stays", "x");
        Assert.Equal(4, (await Keys.List(KeyRange.Prefix(_prefix))).Count);
        Assert.Equal(session.Id, (await Keys.Get(_prefix + "a"))!.Session);

        await session.DisposeAsync();
        Assert.True(session.Ended.IsCancellationRequested);
        Assert.False(session.IsAlive);
        Assert.Equal(_prefix + "stays", (await Keys.List(KeyRange.Prefix(_prefix))).Entries.Single().Key);
        await session.DisposeAsync();

        var late = await Assert.ThrowsAsync<StoreRefusedException>(() => Keys.Put(_prefix + "a", "x", session));
        Assert.Equal(StoreRefusedException.SessionNotFound, late.Code);
    }

    [Fact]
    public async Task Session_closed_in_the_store_signals_Ended_on_its_node()
    {
        var session = await nodes.ClientNode.OpenSession(new SessionOptions { TimeToLive = TimeSpan.FromSeconds(3) });
        await nodes[0].Store.Execute<Protos.Sessions>(new Protos.CloseSession { Id = session.Id });
        await Ended(session);
    }

    [Fact]
    public async Task Out_of_range_session_options_are_rejected()
    {
        await Assert.ThrowsAsync<ArgumentException>(
            () => nodes.ClientNode.OpenSession(new SessionOptions { TimeToLive = TimeSpan.FromMilliseconds(999) }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => nodes.ClientNode.OpenSession(new SessionOptions { LockDelay = TimeSpan.FromSeconds(-1) }));
    }

    private static async Task Ended(Session session)
    {
        var ended = new TaskCompletionSource();
        await using var registration = session.Ended.Register(ended.SetResult);
        await ended.Task.WaitAsync(CoordinationNodes.WaitTimeout);
    }
}
