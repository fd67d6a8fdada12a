using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the proxy's own session and caller-supplied sessions.</summary>
public sealed class OwnSessionTests : ProxyTest
{
    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;

    public OwnSessionTests() => (_n1, _n2) = (Replica("n1"), Replica("n2"));

    [Fact]
    public void Proxy_session_is_opened_once_and_sequence_numbers_start_at_one()
    {
        var proxy = Proxy(Group, _n1);
        for (var i = 1; i <= 3; i++)
        {
            proxy.Tell(new Add(i), TestActor);
            var batch = _n1.Commands();
            var command = FakeReplica.Read(batch.Single());
            Assert.Equal((1000, i, i - 1), (command.SessionId, command.Sequence, command.LowWater));
            _n1.Complete(batch);
            ExpectMsg(new Total(2 * i));
        }

        Assert.Equal(1, _n1.Openings);
    }

    [Fact]
    public void Command_in_a_callers_session_that_is_in_doubt_is_not_sent_in_a_new_epoch()
    {
        var result = Client(Proxy(ShortBackoff, _n1)).Execute<Total>(new Add(1), "s", 1);
        _n1.Reply(_n1.Commands(), ReplyKind.Unknown);
        _n1.Reply(_n1.Commands(), ReplyKind.OutOfOrder, "\u0005\0\0\0\0\0\0\0");

        Assert.Contains("does not know the order", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Early_command_is_held_and_then_stamped_with_its_remaining_predecessor_and_the_new_epoch()
    {
        var proxy = Proxy(Group with { MaxInflightBatches = 8 }, _n1);
        object[] commands = [new Add(1), new SmrCommand(new Add(2), "s", 1), new Add(3)];
        Array.ForEach(commands, command => proxy.Tell(command, ActorRefs.NoSender));
        List<Request> sent = [];
        while (sent.Count < 3)
            sent.AddRange(_n1.Commands());
        Assert.Equal([1, 2, 3], sent.Select(_n1.AmountOf));
        Assert.Equal([0, sent[0].Order.Number, sent[1].Order.Number], sent.Select(static request => request.Order.After));

        _n1.Reply([sent[2]], ReplyKind.OutOfOrder, "\u0005\0\0\0\0\0\0\0");
        _n1.Reply([sent[1]], ReplyKind.Invalid);
        _n1.Reply([sent[0]], ReplyKind.OutOfOrder);

        var again = _n1.Commands();
        Assert.Equal([1, 3], again.Select(_n1.AmountOf));
        Assert.Equal(sent[2].Order with { After = sent[0].Order.Number, Epoch = 5 }, again[1].Order);
    }

    [Fact]
    [Hazard(40)]
    public void Low_water_mark_stays_below_unanswered_commands()
    {
        var proxy = Proxy(Group, _n1);
        SendOneByOne(proxy, 1, 2);
        var first = _n1.Commands();
        var second = first.Count > 1 ? [first[1]] : _n1.Commands();
        _n1.Complete(second);
        ExpectMsg(new Total(4));

        proxy.Tell(new Add(3), TestActor);
        var third = _n1.Commands();
        Assert.Equal(0, FakeReplica.Read(third.Single()).LowWater);
        _n1.Complete([first[0], .. third]);
        ReceiveN(2);

        proxy.Tell(new Add(4), TestActor);
        Assert.Equal(3, FakeReplica.Read(_n1.Commands().Single()).LowWater);
    }

    [Fact]
    [Hazard(40)]
    public void Inflight_sequence_numbers_stay_within_the_window_and_later_commands_wait()
    {
        var proxy = Proxy(Group with { Sessions = new SessionOptions { WindowCommands = 4 } }, _n1);

        // Commands that arrive apart could use up the batches in flight before they fill the window.
        RunBetweenMessages(proxy, () => SendOneByOne(proxy, [.. Enumerable.Range(1, 10)]));

        // Loop, because commands sent while the session opens may be split into two batches.
        var sent = new List<Request>();
        while (sent.Count < 4)
            sent.AddRange(_n1.Commands());
        Assert.Equal([1, 2, 3, 4], sent.Select(r => FakeReplica.Read(r).Sequence));
        Assert.Null(_n1.Next(Soon));

        _n1.Complete(sent[1..]);
        Assert.Null(_n1.Next(Soon));
        _n1.Complete(sent[..1]);
        var next = _n1.Commands();
        Assert.Equal([5, 6, 7, 8], next.Select(r => FakeReplica.Read(r).Sequence));
        Assert.All(next, r => Assert.Equal(4, FakeReplica.Read(r).LowWater));
    }

    [Fact]
    public void Proxy_uses_the_agreed_window_and_retries_a_command_outside_it_in_a_new_session()
    {
        _n1.Window = 2;
        var proxy = Proxy(Group, _n1);
        SendOneByOne(proxy, 1, 2, 3);
        var sent = new List<Request>();
        while (sent.Count < 2)
            sent.AddRange(_n1.Commands());
        Assert.Equal([1, 2], sent.Select(r => FakeReplica.Read(r).Sequence));
        Assert.Null(_n1.Next(Soon));
        _n1.Complete(sent);
        _n1.Complete(_n1.Commands());
        ReceiveN(3);

        // The low-water mark of a caller's session trails by half the window.
        proxy.Tell(new SmrCommand(new Add(1), "s", 9), TestActor);
        var command = _n1.Commands();
        Assert.Equal(8, FakeReplica.Read(command.Single()).LowWater);
        _n1.Complete(command);
        ExpectMsg<Total>();

        // The window has shrunk. A command that was definitely not applied is retried in a new session.
        proxy.Tell(new Add(4), TestActor);
        _n1.Reply(_n1.Commands(), ReplyKind.OutsideWindow);
        var again = _n1.Commands();
        Assert.Equal((1001, 1), (FakeReplica.Read(again.Single()).SessionId, FakeReplica.Read(again.Single()).Sequence));
        _n1.Complete(again);
        ExpectMsg(new Total(8));
    }

    [Fact]
    public void Expired_session_is_replaced_if_the_command_was_definitely_not_applied()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(1), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));

