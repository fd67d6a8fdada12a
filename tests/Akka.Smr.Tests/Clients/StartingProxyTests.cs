using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Tests.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Counts the work of a proxy that starts among many others.</summary>
public sealed class StartingProxyTests : ProxyTest
{
    [Fact]
    public void Without_budget_a_description_is_requested_for_the_first_request_and_for_the_first_leader()
    {
        PostponedHelloTests.ExhaustBudget(Sys);
        var proxy = StartProxy();
        proxy.Tell(new Identify(1), TestActor);
        ExpectMsg<ActorIdentity>();

        proxy.Tell(new Add(1), CreateTestProbe().Ref);
        ExpectMsg<DescribeGroup>();

        proxy.Tell(new LeaderKnown("g", 1, "akka.tcp://test@n1:1", "n1"));
        ExpectMsg<DescribeGroup>();
    }

    [Fact]
    public void Proxy_adds_no_subscription_to_the_event_stream() =>
        Assert.False(Sys.EventStream.Unsubscribe(StartProxy(), typeof(DisassociatedEvent)));

    private IActorRef StartProxy()
    {
        var settings = Group with { RetryInterval = TimeSpan.FromSeconds(2), RequestTimeout = TimeSpan.FromMinutes(5) };
        var proxy = Sys.ActorOf(GroupProxy.Props(settings, localReplica: TestActor));
        ExpectMsg<WatchLeaders>();
        return proxy;
    }
}
