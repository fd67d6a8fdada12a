using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests how a proxy handles leader notifications. Backoff delays and timeouts are too long to expire during a test.</summary>
public sealed class ProxyLeaderNotificationTests : ProxyTest
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private static readonly GroupSettings LongTimeouts = Group with { RetryInterval = Long, RequestTimeout = 2 * Long };

    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;
    private readonly FakeReplica _n3;

    public ProxyLeaderNotificationTests() => (_n1, _n2, _n3) = (Replica("n1"), Replica("n2"), Replica("n3"));

    [Theory]
    [InlineData(RefusalReason.NotLeader)]
    [InlineData(RefusalReason.Transferring)]
    [Hazard(22)]
    internal void Refused_command_is_retried_on_the_new_leader_as_soon_as_it_is_announced(RefusalReason reason)
    {
        Proxy(LongTimeouts, _n1, _n2, _n3).Tell(new Add(3), TestActor);
        var first = _n1.Commands();
        _n1.Refuse(first, reason, retryAfter: Long);
        _n1.Tell(LeaderIs(_n3, 4));

        var again = _n3.Commands();
        Assert.Equal(first.Single().Payload.ToArray(), again.Single().Payload.ToArray());
        _n3.Complete(again);
        ExpectMsg(new Total(6));
    }

    [Fact]
    [Hazard(23)]
    public void Command_in_flight_to_another_replica_is_retried_in_the_same_session()
    {
        Proxy(LongTimeouts, _n1, _n2, _n3).Tell(new Add(3), TestActor);
        var lost = FakeReplica.Read(_n1.Commands().Single());
        _n1.Tell(LeaderIs(_n2, 4));

        var again = _n2.Commands();
        var command = FakeReplica.Read(again.Single());
        Assert.Equal((lost.SessionId, lost.Sequence), (command.SessionId, command.Sequence));
        _n2.Complete(again);
        ExpectMsg(new Total(6));
    }

    [Fact]
    public void Command_in_flight_to_the_new_leader_is_not_resent()
    {
        var proxy = Proxy(LongTimeouts, _n1, _n2);
        proxy.Tell(new Add(3), TestActor);
        var first = _n1.Commands();
        _n1.Tell(LeaderIs(_n1, 4));
        _n1.Complete(first);
        ExpectMsg(new Total(6));

        proxy.Tell(new Add(4), TestActor);
        Assert.Equal(4, _n1.AmountOf(Assert.Single(_n1.Commands())));
    }

    [Theory]
    [InlineData(RefusalReason.NotLeader)]
    [InlineData(RefusalReason.Transferring)]
    internal void A_late_refusal_by_the_old_leader_delays_nothing(RefusalReason reason)
    {
        var proxy = Proxy(LongTimeouts with { MaxInflightBatches = 1 }, _n1, _n2);
        proxy.Tell(new Add(3), TestActor);
        var first = _n1.Commands();
        _n1.Tell(LeaderIs(_n2, 4));
        var again = _n2.Commands();
        proxy.Tell(new Add(4), TestActor);
        _n1.Refuse(first, reason, _n1.Address, Long);
        _n2.Complete(again);
        ExpectMsg(new Total(6));

        _n2.Complete(_n2.Commands());
        ExpectMsg(new Total(8));
    }

    [Fact]
    public void Notifications_of_older_terms_and_other_groups_are_ignored()
    {
        var proxy = Proxy(LongTimeouts, _n1, _n2, _n3);
        proxy.Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader, retryAfter: Long);
        _n1.Tell(LeaderIs(_n3, 5));
        _n3.Complete(_n3.Commands());
        ExpectMsg(new Total(6));

        _n3.Tell(LeaderIs(_n2, 4));
        _n3.Tell(LeaderIs(_n2, 9) with { Group = "other" });
        proxy.Tell(new Add(4), TestActor);
        _n3.Complete(_n3.Commands());
        ExpectMsg(new Total(8));
    }

    [Fact]
    [Hazard(58)]
    public void Notification_with_an_invalid_leader_address_is_ignored()
    {
        Proxy(ShortBackoff, _n1, _n2).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader);
        _n1.Tell(new LeaderKnown("g", long.MaxValue, "no address", null));

        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(6));
    }

    [Fact]
    [Hazard(53)]
    public void Lost_connection_ends_the_backoff_before_a_retry_on_that_node()
    {
        Proxy(LongTimeouts, _n1, _n2, _n3).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader, _n2.Address);
        _n2.Refuse(_n2.Commands(), RefusalReason.NotLeader, retryAfter: Long);
        Sys.EventStream.Publish(new DisassociatedEvent(Address.Parse("akka.tcp://test@here:1"), Address.Parse(_n3.Address), false));

        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(6));
    }

    [Fact]
    public void Proxy_subscribes_to_leader_notifications_of_the_local_replica()
    {
        var proxy = ProxyWithLocalReplica(_n1, LongTimeouts, _n2);
        AwaitAssert(() => Assert.Equal(proxy, _n1.LeaderSubscriber));
    }

    private static LeaderKnown LeaderIs(FakeReplica leader, long term) => new("g", term, leader.Address, "leader");
}
