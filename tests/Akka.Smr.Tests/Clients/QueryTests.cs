using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests that queries go to the local replica if there is one, may be retried, and never have an unknown outcome.</summary>
public sealed class QueryTests : ProxyTest
{
    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;

    public QueryTests() => (_local, _n1, _n2) = (Replica("local"), Replica("n1"), Replica("n2"));

    [Fact]
    public void Queries_go_to_the_local_replica_and_commands_to_the_leader()
    {
        var proxy = ProxyWithLocalReplica(_local, Group, _n1);
        proxy.Tell(new Add(1), TestActor);
        _local.Refuse(_local.Commands(), RefusalReason.NotLeader, _n1.Address);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));

        proxy.Tell(new Get("x"), TestActor);
        _local.ReplyWith(_local.Queries().Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));
    }

    [Fact]
    public void Query_without_a_local_replica_goes_to_the_leader()
    {
        var proxy = Proxy(Group, _n1, _n2);
        proxy.Tell(new Get("x"), TestActor);
        _n1.Refuse(_n1.Queries().Requests, RefusalReason.NotLeader, _n2.Address);
        _n2.ReplyWith(_n2.Queries().Requests.Single(), new Total(5));

        ExpectMsg(new Total(5));
    }

    [Theory]
    [InlineData(null, ReadConsistency.Lease)]
    [InlineData(ReadConsistency.Linearizable, ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Local, ReadConsistency.Local)]
    public void Query_uses_the_group_consistency_unless_one_is_specified(ReadConsistency? asked, ReadConsistency expected)
    {
        var result = Client(Proxy(Group with { Read = ReadConsistency.Lease }, _n1)).Query<Total>(new Get("x"), asked);
        var batch = _n1.Queries();
        _n1.ReplyWith(batch.Requests.Single(), new Total(5));

        Assert.Equal(expected, batch.Consistency);
        Assert.Equal((new Total(5), 7), (Within(result).Value, Within(result).Index));
    }

    [Fact]
    public void Each_query_batch_has_a_single_consistency_level()
    {
        var proxy = Proxy(Group, _n1);
        foreach (var consistency in new[]
        {
            ReadConsistency.Local,
            ReadConsistency.Linearizable,
            ReadConsistency.Local,
            ReadConsistency.Linearizable
        })
            proxy.Tell(new SmrQuery(new Get("x"), consistency), TestActor);

        var seen = new Dictionary<ReadConsistency, int>();
        while (seen.Values.Sum() < 4)
        {
            var batch = _n1.Queries();
            seen[batch.Consistency] = seen.GetValueOrDefault(batch.Consistency) + batch.Requests.Count;
            foreach (var request in batch.Requests)
                _n1.ReplyWith(request, new Total(1));
        }

        Assert.Equal(2, seen[ReadConsistency.Local]);
        Assert.Equal(4, ReceiveN(4).Count);
    }

    [Fact]
    public void Unresponsive_local_replica_is_skipped()
    {
        Clock.Pause();
        var proxy = ProxyWithLocalReplica(_local, ShortTimeouts, _n1);
        DiscoverLeader(proxy);
        proxy.Tell(new Get("x"), TestActor);
        _local.Queries();
        AdvanceClock(ShortTimeouts.RetryInterval);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));

        ExpectMsg(new Total(5));
    }

    [Theory]
    [InlineData(RefusalReason.NotLeader)]
    [InlineData(RefusalReason.Halted)]
    internal void Local_replica_that_refuses_is_skipped_temporarily(RefusalReason reason)
    {
        Clock.Pause();
        var proxy = ProxyWithLocalReplica(_local, ShortTimeouts, _n1);
        DiscoverLeader(proxy);
        proxy.Tell(new Get("x"), TestActor);
        _local.Refuse(_local.Queries().Requests, reason);
        AdvanceClock(ShortTimeouts.RetryInterval / 2);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));

        // The local replica is tried again after a delay.
        AdvanceClock(ShortTimeouts.RetryInterval);
        proxy.Tell(new Get("x"), ActorRefs.NoSender);
        _local.Queries();
    }

    [Fact]
    public void Local_replica_that_refuses_linearizable_reads_still_gets_local_reads()
    {
        var proxy = ProxyWithLocalReplica(_local, Group, _n1);
        DiscoverLeader(proxy);
        proxy.Tell(new Get("x"), TestActor);
        _local.Refuse(_local.Queries().Requests, RefusalReason.NotLeader, _n1.Address);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));
        ExpectMsg(new Total(5));

        proxy.Tell(new SmrQuery(new Get("x"), ReadConsistency.Local), TestActor);
        _local.ReplyWith(_local.Queries().Requests.Single(), new Total(4));
        ExpectMsg(new Total(4));
    }

    [Fact]
    public void Query_moves_on_if_the_local_replica_knows_no_leader()
    {
        var proxy = ProxyWithLocalReplica(_local, ShortBackoff, _n1);
        proxy.Tell(new Get("x"), TestActor);
        _local.Refuse(_local.Queries().Requests, RefusalReason.NotLeader);
        _n1.ReplyWith(_n1.Queries().Requests.Single(), new Total(5));

        ExpectMsg(new Total(5));
    }

    [Fact]
    [Hazard(42)]
    public void A_query_without_an_answer_is_rejected_and_never_unknown()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1)).Query<Total>(new Get("x"));
        _n1.Queries();
        ResumeClock();

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NoLeader), (Within(result).Outcome, Within(result).Rejection));
    }

    [Fact]
    public void Failed_query_reports_its_error()
    {
        var result = Client(Proxy(Group, _n1)).Query<Total>(new Get("x"));
        _n1.Reply(_n1.Queries().Requests, ReplyKind.Failed, "no such key");

        Assert.Equal((SmrOutcome.Failed, "no such key"), (Within(result).Outcome, Within(result).Detail));
    }

    private void DiscoverLeader(IActorRef proxy)
    {
        proxy.Tell(new Add(1), TestActor);
        _local.Refuse(_local.Commands(), RefusalReason.NotLeader, _n1.Address);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));
    }
}
