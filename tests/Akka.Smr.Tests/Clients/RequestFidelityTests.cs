using Akka.Smr.Tests.Fidelity;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>A request arrives as it was sent, or is not sent.</summary>
[Hazard(104)]
public sealed class RequestFidelityTests : ProxyTest
{
    [Fact]
    public void Requests_wait_in_order_for_a_description_and_never_use_the_first_payload_format()
    {
        var replica = Replica("n1");
        (replica.Form, replica.DescribesGroup) = (PayloadFormatVersion.First, false);
        var proxy = Proxy(Group, replica);
        proxy.Tell(new Add(1), TestActor);
        proxy.Tell(new Add(2), TestActor);

        replica.Describe(proxy);

        var commands = replica.Commands();
        Assert.Equal([1, 2], commands.Select(replica.AmountOf));
        Assert.All(commands, static command => Assert.False(UserPayload.IsAkkaJson(FakeReplica.Read(command).Body.Span)));
    }

    [Fact]
    public void Every_request_that_would_change_is_rejected_with_the_name_of_the_member()
    {
        var replica = Replica("n1");
        var client = Client(Proxy(Group, replica));

        for (var i = 0; i < 3; i++)
            AssertRejected(client.Execute<Total>(new Wrapped(new Tags { Owner = "ada" })), "Wrapped.Content.Owner");
        AssertRejected(client.Execute<Total>(new Wrapped(new Basket().With("tea"))), "_lines", "Lines is read back");
        AssertRejected(client.Query<Total>(new Get("cut \ud83d")), "Get.Of", "U+D83D at index 4");
        Assert.Equal(SmrRejection.InvalidSession, Within(client.Execute<Total>(new Add(1), "s\udc00", 1)).Rejection);

        var once = new Box<IEnumerable<int>>(Enumerable.Range(0, 3).Where(new HashSet<int>().Add));
        var legal = client.Execute<Total>(new Wrapped((once, new Memoized([1]).Used(), new Marked().Used(), "\ufffd\ud83d\ude00")));
        replica.Complete([Assert.Single(replica.Commands())]);
        Assert.True(Within(legal).IsDone);
    }

    private static void AssertRejected(Task<SmrResult<Total>> call, params string[] parts)
    {
        var result = Within(call);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotSerializable), (result.Outcome, result.Rejection));
        Assert.All(parts, part => Assert.Contains(part, result.Detail, StringComparison.Ordinal));
    }

    private sealed record Wrapped(object Content) : IChange;
}
