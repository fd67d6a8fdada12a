using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests that a historical query tries replicas in turn until one retains the requested state.</summary>
public sealed class HistoricalQueryTests : ProxyTest
{
    private static readonly StateAt Then = new(5);

    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;

    public HistoricalQueryTests() => (_local, _n1, _n2) = (Replica("local"), Replica("n1"), Replica("n2"));

    [Fact]
    public void Local_replica_is_tried_first_and_then_replicas_with_older_history()
    {
        var result = Client(ProxyWithLocalReplica(_local, Group, _n1)).Query<Total>(new Get("x"), Then);
        ReplyToNextQuery(_local, ReplyKind.PastGone, at: 9);
        var question = ExpectQuery(_n1);
        _n1.Tell(new ReplyBatch([], null, null, TimeSpan.Zero));
        _n1.ReplyWith(question.Request, new Total(3));

        Assert.Equal(Then, question.At);
        Assert.Equal((new Total(3), 7), (Within(result).Value, Within(result).Index));
    }

    [Fact]
    public void Query_for_a_discarded_state_reports_the_oldest_index_available_on_any_replica()
    {
        var result = Client(Proxy(Group, _n1, _n2)).Query<Total>(new Get("x"), Then);
        ReplyToNextQuery(_n1, ReplyKind.PastGone, at: 7);
        ReplyToNextQuery(_n2, ReplyKind.PastGone, at: 9);

        Assert.Equal((SmrRejection.StateGone, 7), (Within(result).Rejection, Within(result).Index));
        Assert.Contains("the oldest available index is 7", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Overloaded_or_lagging_replica_is_retried()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortBackoff with { RetryInterval = TimeSpan.FromSeconds(1) }, _n1, _n2))
            .Query<Total>(new Get("x"), Then);
        _n1.Refuse([ExpectQuery(_n1).Request], RefusalReason.Overloaded);
        ReplyToNextQuery(_n2, ReplyKind.TooOld, at: 4);
        ResumeClock();
        _n1.ReplyWith(ExpectQuery(_n1).Request, new Total(3));

        Assert.Equal(new Total(3), Within(result).Value);
    }

    [Fact]
    public void Unresponsive_replica_is_skipped()
    {
        var result = Client(Proxy(ShortTimeouts with { RequestTimeout = TimeSpan.FromSeconds(30) }, _n1, _n2))
            .Query<Total>(new Get("x"), Then);
        ExpectQuery(_n1);

        // The reply is accepted however late it arrives.
        _n2.ReplyWith(ExpectQuery(_n2).Request, new Total(3));

        Assert.Equal(new Total(3), Within(result).Value);
    }

    [Fact]
    public void Index_that_no_replica_has_reached_is_rejected_with_the_current_log_index()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts with { RequestTimeout = ShortTimeouts.RetryInterval / 2 }, _n1))
            .Query<Total>(new Get("x"), Then);
        ReplyToNextQuery(_n1, ReplyKind.TooOld, at: 4);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), (Within(result).Outcome, Within(result).Rejection));
        Assert.Contains("the state at index 5. The log is at 4.", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_historical_query_is_rejected_locally()
    {
        var client = Client(Proxy(Group, _n1));
        Assert.Contains(
            "The log begins at 1", Assert.Throws<ArgumentOutOfRangeException>(() => new StateAt(0)).Message, StringComparison.Ordinal);
        Assert.Contains(
            "lies in the future",
            Within(client.Query<Total>(new Get("x"), new StateAt(DateTimeOffset.UtcNow.AddDays(1)))).Detail,
            StringComparison.Ordinal);
        Assert.Equal(SmrRejection.NotSerializable, Within(client.Query<Total>(new Unserializable(), Then)).Rejection);
    }

    private static PastQuery ExpectQuery(FakeReplica replica) => Assert.IsType<PastQuery>(replica.Next(TimeSpan.FromSeconds(10)));

    private static void ReplyToNextQuery(FakeReplica replica, ReplyKind kind, long at)
    {
        var id = ExpectQuery(replica).Request.Id;
        replica.Tell(
            new ReplyBatch(
                [new Reply(id, kind, new EntryId(new LogIndex(at), Term.Zero), RefusalReason.None, default)], null, null, TimeSpan.Zero));
    }
}