        proxy.Tell(new Add(2), TestActor);
        _n1.Reply(_n1.Commands(), ReplyKind.SessionExpired);
        var again = _n1.Commands();

        var command = FakeReplica.Read(again.Single());
        Assert.Equal((1001, 1, 0), (command.SessionId, command.Sequence, command.LowWater));
        _n1.Complete(again);
        ExpectMsg(new Total(4));
        Assert.Equal(2, _n1.Openings);
    }

    [Fact]
    public void Commands_keep_their_order_when_their_session_has_expired()
    {
        var proxy = Proxy(Group with { MaxBatchRequests = 1 }, _n1);
        proxy.Tell(new Add(0), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(0));
        SendOneByOne(proxy, 1, 2);
        var (one, two) = (_n1.Commands(), _n1.Commands());

        // An idempotent command needs no opening and has no order, so it shows what the proxy sends first.
        _n1.Reply(two, ReplyKind.SessionExpired);
        var caller = new ActorRequestCompletion(TestActor, proxy, (ExtendedActorSystem)Sys);
        proxy.Tell(new ClientRequest(ProxyApi.Idempotent(new Add(3)), MessageKind.Command, caller));
        _n1.Complete(_n1.Commands());
        Assert.Equal(1, _n1.Openings);
        _n1.Reply(one, ReplyKind.SessionExpired);
        _n1.Complete(_n1.Commands());
        _n1.Complete(_n1.Commands());

        Assert.Equal([new Total(6), new Total(2), new Total(4)], ReceiveN(3));
    }

    [Fact]
    public void A_command_that_was_only_refused_moves_to_the_new_session()
    {
        Clock.Pause();
        var proxy = Proxy(ShortBackoff with { MaxBatchRequests = 1 }, _n1);
        proxy.Tell(new Add(0), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(0));
        SendOneByOne(proxy, 1, 2);
        var (one, two) = (_n1.Commands(), _n1.Commands());
        _n1.Refuse(one, RefusalReason.Overloaded, retryAfter: TimeSpan.FromMilliseconds(50));
        _n1.Reply(two, ReplyKind.SessionExpired);
        ResumeClock();

        for (var i = 0; i < 2; i++)
        {
            var again = _n1.Commands();
            Assert.Equal((1001, i + 1), (FakeReplica.Read(again.Single()).SessionId, FakeReplica.Read(again.Single()).Sequence));
            _n1.Complete(again);
        }

        Assert.Equal([new Total(2), new Total(4)], ReceiveN(2));
    }

    [Fact]
    [Hazard(40)]
    public void Expired_session_makes_the_outcome_of_an_in_doubt_command_unknown()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(1));
        _n1.Commands();
        AdvanceClock(ShortTimeouts.RetryInterval);
        _n2.Reply(_n2.Commands(), ReplyKind.SessionExpired);
        ResumeClock();

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.SessionExpired), (Within(result).Outcome, Within(result).Unknown));
        Assert.Null(_n2.Next(Soon));
    }

    [Fact]
    [Hazard(40)]
    [Hazard(42)]
    public void Abandoned_in_doubt_command_is_below_the_next_low_water_mark()
    {
        Clock.Pause();
        var proxy = Proxy(ShortTimeouts, _n1);
        var client = Client(proxy);
        var lost = client.Execute<Total>(new Add(1));
        var copies = _n1.Commands();
        ResumeClock();
        Assert.Equal(SmrOutcome.Unknown, Within(lost).Outcome);
        Clock.Pause();

        var next = client.Execute<Total>(new Add(2));
        Request request;
        do
            request = _n1.Commands().Single();
        while (_n1.AmountOf(request) == 1);
        var (late, command) = (FakeReplica.Read(copies.Single()), FakeReplica.Read(request));

        // Check with the group's session table: after the second command, a late copy of the first is stale.
        var table = new SessionTable(new SessionOptions());
        table.Open(new LogIndex(1000), 0);
        Assert.Equal(SessionVerdict.Execute, table.Judge(command, new LogIndex(1001), 0, out _));
        Assert.Equal(SessionVerdict.Stale, table.Judge(late, new LogIndex(1002), 0, out _));
        _n1.Complete([request]);
        Assert.True(Within(next).IsDone);
    }

    [Fact]
    public void Full_session_table_rejects_commands_waiting_for_a_session()
    {
        _n1.OpeningAnswer = ReplyKind.SessionTableFull;
        var client = Client(Proxy(Group, _n1));
        var results = new[] { client.Execute<Total>(new Add(1)), client.Execute<Total>(new Add(2)) };
        Assert.Null(_n1.Next(Soon));

        Assert.All(
            results, r => Assert.Equal((SmrOutcome.Rejected, SmrRejection.TooManySessions), (Within(r).Outcome, Within(r).Rejection)));

        _n1.OpeningAnswer = ReplyKind.Done;
        var later = client.Execute<Total>(new Add(3));
        _n1.Complete(_n1.Commands());
        Assert.True(Within(later).IsDone);
    }

    [Fact]
    public void Session_is_closed_when_the_proxy_stops()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(1), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(2));
        Sys.Stop(proxy);

        var closing = _n1.Commands().Single();
        Assert.Equal(EntryKind.CloseSession, closing.Kind);
        Assert.Equal(1000, BitConverter.ToInt64(closing.Payload.Span));
    }

    [Fact]
    public void Caller_session_is_identified_by_name_and_keeps_half_the_window()
    {
        var proxy = Proxy(Group with { MaxBatchRequests = 1 }, _n1);
        foreach (var (sequence, lowWater) in new[] { (1, 0), (32, 0), (33, 1), (100, 68), (34, 2) })
        {
            proxy.Tell(new SmrCommand(new Add(1), "zoë", sequence), TestActor);
            var batch = _n1.Commands();
            var command = FakeReplica.Read(batch.Single());
            Assert.Equal((0, sequence, lowWater), (command.SessionId, command.Sequence, command.LowWater));
            Assert.Equal("zoë", System.Text.Encoding.UTF8.GetString(command.Name.Span));
            _n1.Complete(batch);
            ExpectMsg<Total>();
        }

        Assert.Equal(0, _n1.Openings);
    }

    [Fact]
    public void Window_of_one_accepts_a_command_in_a_caller_session()
    {
        Proxy(Group with { Sessions = new SessionOptions { WindowCommands = 1 } }, _n1).Tell(new SmrCommand(new Add(1), "s", 1), TestActor);
        var command = FakeReplica.Read(_n1.Commands().Single());

        Assert.Equal(
            SessionVerdict.Execute, new SessionTable(new SessionOptions { WindowCommands = 1 }).Judge(command, new LogIndex(1), 0, out _));
    }

    [Fact]
    public void Concurrent_calls_with_the_same_sequence_number_are_both_answered()
    {
        var client = Client(Proxy(Group, _n1));
        var results = new[] { client.Execute<Total>(new Add(1), "s", 1), client.Execute<Total>(new Add(1), "s", 1) };
        for (var came = 0; came < 2;)
        {
            var batch = _n1.Commands();
            came += batch.Count;
            _n1.Complete(batch);
        }

        Assert.All(results, r => Assert.True(Within(r).IsDone));
    }

    [Theory]
    [InlineData("s", 0)]
    [InlineData("s", -3)]
    [InlineData("", 1)]
    [InlineData("too long", 1)]
    public void Invalid_session_name_or_sequence_number_is_rejected(string session, long sequence)
    {
        var client = Client(Proxy(Group with { Sessions = new SessionOptions { MaxNameBytes = 7 } }, _n1));
        var result = Within(client.Execute<Total>(new Add(1), session, sequence));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.InvalidSession), (result.Outcome, result.Rejection));
        Assert.Null(_n1.Next(Soon));
    }

    private void SendOneByOne(IActorRef proxy, params int[] amounts)
    {
        foreach (var amount in amounts)
            proxy.Tell(new Add(amount), TestActor);
    }
}
