using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Tests the opening, expiry and removal of sessions and their keys.</summary>
public sealed class SessionTests
{
    private readonly UnreplicatedStore _store = new();

    [Fact]
    public void Expired_session_cannot_be_renewed_and_keeps_its_keys_for_the_lock_delay()
    {
        Open(7, lockDelayMs: 3000);
        _store.Put("lock", session: 7);

        Advance(seconds: 5);
        Assert.Empty(_store.Execute<Protos.Sessions>(new KeepAlive { Ids = { 7 } }).Sessions_);
        Assert.Equal(StoreError.SessionNotFound, _store.Refusal(new PutRequest { Key = Bytes("more"), Lease = 7 }));
        Assert.Equal(0, Assert.Single(_store.Execute<Protos.Sessions>(new GetSessions { Ids = { 7 } }).Sessions_).LeftMs);
        Assert.Equal(["lock="], _store.Read("lock"));

        Advance(seconds: 3);
        Assert.Empty(_store.Read("lock"));
        Assert.Empty(_store.Execute<Protos.Sessions>(new GetSessions()).Sessions_);
    }

    [Fact]
    public void All_keys_of_a_session_are_deleted_in_one_revision()
    {
        Open(7);
        _store.Put("b", session: 7);
        _store.Put("a", session: 7);
        _store.Put("c");
        _store.Execute<Protos.Sessions>(new CloseSession { Id = 7 });
        Assert.Equal(["5 -a", "5 -b"], _store.Changes(after: 4));
    }

    [Fact]
    public void Key_overwritten_without_its_session_survives_the_session()
    {
        Open(7);
        _store.Put("a", session: 7);
        _store.Put("a", "kept");
        _store.Execute<Protos.Sessions>(new CloseSession { Id = 7 });
        Assert.Equal(["a=kept"], _store.Read("a"));
    }

    [Fact]
    public void A_session_without_keys_ends_without_a_revision()
    {
        Open(7);
        Advance(seconds: 5);
        Assert.Equal((1, 0), (_store.State.Revision, _store.State.Sessions.Count));
    }

    [Fact]
    public void Generated_session_ids_are_never_reused()
    {
        var ids = new HashSet<long>();
        for (var i = 0; i < 100; i++)
        {
            var id = Assert.Single(_store.Execute<Protos.Sessions>(new OpenSession { TimeToLiveMs = 1000 }).Sessions_).Id;
            Assert.True(ids.Add(id));
            _store.Execute<Protos.Sessions>(new CloseSession { Id = id });
            _store.Restore();
        }
    }

    [Fact]
    public void An_id_that_is_in_use_is_refused()
    {
        Open(7);
        Assert.Equal(StoreError.SessionExists, _store.Refusal(new OpenSession { Id = 7 }));
        Assert.Equal(StoreError.TimeToLiveTooLarge, _store.Refusal(new OpenSession { Id = 8, TimeToLiveMs = long.MaxValue }));
        Assert.Equal(StoreError.SessionNotFound, _store.Refusal(new CloseSession { Id = 8 }));
    }

    [Fact]
    public void Many_expired_sessions_are_removed_in_batches()
    {
        for (var id = 1; id <= 1000; id++)
            Open(id);
        _store.Time += TimeSpan.FromSeconds(5);
        var batches = 0;
        for (; _store.State.Sessions.Count > 0; batches++)
            _store.Execute(new EndSessions());
        Assert.InRange(batches, 2, 10);
    }

    private void Open(long id, long lockDelayMs = 0) =>
        _store.Execute<Protos.Sessions>(new OpenSession { Id = id, TimeToLiveMs = 5000, LockDelayMs = lockDelayMs });

    private void Advance(int seconds)
    {
        _store.Time += TimeSpan.FromSeconds(seconds);
        _store.Execute(new EndSessions());
    }
}
