using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>
/// Tests queries with a read bound. The local replica answers immediately or declines, and the fallback query also carries the bound.
/// </summary>
[Trait("Category", "Slow")]
public sealed class BoundedQueryTests : ProxyTest
{
    private static readonly ReadBound SomeBound = ReadBound.AtLeast(3).And(ReadBound.NoOlderThan(TimeSpan.FromSeconds(2)));

    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;

    public BoundedQueryTests() => (_local, _n1) = (Replica("local"), Replica("n1"));

    [Fact]
    public void Bounded_query_is_answered_by_the_local_replica_first()
    {
        var result = Client(ProxyWithLocalReplica(_local, Group, _n1)).Query<Total>(new Get("x"), SomeBound);
        var batch = _local.Queries();
        _local.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.True(batch.AnswerImmediately);
        Assert.Equal(SomeBound, batch.Requests.Single().Bound);
        Assert.Equal((new Total(5), 7), (Within(result).Value, Within(result).Index));
    }

    [Fact]
    [Hazard(60)]
    public void Query_that_the_local_replica_declines_is_resent_as_linearizable_with_its_bound()
    {
        var proxy = ProxyWithLocalReplica(_local, ShortBackoff, _n1);
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        _local.Reply(_local.Queries().Requests, ReplyKind.TooOld);
        var again = _local.Queries();
        _local.Refuse(again.Requests, RefusalReason.NotLeader);
        var elsewhere = _n1.Queries();
        _n1.ReplyWith(elsewhere.Requests.Single(), new Total(5));

        ExpectMsg(new Total(5));
        Assert.All([again, elsewhere], batch =>
        {
            // A replica that does not support bounds therefore treats it as a linearizable query and never returns stale state.
            Assert.Equal((ReadConsistency.Linearizable, false), (batch.Consistency, batch.AnswerImmediately));
            Assert.Equal(SomeBound, batch.Requests.Single().Bound);
        });
    }

    [Fact]
    public void Queries_waiting_for_a_leader_do_not_block_a_bounded_query()
    {
        var proxy = ProxyWithLocalReplica(_local, Group, _n1);
        for (var i = 0; i < ProxyRouting.DefaultQueryBatches; i++)
        {
            proxy.Tell(new Get("x"), ActorRefs.NoSender);
            Assert.False(_local.Queries().AnswerImmediately);
        }

        proxy.Tell(new Get("x"), ActorRefs.NoSender);
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        var batch = _local.Queries();
        Assert.True(batch.AnswerImmediately);
        _local.ReplyWith(batch.Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));
    }

    [Theory]
    [InlineData(RefusalReason.Halted)]
    [InlineData(RefusalReason.NotLeader)]
    internal void Local_replica_that_refuses_is_skipped(RefusalReason reason)
    {
        var proxy = ProxyWithLocalReplica(_local, Group, _n1);
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        _local.Refuse(_local.Queries().Requests, reason, _n1.Address);
        _local.Refuse(_local.Queries().Requests, reason, _n1.Address);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));

        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(6));
        ExpectMsg(new Total(6));
    }

    [Fact]
    public void Unresponsive_local_replica_is_also_skipped_by_queued_queries()
    {
        var proxy = ProxyWithLocalReplica(
            _local, ShortTimeouts with { MaxInflightBatches = 1, RequestTimeout = TimeSpan.FromSeconds(30) }, _n1);
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        _local.Queries();
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);

        for (var answered = 0; answered < 2;)
        {
            // The local replica is retried in its turn and still does not respond.
            var requests = _n1.Queries().Requests;
            answered += requests.Count;
            foreach (var request in requests)
                _n1.ReplyWith(request, new Total(5));
        }

        ExpectMsg(new Total(5));
        ExpectMsg(new Total(5));
    }

    [Fact]
    public void Bounded_query_without_a_local_replica_goes_directly_to_the_leader()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), SomeBound);
        var batch = _n1.Queries();
        _n1.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.False(batch.AnswerImmediately);
        Assert.Equal(new Total(5), Within(result).Value);
    }

    [Fact]
    public void Bound_of_index_zero_is_sent_as_a_local_read()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(0));
        var batch = _n1.Queries();
        _n1.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.Equal((ReadConsistency.Local, null), (batch.Consistency, batch.Requests.Single().Bound));
        Assert.Equal(new Total(5), Within(result).Value);
    }

    [Fact]
    public void Index_beyond_the_end_of_the_log_is_rejected_with_both_indexes()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(8));
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("Index 8 lies beyond the end of the log, which is at 7", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Rejection_names_the_bound_if_no_replica_is_fresh_enough()
    {
        Clock.Pause();
        var result = Client(ProxyWithLocalReplica(_local, ShortTimeouts, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(8));
        _local.Reply(_local.Queries().Requests, ReplyKind.TooOld);
        ResumeClock();

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("a state that goes up to index 8 of the log", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_read_bounds_throw()
    {
        Assert.Contains(
            "The log begins at 1",
            Assert.Throws<ArgumentOutOfRangeException>(() => ReadBound.AtLeast(-1)).Message,
            StringComparison.Ordinal);
        Assert.All([TimeSpan.Zero, TimeSpan.FromSeconds(-1)], age =>
            Assert.Contains(
                "must be greater than zero",
                Assert.Throws<ArgumentOutOfRangeException>(() => ReadBound.NoOlderThan(age)).Message,
                StringComparison.Ordinal));
        Assert.Throws<ArgumentNullException>(() => new SmrBoundedQuery(new Get("x"), null!));
    }

    [Fact]
    public void Combined_bounds_use_the_stricter_index_and_age()
    {
        var (two, five) = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(5));
        var both = ReadBound.AtLeast(3).And(ReadBound.NoOlderThan(five)).And(ReadBound.AtLeast(9).And(ReadBound.NoOlderThan(two)));

        Assert.Equal((9, two), (both.Index, both.Age));
        Assert.Equal(both, both.And(ReadBound.AtLeast(3)).And(ReadBound.NoOlderThan(five)));
        Assert.Equal("goes up to index 9 of the log and is no older than 00:00:02", both.ToString());
    }

    [Fact]
    public void Query_with_null_or_default_consistency_uses_the_group_setting()
    {
        var client = Client(Proxy(Group with { Read = ReadConsistency.Lease }, _n1));
        foreach (var ask in (Func<Task<SmrResult<Total>>>[])[() => client.Query<Total>(new Get("x"), null), () =>
            client.Query<Total>(new Get("x"), default, default)])
        {
            var result = ask();
            var batch = _n1.Queries();
            _n1.ReplyWith(batch.Requests.Single(), new Total(5));
            Assert.Equal((ReadConsistency.Lease, new Total(5)), (batch.Consistency, Within(result).Value));
        }
    }
}
