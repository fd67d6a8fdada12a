using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the outcome that a caller gets for each kind of replica reply, and that it gets exactly one.</summary>
public sealed class OutcomeTests : ProxyTest
{
    private readonly FakeReplica _n1;

    public OutcomeTests() => _n1 = Replica("n1");

    [Fact]
    public void A_command_is_answered_with_its_reply()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(4), TestActor);

        _n1.Complete(_n1.Commands());

        Assert.Equal(new Total(8), ExpectMsg<Total>());
        Assert.Equal(proxy, LastSender);
    }

    [Fact]
    public void Client_result_contains_the_reply_and_its_log_index_and_term()
    {
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Add(4));
        _n1.Complete(_n1.Commands(), index: 17);

        var done = Within(result);
        Assert.True(done.IsDone);
        Assert.Equal(new Total(8), done.Value);
        Assert.Equal((17, 3), (done.Index, done.Term));
    }

    [Fact]
    public void Null_reply_is_reported_as_done()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(1), TestActor);
        _n1.Reply(_n1.Commands(), ReplyKind.Done);
        ExpectMsg<Done>();

        var result = Client(proxy).Execute<string>(new Add(1));
        _n1.Reply(_n1.Commands(), ReplyKind.Done);
        Assert.True(Within(result).IsDone);
        Assert.Null(Within(result).Value);
    }

    [Fact]
    [Hazard("57a")]
    public async Task Null_reply_after_an_ask_timeout_does_not_restart_the_proxy()
    {
        var proxy = Proxy(Group, _n1);
        await Assert.ThrowsAsync<AskTimeoutException>(() => proxy.Ask<string?>(new Add(1), TimeSpan.FromMilliseconds(1)));
        _n1.Reply(_n1.Commands(), ReplyKind.Done);

        // The proxy and its session are unchanged: the proxy was not restarted.
        proxy.Tell(new Add(2), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(4));
        Assert.Equal(1, _n1.Openings);
    }

    [Fact]
    [Hazard("57a")]
    public async Task Typed_ask_of_a_failed_command_throws_the_failure()
    {
        var asked = Proxy(Group, _n1).Ask<Total>(new Add(1), TimeSpan.FromSeconds(10));
        _n1.Reply(_n1.Commands(), ReplyKind.Failed, "too little money", index: 9);

        var failure = await Assert.ThrowsAsync<SmrCommandFailedException>(() => asked);
        Assert.Equal(("too little money", 9), (failure.Message, failure.Index));
    }

    [Theory]
    [Hazard("57a")]
    [InlineData(ReplyKind.Invalid, SmrRejection.NotHandled)]
    [InlineData(ReplyKind.OutsideWindow, SmrRejection.InvalidSession)]
    [InlineData(ReplyKind.SessionTableFull, SmrRejection.TooManySessions)]
    internal void Command_that_was_definitely_not_applied_is_rejected(ReplyKind kind, SmrRejection reason)
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new SmrCommand(new Add(1), "s", 1), TestActor);
        _n1.Reply(_n1.Commands(), kind, "why");

        Assert.Equal(reason, Rejected(ExpectMsg<Status.Failure>()).Reason);
    }

    [Fact]
    [Hazard(65)]
    public void Command_not_yet_supported_by_all_members_is_NotYetHandled_and_an_unreadable_one_is_NotHandled()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(1), TestActor);
        _n1.ReplyPrematurely(_n1.Commands(), "n3 can't");
        var rejected = Rejected(ExpectMsg<Status.Failure>());
        Assert.Equal((SmrRejection.NotYetHandled, "n3 can't"), (rejected.Reason, rejected.Message));

        var result = Client(proxy).Execute<Total>(new WriteOnly());
        _n1.ReplyPrematurely(_n1.Commands(), "n1 can't");
        Assert.Equal(SmrRejection.NotHandled, Within(result).Rejection);
    }

    [Fact]
    public void TooLarge_refusal_is_reported_as_a_rejection()
    {
        Proxy(Group, _n1).Tell(new Add(1), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.TooLarge);

        Assert.Equal(SmrRejection.TooLarge, Rejected(ExpectMsg<Status.Failure>()).Reason);
    }

    [Theory]
    [Hazard(40)]
    [Hazard(42)]
    [InlineData(ReplyKind.SessionExpired, UnknownReason.SessionExpired)]
    [InlineData(ReplyKind.StaleSequence, UnknownReason.StaleSequence)]
    internal void Expired_session_or_stale_sequence_of_a_caller_has_an_unknown_outcome(ReplyKind kind, UnknownReason reason)
    {
        Proxy(Group, _n1).Tell(new SmrCommand(new Add(1), "s", 2), TestActor);
        _n1.Reply(_n1.Commands(), kind);

        var failure = Assert.IsType<SmrUnknownOutcomeException>(ExpectMsg<Status.Failure>().Cause);
        Assert.Equal(reason, failure.Reason);
    }

    [Fact]
    [Hazard(21)]
    public void Every_caller_gets_the_reply_to_its_own_command()
    {
        var proxy = Proxy(Group, _n1);
        var callers = Enumerable.Range(0, 20).Select(_ => CreateTestProbe()).ToArray();
        for (var i = 0; i < callers.Length; i++)
            proxy.Tell(new Add(i), callers[i].Ref);

        for (var came = 0; came < callers.Length;)
        {
            var batch = _n1.Commands();
            came += batch.Count;
            _n1.Complete([.. batch.Reverse()]);
        }

        for (var i = 0; i < callers.Length; i++)
            Assert.Equal(new Total(2 * i), callers[i].ExpectMsg<Total>());
    }

    [Fact]
    [Hazard(21)]
    public void Duplicate_reply_is_delivered_once()
    {
        Proxy(Group, _n1).Tell(new Add(1), TestActor);
        var batch = _n1.Commands();
        _n1.Complete(batch);
        _n1.Reply(batch, ReplyKind.Failed, "again");
        _n1.Complete([new Request(99, EntryKind.SessionCommand, batch[0].Payload)]);

        ExpectMsg<Total>();
        ExpectNoMsg(Soon);
    }

    [Fact]
    public void Reply_of_an_unexpected_type_reports_both_types_and_that_the_command_was_applied()
    {
        var result = Client(Proxy(Group, _n1)).Execute<string>(new Add(1));
        _n1.Complete(_n1.Commands());

        var failed = Within(result);
        Assert.Equal((SmrOutcome.Unknown, UnknownReason.UnreadableReply), (failed.Outcome, failed.Unknown));
        Assert.Equal($"It was done, but its reply is {typeof(Total)} where {typeof(string)} was expected.", failed.Detail);
    }

    [Fact]
    [Hazard(58)]
    public void Unreadable_reply_reports_that_the_command_was_applied()
    {
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Add(1));
        _n1.Reply(_n1.Commands(), ReplyKind.Done, "no payload at all");

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.UnreadableReply), (Within(result).Outcome, Within(result).Unknown));
        Assert.StartsWith("It was done", Within(result).Detail, StringComparison.Ordinal);
    }

    [Theory]
    [Hazard(40)]
    [Hazard(51)]
    [InlineData(ReplyKind.ReplyTooLarge)]
    [InlineData(ReplyKind.ReplyForgotten)]
    internal void Oversized_or_evicted_reply_reports_that_the_command_was_applied(ReplyKind kind)
    {
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Add(1), "s", 1);
        _n1.Reply(_n1.Commands(), kind, "It was done, but.");

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.UnreadableReply), (Within(result).Outcome, Within(result).Unknown));
        Assert.Equal("It was done, but.", Within(result).Detail);
    }

    [Fact]
    public void Canceled_call_has_an_unknown_outcome()
    {
        using var cancellation = new CancellationTokenSource();
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Add(1), cancellation.Token);
        var batch = _n1.Commands();
        cancellation.Cancel();

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.Canceled), (Within(result).Outcome, Within(result).Unknown));
        _n1.Complete(batch);
    }

    [Fact]
    [Hazard(22)]
    public void Stopping_proxy_completes_all_pending_requests()
    {
        var proxy = Proxy(Group with { MaxInflightBatches = 1 }, _n1);
        var sent = Client(proxy).Execute<Total>(new Add(1));
        _n1.Commands();
        var waits = Client(proxy).Execute<Total>(new Add(2));
        proxy.Tell(PoisonPill.Instance, ActorRefs.NoSender);

        Assert.Equal(SmrOutcome.Unknown, Within(sent).Outcome);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Unavailable), (Within(waits).Outcome, Within(waits).Rejection));
    }

    [Fact]
    [Hazard(22)]
    public void Call_to_a_stopped_proxy_completes_when_the_system_terminates()
    {
        var proxy = Proxy(Group, _n1);
        var client = Client(proxy);
        Watch(proxy);
        Sys.Stop(proxy);
        ExpectTerminated(proxy);
        var result = client.Execute<Total>(new Add(1));
        Assert.False(result.IsCompleted);
        Sys.Terminate();

        Assert.Equal(SmrOutcome.Unknown, Within(result).Outcome);
    }

    private static SmrRejectedException Rejected(Status.Failure failure) => Assert.IsType<SmrRejectedException>(failure.Cause);
}
