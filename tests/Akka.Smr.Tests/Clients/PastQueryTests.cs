using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests that a historical query tries replicas in turn until one retains the requested state.</summary>
public sealed class PastQueryTests : ProxyTest
{
    private static readonly StateAt Then = new(5);

    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;

    public PastQueryTests() => (_local, _n1, _n2) = (Replica("local"), Replica("n1"), Replica("n2"));

    [Fact]
    public void The_replica_here_is_asked_first_and_then_who_goes_back_further()
    {
        var result = Client(ProxyBeside(_local, Group, _n1)).Query<Total>(new Get("x"), Then);
        Say(_local, ReplyKind.PastGone, at: 9);
        var question = Question(_n1);
        _n1.Tell(new ReplyBatch([], null, null, TimeSpan.Zero));
        _n1.ReplyWith(question.Request, new Total(3));

        Assert.Equal(Then, question.At);
        Assert.Equal((new Total(3), 7), (Within(result).Value, Within(result).Index));
    }

    [Fact]
    public void Who_asks_too_far_back_is_told_the_first_index_that_is_left_anywhere()
    {
        var result = Client(Proxy(Group, _n1, _n2)).Query<Total>(new Get("x"), Then);
        Say(_n1, ReplyKind.PastGone, at: 7);
        Say(_n2, ReplyKind.PastGone, at: 9);

        Assert.Equal((SmrRejection.StateGone, 7), (Within(result).Rejection, Within(result).Index));
        Assert.Contains("the oldest available index is 7", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Who_is_busy_or_behind_is_asked_again()
    {
        var result = Client(Proxy(Attentive with { RetryInterval = TimeSpan.FromSeconds(1) }, _n1, _n2)).Query<Total>(new Get("x"), Then);
        _n1.Refuse([Question(_n1).Request], RefusalReason.Overloaded);
        Say(_n2, ReplyKind.TooOld, at: 4);
        _n1.ReplyWith(Question(_n1).Request, new Total(3));

        Assert.Equal(new Total(3), Within(result).Value);
    }

    [Fact]
    public void Who_is_silent_is_passed_over()
    {
        var result = Client(Proxy(Impatient with { RequestTimeout = TimeSpan.FromSeconds(30) }, _n1, _n2)).Query<Total>(new Get("x"), Then);
        Question(_n1);

        // The reply is accepted however late it arrives.
        _n2.ReplyWith(Question(_n2).Request, new Total(3));

        Assert.Equal(new Total(3), Within(result).Value);
    }

    [Fact]
    public void What_no_replica_has_come_to_is_refused_with_how_far_the_log_is()
    {
        var result = Client(Proxy(Impatient with { RequestTimeout = TimeSpan.FromMilliseconds(101) }, _n1)).Query<Total>(new Get("x"), Then);
        Say(_n1, ReplyKind.TooOld, at: 4);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("the state at index 5. The log is at 4.", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void What_makes_no_sense_is_refused_here()
    {
        var client = Client(Proxy(Group, _n1));
        Assert.Contains("The log begins at 1", Assert.Throws<ArgumentOutOfRangeException>(() => new StateAt(0)).Message, StringComparison.Ordinal);
        Assert.Contains("lies in the future", Within(client.Query<Total>(new Get("x"), new StateAt(DateTimeOffset.UtcNow.AddDays(1)))).Detail, StringComparison.Ordinal);
        Assert.Equal(SmrRejection.NotSerializable, Within(client.Query<Total>(new Unserializable(), Then)).Rejection);
    }

    private static PastQuery Question(FakeReplica replica) => Assert.IsType<PastQuery>(replica.Next(TimeSpan.FromSeconds(10)));

    private static void Say(FakeReplica replica, ReplyKind kind, long at)
    {
        var id = Question(replica).Request.Id;
        replica.Tell(new ReplyBatch([new Reply(id, kind, new EntryId(new LogIndex(at), Term.Zero), RefusalReason.None, default)], null, null, TimeSpan.Zero));
    }
}
