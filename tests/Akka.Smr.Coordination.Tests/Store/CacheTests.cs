using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Checks that keys cannot change while a live session caches them.</summary>
public sealed class CacheTests
{
    private readonly UnreplicatedStore _store = new();

    public CacheTests()
    {
        _store.Put("a/1", "old");
        foreach (var id in (int[])[1, 2, 3])
            _store.Execute<Protos.Sessions>(new OpenSession { Id = id, TimeToLiveMs = 10_000 });
    }

    [Theory]
    [InlineData("a/1", "")]
    [InlineData("a/", "a0")]
    public void A_write_waits_until_the_cache_is_returned(string key, string end)
    {
        Assert.Equal("a/1=old", Text(Assert.Single(Take(1, key, end).Kvs)));
        Assert.Equal(StoreError.Cached, _store.Refusal(Write("a/1")));
        Assert.Equal(StoreError.Cached, _store.Refusal(new DeleteRangeRequest { Key = Bytes("\0"), RangeEnd = Bytes("\0") }));
        _store.Put("b");

        Assert.Equal([1], Recall("a/1"));
        Assert.Equal([Span(key, end)], Recalled(1));
        Assert.Empty(Recalled(2));
        _store.Restore();
        Assert.Empty(_store.Execute<CacheHolders>(new ReturnCache { Session = 1, Spans = { Span(key, end) } }).Sessions);
        _store.Execute<PutResponse>(Write("a/1"));
        Assert.True(_store.State.Caches.IsEmpty);
    }

    [Fact]
    public void Recalled_key_cannot_be_cached_until_it_is_written()
    {
        Take(1, "a/1");
        Recall("a/1");
        Assert.Equal(StoreError.Recalled, _store.Refusal(new TakeCache { Session = 2, Span = Span("a/", "a0") }));
        _store.Execute<CacheHolders>(new ReturnCache { Session = 1 });
        _store.Execute<PutResponse>(Write("a/1"));
        Assert.Equal("a/1=new", Text(Assert.Single(Take(2, "a/", "a0").Kvs)));
    }

    [Fact]
    public void Recall_without_a_write_expires()
    {
        Take(1, "a/1");
        Recall("a/1");
        _store.Time += TimeSpan.FromSeconds(6);
        Assert.Empty(Recalled(1));
        Take(2, "a/1");
    }

    [Fact]
    public void Cache_of_an_expired_session_does_not_block_writes()
    {
        Take(1, "a/1");
        Take(2, "a/1");
        _store.Time += TimeSpan.FromSeconds(9);
        _store.Execute(new KeepAlive { Ids = { 2 } });
        _store.Time += TimeSpan.FromSeconds(1);
        Assert.Equal([2], Recall("a/1"));
        _store.Time += TimeSpan.FromSeconds(9);
        _store.Execute<PutResponse>(Write("a/1"));
    }

    [Fact]
    public void Recall_releases_the_recalling_sessions_own_cache_of_the_key()
    {
        Take(1, "a/1");
        Take(1, "b");
        Assert.Empty(Recall("a/1", session: 1));
        _store.Execute<PutResponse>(Write("a/1"));
        Assert.Equal(StoreError.Cached, _store.Refusal(Write("b")));
    }

    [Fact]
    public void Keys_of_a_closed_session_are_deleted_after_other_caches_return_them()
    {
        _store.Put("mine", session: 3);
        Take(1, "mine");
        Assert.Equal(3, Assert.Single(_store.Execute<Protos.Sessions>(new CloseSession { Id = 3 }).Sessions_).Id);
        Assert.Empty(_store.Execute<Protos.Sessions>(new KeepAlive { Ids = { 3 } }).Sessions_);
        Assert.Equal([Span("mine")], Recalled(1));
        _store.Time += TimeSpan.FromSeconds(1);
        _store.Execute(new EndSessions());
        Assert.Equal(["mine="], _store.Read("mine"));

        _store.Execute<CacheHolders>(new ReturnCache { Session = 1 });
        _store.Time += TimeSpan.FromSeconds(1);
        _store.Execute(new EndSessions());
        Assert.Empty(_store.Read("mine"));
        Assert.Null(_store.State.Sessions.Find(3));
    }

    [Fact]
    public void Writes_eventually_succeed_when_the_cache_tables_are_full()
    {
        for (var i = 0; i < 1024; i++)
            Take(1, $"b/{i:0000}", "b0");
        Assert.Equal(StoreError.TooMany, _store.Refusal(new TakeCache { Session = 2, Span = Span("c", "d") }));
        for (var i = 0; i < 1024; i++)
            Recall($"b/{i:0000}");
        Assert.Equal(StoreError.TooMany, _store.Refusal(new RecallCache { Spans = { Span("more") } }));

        _store.Time += TimeSpan.FromSeconds(6);
        Assert.Equal([1], Recall("b/9"));
        _store.Execute<CacheHolders>(new ReturnCache { Session = 1 });
        _store.Put("b/9");
    }

    [Fact]
    public void TakeCache_requires_a_live_session_and_a_key()
    {
        Assert.Equal(StoreError.SessionNotFound, _store.Refusal(new TakeCache { Session = 9, Span = Span("a") }));
        Assert.Equal(StoreError.EmptyKey, _store.Refusal(new TakeCache { Session = 1 }));
    }

    private static PutRequest Write(string key) => new() { Key = Bytes(key), Value = Bytes("new") };

    private RangeResponse Take(long session, string key, string end = "") =>
        _store.Execute<RangeResponse>(new TakeCache { Session = session, Span = Span(key, end) });

    private long[] Recall(string key, long session = 0) =>
        [.. _store.Execute<CacheHolders>(new RecallCache { Spans = { Span(key) }, Session = session }).Sessions];

    private KeySpan[] Recalled(long session) => [.. _store.Execute<Changes>(new ReadChanges { Session = session }).Recalled];
}
