using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests that the proxy of a leaving node rejects new requests and completes pending ones.</summary>
public sealed class ProxyShutdownTests : ProxyTest
{
    private readonly FakeReplica _n1;

    public ProxyShutdownTests() => _n1 = Replica("n1");

    [Fact]
    public void Leaving_proxy_rejects_new_requests_and_completes_pending_ones()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(3), TestActor);
        var underWay = _n1.Commands();
        var node = CreateTestProbe();
        proxy.Tell(PrepareToLeave.Instance, node.Ref);

        proxy.Tell(new Add(4), TestActor);
        var refusal = Assert.IsType<SmrRejectedException>(ExpectMsg<Status.Failure>().Cause);
        Assert.Equal(SmrRejection.NodeLeaving, refusal.Reason);
        Assert.Contains("through another node", refusal.Message, StringComparison.Ordinal);
        var result = Within(Client(proxy).Query<Total>(new Get("a")));
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NodeLeaving), (result.Outcome, result.Rejection));
        Assert.False(node.HasMessages);

        _n1.Complete(underWay);
        ExpectMsg(new Total(6));
        node.ExpectMsg<ReadyToLeave>();
    }

    [Fact]
    public void Idle_proxy_is_ready_to_leave_immediately()
    {
        var node = CreateTestProbe();
        Proxy(Group, _n1).Tell(PrepareToLeave.Instance, node.Ref);
        node.ExpectMsg<ReadyToLeave>();
    }

    [Fact]
    public void Group_with_AnswersWhileLeaving_keeps_serving()
    {
        var proxy = Proxy(Group with { AnswersWhileLeaving = true }, _n1);
        var node = CreateTestProbe();
        proxy.Tell(PrepareToLeave.Instance, node.Ref);
        node.ExpectMsg<ReadyToLeave>();

        proxy.Tell(new Add(3), TestActor);

        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(6));
    }
}
