using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>
/// Tests queries with a read bound. The local replica answers immediately or declines, and the fallback query also carries the bound.
/// </summary>
public sealed class BoundedQueryTests : ProxyTest
{
    private static readonly ReadBound SomeBound = ReadBound.AtLeast(3).And(ReadBound.NoOlderThan(TimeSpan.FromSeconds(2)));

    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;

    public BoundedQueryTests() => (_local, _n1) = (Replica("local"), Replica("n1"));

    [Fact]
    public void The_replica_here_is_asked_first_and_answers_by_itself()
    {
        var result = Client(ProxyBeside(_local, Group, _n1)).Query<Total>(new Get("x"), SomeBound);
        var batch = _local.Queries();
        _local.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.True(batch.IsForNow);
        Assert.Equal(SomeBound, batch.Requests.Single().Bound);
        Assert.Equal((new Total(5), 7), (Within(result).Value, Within(result).Index));
    }

    [Fact]
    [Hazard(60)]
    public void What_it_can_not_answer_at_once_travels_as_a_linearizable_query_that_others_may_answer_by_themselves()
    {
        var proxy = ProxyBeside(_local, Attentive, _n1);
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
            Assert.Equal((ReadConsistency.Linearizable, false), (batch.Consistency, batch.IsForNow));
            Assert.Equal(SomeBound, batch.Requests.Single().Bound);
        });
    }

    [Fact]
    public void Queries_that_wait_for_a_leader_do_not_hold_it_up()
    {
        var proxy = ProxyBeside(_local, Group, _n1);
        for (var i = 0; i < Group.MaxInflightBatches; i++)
        {
            proxy.Tell(new Get("x"), ActorRefs.NoSender);
            Assert.False(_local.Queries().IsForNow);
        }

        proxy.Tell(new Get("x"), ActorRefs.NoSender);
        proxy.Tell(new SmrBoundedQuery(new Get("x"), SomeBound), TestActor);
        var batch = _local.Queries();
        Assert.True(batch.IsForNow);
        _local.ReplyWith(batch.Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));
    }

    [Theory]
    [InlineData(RefusalReason.Halted)]
    [InlineData(RefusalReason.NotLeader)]
    public void A_replica_here_that_can_not_answer_is_passed_over(RefusalReason reason)
    {
        var proxy = ProxyBeside(_local, Group, _n1);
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
    public void A_replica_here_that_is_silent_is_passed_over_by_those_too_that_wait_behind()
    {
        var proxy = ProxyBeside(_local, Impatient with { MaxInflightBatches = 1, RequestTimeout = TimeSpan.FromSeconds(30) }, _n1);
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
    public void Where_no_replica_is_the_leader_is_asked_straight_away()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), SomeBound);
        var batch = _n1.Queries();
        _n1.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.False(batch.IsForNow);
        Assert.Equal(new Total(5), Within(result).Value);
    }

    [Fact]
    public void Index_zero_asks_for_any_state()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(0));
        var batch = _n1.Queries();
        _n1.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.Equal((ReadConsistency.Local, null), (batch.Consistency, batch.Requests.Single().Bound));
        Assert.Equal(new Total(5), Within(result).Value);
    }

    [Fact]
    public void An_index_beyond_the_end_of_the_log_is_refused_with_both_numbers()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(8));
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("Index 8 lies beyond the end of the log, which is at 7", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_replica_that_is_new_enough_it_says_what_was_missing()
    {
        var result = Client(ProxyBeside(_local, Impatient, _n1)).Query<Total>(new Get("x"), ReadBound.AtLeast(8));
        _local.Reply(_local.Queries().Requests, ReplyKind.TooOld);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("a state that goes up to index 8 of the log", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void What_makes_no_sense_can_not_be_asked()
    {
        Assert.Contains("The log begins at 1", Assert.Throws<ArgumentOutOfRangeException>(() => ReadBound.AtLeast(-1)).Message, StringComparison.Ordinal);
        Assert.All([TimeSpan.Zero, TimeSpan.FromSeconds(-1)], age =>
            Assert.Contains("must be greater than zero", Assert.Throws<ArgumentOutOfRangeException>(() => ReadBound.NoOlderThan(age)).Message, StringComparison.Ordinal));
        Assert.Throws<ArgumentNullException>(() => new SmrBoundedQuery(new Get("x"), null!));
    }

    [Fact]
    public void Two_bounds_together_ask_for_the_newer_state_of_each()
    {
        var (two, five) = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(5));
        var both = ReadBound.AtLeast(3).And(ReadBound.NoOlderThan(five)).And(ReadBound.AtLeast(9).And(ReadBound.NoOlderThan(two)));

        Assert.Equal((9, two), (both.Index, both.Age));
        Assert.Equal(both, both.And(ReadBound.AtLeast(3)).And(ReadBound.NoOlderThan(five)));
        Assert.Equal("goes up to index 9 of the log and is no older than 00:00:02", both.ToString());
    }

    [Fact]
    public void Programs_that_ask_for_no_consistency_mean_what_they_always_did()
    {
        var client = Client(Proxy(Group with { Read = ReadConsistency.Lease }, _n1));
        foreach (var ask in (Func<Task<SmrResult<Total>>>[])[() => client.Query<Total>(new Get("x"), null), () => client.Query<Total>(new Get("x"), default, default)])
        {
            var result = ask();
            var batch = _n1.Queries();
            _n1.ReplyWith(batch.Requests.Single(), new Total(5));
            Assert.Equal((ReadConsistency.Lease, new Total(5)), (batch.Consistency, Within(result).Value));
        }
    }
}
