using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Values.Names;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the group description, whose handled types determine whether a message is a command or a query.</summary>
[Trait("Category", "Slow")]
public sealed class DescriptionTests : ProxyTest
{
    private readonly FakeReplica _n1;

    public DescriptionTests() => _n1 = Replica("n1");

    [Fact]
    public void Requests_wait_until_the_group_is_described()
    {
        _n1.DescribesGroup = false;
        var proxy = Proxy(ShortTimeouts with { RequestTimeout = Group.RequestTimeout }, _n1);
        proxy.Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));

        _n1.DescribesGroup = true;
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cluster_nodes_are_asked_for_a_description_unless_this_node_is_a_member(bool isMember)
    {
        var local = Replica("local");
        local.DescribesGroup = false;
        local.Addresses = isMember ? [((ExtendedActorSystem)Sys).Provider.DefaultAddress.ToString()] : [];
        var proxy = ProxyWithLocalReplica(local, Group with { RetryInterval = TimeSpan.FromSeconds(1) });

        proxy.Tell(new Akka.Smr.Clients.NodesKnown([_n1.Address]));
        local.Describe(proxy);
        proxy.Tell(new Add(1), TestActor);
        local.Refuse(local.Commands(), RefusalReason.NotLeader);

        Assert.NotEmpty((isMember ? local : _n1).Commands());
        Assert.Equal(isMember, _n1.Descriptions == 0);
    }

    [Fact]
    [Hazard(22)]
    public void Request_without_a_timely_description_is_rejected_with_the_fault_and_replicas_stay_known()
    {
        Clock.Pause();
        _n1.Handled = [];
        _n1.Fault = "The replica is Stopped: its disk is damaged.";
        var (proxy, other) = (Proxy(ShortTimeouts, _n1), Replica("n2"));
        var waiting = Client(proxy).Execute<Total>(new Add(1));
        _n1.Describe(proxy);
        AdvanceClock(ShortTimeouts.RequestTimeout);
        var refused = Within(waiting);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NoLeader), (refused.Outcome, refused.Rejection));
        Assert.Contains("its disk is damaged", refused.Detail, StringComparison.Ordinal);

        other.Describe(proxy);
        var done = Client(proxy).Execute<Total>(new Add(1));
        _n1.Complete(_n1.Commands());
        Assert.True(Within(done).IsDone);
    }

    [Fact]
    [Hazard(22)]
    public void Rejection_by_a_halted_replica_includes_its_fault()
    {
        Clock.Pause();
        _n1.Fault = "Two groups have met.";
        var refused = Client(Proxy(ShortTimeouts, _n1)).Execute<Total>(new Add(1));
        _n1.Refuse(_n1.Commands(), RefusalReason.Halted);
        AdvanceClock(ShortTimeouts.RequestTimeout);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Unavailable), (Within(refused).Outcome, Within(refused).Rejection));
        Assert.Contains("Two groups have met.", Within(refused).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(22)]
    public void Requests_waiting_for_the_description_are_bounded()
    {
        _n1.DescribesGroup = false;
        var client = Client(Proxy(Group with { MaxPendingRequests = 3 }, _n1));
        for (var i = 0; i < 3; i++)
            client.Execute<Total>(new Add(1));

        Assert.Equal(SmrRejection.Overloaded, Within(client.Execute<Total>(new Add(1))).Rejection);
    }

    [Fact]
    [Hazard(64)]
    public void Moved_members_are_known_after_the_leader_disconnects()
    {
        var moved = Replica("moved");
        var client = Client(Proxy(ShortTimeouts with { RequestTimeout = TimeSpan.FromSeconds(30) }, _n1));
        DoBy(client, _n1);
        _n1.Addresses = [moved.Address];
        var known = _n1.Descriptions;
        while (_n1.Descriptions == known)
            DoBy(client, _n1);
        DoBy(client, _n1);

        Sys.EventStream.Publish(new DisassociatedEvent(Address.Parse("akka.tcp://test@here:1"), Address.Parse(_n1.Address), false));

        DoBy(client, moved);
    }

    [Fact]
    [Hazard(64)]
    public void Description_is_refreshed_at_the_next_leader_reply_after_a_member_disconnects()
    {
        var n2 = Replica("n2");
        var client = Client(
            Proxy(Group with { RetryInterval = TimeSpan.FromSeconds(25), RequestTimeout = TimeSpan.FromSeconds(60) }, _n1, n2));
        DoBy(client, _n1);
        var known = _n1.Descriptions;

        Sys.EventStream.Publish(new DisassociatedEvent(Address.Parse("akka.tcp://test@here:1"), Address.Parse(n2.Address), false));

        AwaitCondition(
            () =>
            {
                DoBy(client, _n1);
                return _n1.Descriptions > known;
            },
            TimeSpan.FromSeconds(20));
    }

    [Fact]
    public void Unhandled_message_type_is_rejected()
    {
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotHandled), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains(typeof(Stranger).ToString(), Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void New_description_adds_handled_types()
    {
        var proxy = Proxy(Group, _n1);
        var client = Client(proxy);
        var before = client.Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));
        Assert.Equal(SmrRejection.NotHandled, Within(before).Rejection);

        _n1.Handled = [.. _n1.Handled, new HandledType(HandledType.NameOf(typeof(Stranger)), IsQuery: false)];
        _n1.Describe(proxy);
        var after = client.Execute<Total>(new Stranger(1));
        _n1.Complete(_n1.Commands());
        Assert.True(Within(after).IsDone);
    }

    [Fact]
    [Hazard(60)]
    public void Stale_description_is_refreshed_before_an_unknown_type_is_rejected()
    {
        var client = Client(Proxy(Group with { RetryInterval = Soon / 4 }, _n1));
        Assert.Null(_n1.Next(Soon));
        _n1.Handled = [new HandledType(HandledType.NameOf(typeof(Stranger)), IsQuery: true)];
        var refused = client.Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));
        Assert.Contains("as a query", Within(refused).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_type_makes_the_proxy_request_a_new_description()
    {
        var proxy = Proxy(ShortTimeouts, _n1);
        var client = Client(proxy);
        AwaitAssert(
            () =>
            {
                var result = client.Execute<Total>(new Stranger(1));
                _n1.Handled = [new HandledType(HandledType.NameOf(typeof(Stranger)), IsQuery: true)];
                Assert.Null(_n1.Next(TimeSpan.FromMilliseconds(20)));
                Assert.Contains("as a query", Within(result).Detail, StringComparison.Ordinal);
            },
            TimeSpan.FromSeconds(5),
            TimeSpan.FromMilliseconds(20));
    }

    [Fact]
    public void Query_sent_as_a_command_or_command_sent_as_a_query_is_rejected()
    {
        var client = Client(Proxy(Group, _n1));
        var results =
            new[] { client.Execute<Total>(new Get("x")), client.Execute<Total>(new Get("x"), "s", 1), client.Query<Total>(new Add(1)) };
        Assert.Null(_n1.Next(Soon));

        Assert.All(results, r => Assert.Equal(SmrRejection.NotHandled, Within(r).Rejection));
    }

    [Fact]
    [Hazard("57b")]
    public void Unserializable_command_is_rejected_by_the_proxy()
    {
        var proxy = Proxy(Group, _n1);
        var result = Client(proxy).Execute<Total>(new Unserializable());
        proxy.Tell(new SmrCommand(new Unserializable(), "s", 1), TestActor);
        Assert.Null(_n1.Next(Soon));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotSerializable), (Within(result).Outcome, Within(result).Rejection));
        Assert.Equal(SmrRejection.NotSerializable, Assert.IsType<SmrRejectedException>(ExpectMsg<Status.Failure>().Cause).Reason);
    }

    [Fact]
    public void Described_leader_is_tried_first_and_described_addresses_become_candidates()
    {
        var (n2, n3) = (Replica("n2"), Replica("n3"));
        _n1.Leader = n3.Address;
        _n1.Addresses = [_n1.Address, n2.Address, n3.Address];
        Proxy(ShortBackoff, _n1).Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        n3.Refuse(n3.Commands(), RefusalReason.NotLeader);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader);
        n2.Complete(n2.Commands());

        ExpectMsg(new Total(2));
    }

    [Fact]
    public void Description_of_another_group_is_ignored()
    {
        _n1.DescribesGroup = false;
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new GroupDescription("other", [new HandledType(HandledType.NameOf(typeof(Add)), IsQuery: true)], [], null, 0), _n1.Ref);
        proxy.Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        _n1.DescribesGroup = true;
        _n1.Describe(proxy);

        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Fact]
    public void Description_without_handled_types_is_ignored()
    {
        var handled = _n1.Handled;
        _n1.Handled = [];
        Proxy(ShortBackoff, _n1).Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        _n1.Handled = handled;

        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Fact]
    [Hazard(58)]
    public void Protocol_and_failure_messages_get_no_reply()
    {
        var proxy = Proxy(Group, _n1);
        var unhandled = CreateTestProbe();
        Sys.EventStream.Subscribe(unhandled.Ref, typeof(Akka.Event.UnhandledMessage));
        proxy.Tell(new CommandBatch([]), TestActor);
        proxy.Tell(new Status.Failure(new InvalidOperationException("a refusal")), TestActor);
        proxy.Tell(
            new ReplyBatch([new Reply(5, ReplyKind.Done, default, RefusalReason.None, default)], null, null, TimeSpan.Zero), TestActor);

        unhandled.ExpectMsg<Akka.Event.UnhandledMessage>();
        unhandled.ExpectMsg<Akka.Event.UnhandledMessage>();
        ExpectNoMsg(Soon);
    }

    private static void DoBy(SmrClient client, FakeReplica leader)
    {
        var done = client.Execute<Total>(new Add(1));
        while (!done.IsCompleted)
        {
            if (leader.Next(TimeSpan.FromMilliseconds(20)) is CommandBatch batch)
                leader.Complete(batch.Requests);
        }

        Assert.True(Within(done).IsDone);
    }
}
