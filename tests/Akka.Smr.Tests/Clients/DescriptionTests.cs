using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the group description, whose handled types determine whether a message is a command or a query.</summary>
public sealed class DescriptionTests : ProxyTest
{
    private readonly FakeReplica _n1;

    public DescriptionTests() => _n1 = Replica("n1");

    [Fact]
    public void Requests_wait_until_the_group_is_described()
    {
        _n1.DescribesGroup = false;
        var proxy = Proxy(Impatient, _n1);
        proxy.Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));

        _n1.DescribesGroup = true;
        _n1.Do(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_nodes_of_the_cluster_are_asked_unless_this_one_is_a_member(bool isMember)
    {
        var local = Replica("local");
        local.DescribesGroup = false;
        local.Addresses = isMember ? [((ExtendedActorSystem)Sys).Provider.DefaultAddress.ToString()] : [];
        var proxy = ProxyBeside(local, Group with { RetryInterval = TimeSpan.FromSeconds(1) });

        proxy.Tell(new Akka.Smr.Clients.NodesKnown([_n1.Address]));
        local.Describe(proxy);
        proxy.Tell(new Add(1), TestActor);
        local.Refuse(local.Commands(), RefusalReason.NotLeader);

        Assert.NotEmpty((isMember ? local : _n1).Commands());
        Assert.Equal(isMember, _n1.Descriptions == 0);
    }

    [Fact]
    [Hazard(22)]
    public void What_nobody_could_describe_in_time_is_refused_with_the_reason_and_who_is_known_stays_known()
    {
        _n1.Handled = [];
        _n1.Fault = "The replica is Stopped: its disk is damaged.";
        var (proxy, other) = (Proxy(Impatient, _n1), Replica("n2"));
        var refused = Within(Client(proxy).Execute<Total>(new Add(1)));
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NoLeader), (refused.Outcome, refused.Rejection));
        Assert.Contains("its disk is damaged", refused.Detail, StringComparison.Ordinal);

        other.Describe(proxy);
        var done = Client(proxy).Execute<Total>(new Add(1));
        _n1.Do(_n1.Commands());
        Assert.True(Within(done).IsDone);
    }

    [Fact]
    [Hazard(60)]
    public void What_not_all_members_may_read_is_written_once_a_replica_says_that_they_do()
    {
        var proxy = Proxy(Group, _n1);
        Assert.Equal(PayloadFormatVersion.First, FormOfNext());

        _n1.Form = PayloadFormatVersion.Second;
        _n1.Describe(proxy);
        Assert.Equal(PayloadFormatVersion.Second, FormOfNext());

        // Another replica may have only just started.
        _n1.Form = PayloadFormatVersion.First;
        _n1.Describe(proxy);
        Assert.Equal(PayloadFormatVersion.Second, FormOfNext());

        PayloadFormatVersion FormOfNext()
        {
            proxy.Tell(new Add(1), TestActor);
            var commands = _n1.Commands();
            Assert.True(SessionCommand.TryDecode(Assert.Single(commands).Payload, out var command));
            _n1.Do(commands);
            ExpectMsg<Total>();
            return UserPayload.FormOf(command.Body);
        }
    }

    [Fact]
    [Hazard(22)]
    public void Whom_a_replica_refused_that_is_out_is_told_what_is_wrong_with_it()
    {
        _n1.Fault = "Two groups have met.";
        var refused = Client(Proxy(Impatient, _n1)).Execute<Total>(new Add(1));
        while (!refused.IsCompleted)
        {
            if (_n1.Next(TimeSpan.FromMilliseconds(20)) is CommandBatch batch)
                _n1.Refuse(batch.Requests, RefusalReason.Halted);
        }

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Unavailable), (Within(refused).Outcome, Within(refused).Rejection));
        Assert.Contains("Two groups have met.", Within(refused).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(22)]
    public void What_waits_for_the_description_is_bounded_too()
    {
        _n1.DescribesGroup = false;
        var client = Client(Proxy(Group with { MaxPendingRequests = 3 }, _n1));
        for (var i = 0; i < 3; i++)
            client.Execute<Total>(new Add(1));

        Assert.Equal(SmrRejection.Overloaded, Within(client.Execute<Total>(new Add(1))).Rejection);
    }

    [Fact]
    [Hazard(64)]
    public void Members_that_have_moved_while_one_led_are_known_when_it_is_gone()
    {
        var moved = Replica("moved");
        var client = Client(Proxy(Impatient with { RequestTimeout = TimeSpan.FromSeconds(30) }, _n1));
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
    public void Once_a_member_is_gone_the_leader_is_asked_at_its_next_answer_who_has_moved()
    {
        var n2 = Replica("n2");
        var client = Client(Proxy(Group with { RetryInterval = TimeSpan.FromSeconds(25), RequestTimeout = TimeSpan.FromSeconds(60) }, _n1, n2));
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
    public void A_type_that_nobody_handles_is_rejected()
    {
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotHandled), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains(typeof(Stranger).ToString(), Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_description_teaches_new_types()
    {
        var proxy = Proxy(Group, _n1);
        var client = Client(proxy);
        var before = client.Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));
        Assert.Equal(SmrRejection.NotHandled, Within(before).Rejection);

        _n1.Handled = [.. _n1.Handled, new HandledType(HandledType.NameOf(typeof(Stranger)), IsQuery: false)];
        _n1.Describe(proxy);
        var after = client.Execute<Total>(new Stranger(1));
        _n1.Do(_n1.Commands());
        Assert.True(Within(after).IsDone);
    }

    [Fact]
    [Hazard(60)]
    public void What_the_group_has_learned_in_a_while_is_not_refused_first()
    {
        var client = Client(Proxy(Group with { RetryInterval = Soon / 4 }, _n1));
        Assert.Null(_n1.Next(Soon));
        _n1.Handled = [new HandledType(HandledType.NameOf(typeof(Stranger)), IsQuery: true)];
        var refused = client.Execute<Total>(new Stranger(1));
        Assert.Null(_n1.Next(Soon));
        Assert.Contains("as a query", Within(refused).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_that_is_not_known_makes_the_proxy_ask_again()
    {
        var proxy = Proxy(Impatient, _n1);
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
    public void A_query_is_no_command_and_a_command_no_query()
    {
        var client = Client(Proxy(Group, _n1));
        var results = new[] { client.Execute<Total>(new Get("x")), client.Execute<Total>(new Get("x"), "s", 1), client.Query<Total>(new Add(1)) };
        Assert.Null(_n1.Next(Soon));

        Assert.All(results, r => Assert.Equal(SmrRejection.NotHandled, Within(r).Rejection));
    }

    [Fact]
    [Hazard("57b")]
    public void What_cannot_be_serialized_is_rejected_here()
    {
        var proxy = Proxy(Group, _n1);
        var result = Client(proxy).Execute<Total>(new Unserializable());
        proxy.Tell(new SmrCommand(new Unserializable(), "s", 1), TestActor);
        Assert.Null(_n1.Next(Soon));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotSerializable), (Within(result).Outcome, Within(result).Rejection));
        Assert.Equal(SmrRejection.NotSerializable, Assert.IsType<SmrRejectedException>(ExpectMsg<Status.Failure>().Cause).Reason);
    }

    [Fact]
    public void The_leader_of_the_description_is_asked_first_and_its_addresses_are_candidates()
    {
        var (n2, n3) = (Replica("n2"), Replica("n3"));
        _n1.Leader = n3.Address;
        _n1.Addresses = [_n1.Address, n2.Address, n3.Address];
        Proxy(Attentive, _n1).Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        n3.Refuse(n3.Commands(), RefusalReason.NotLeader);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader);
        n2.Do(n2.Commands());

        ExpectMsg(new Total(2));
    }

    [Fact]
    public void Another_groups_description_is_not_believed()
    {
        _n1.DescribesGroup = false;
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new GroupDescription("other", [new HandledType(HandledType.NameOf(typeof(Add)), IsQuery: true)], [], null, 0), _n1.Ref);
        proxy.Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        _n1.DescribesGroup = true;
        _n1.Describe(proxy);

        _n1.Do(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Fact]
    public void A_description_without_types_describes_nothing_yet()
    {
        var handled = _n1.Handled;
        _n1.Handled = [];
        Proxy(Attentive, _n1).Tell(new Add(1), TestActor);
        Assert.Null(_n1.Next(Soon));
        _n1.Handled = handled;

        _n1.Do(_n1.Commands());
        ExpectMsg(new Total(2));
    }

    [Fact]
    [Hazard(58)]
    public void What_no_user_sends_is_not_answered()
    {
        var proxy = Proxy(Group, _n1);
        var unhandled = CreateTestProbe();
        Sys.EventStream.Subscribe(unhandled.Ref, typeof(Akka.Event.UnhandledMessage));
        proxy.Tell(new CommandBatch([]), TestActor);
        proxy.Tell(new Status.Failure(new InvalidOperationException("a refusal")), TestActor);
        proxy.Tell(new ReplyBatch([new Reply(5, ReplyKind.Done, default, RefusalReason.None, default)], null, null, TimeSpan.Zero), TestActor);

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
                leader.Do(batch.Requests);
        }

        Assert.True(Within(done).IsDone);
    }
}
